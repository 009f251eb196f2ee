namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>The faults. Each strikes once, and only on the first host.</summary>
internal static class Mishaps
{
    public static Step Transient() => Fault("THROW a transient error", attempt =>
        throw (attempt.Plan.Setup.Engine == Engine.Sqlite
            ? new IOException(JobFaults.Injected)
            : new TimeoutException(JobFaults.Injected)));

    public static Step Cancellation() => Fault("CANCEL the run", attempt => attempt.CancelAsync(isDeposed: false));

    public static Step Deposition() => Fault("DEPOSE the leader", attempt => attempt.CancelAsync(isDeposed: true));

    public static Step Takeover() => Fault("PAUSE, and a takeover", attempt => attempt.PauseAsync());

    public static Step Loss(int? roundTrip, Delivery delivery) => InRelay($"{delivery}", roundTrip, _ => Task.FromResult(delivery));

    public static Step TakeoverAt(int? roundTrip) => InRelay("PAUSE, and a takeover", roundTrip, async attempt =>
    {
        await attempt.PauseAsync();
        return Delivery.Normal;
    });

    private static Step Fault(string text, Func<Attempt, Task> strike) => new(text, client =>
    {
        client.Execution.Attempt!.IsDisturbed = true;
        return strike(client.Execution.Attempt);
    })
    { IsFault = true };

    /// <summary>Without a round trip, it strikes at the next commit.</summary>
    private static Step InRelay(string text, int? roundTrip, Func<Attempt, Task<Delivery>> strike)
    {
        string when = roundTrip is null ? "at the next COMMIT" : $"in round trip {roundTrip} from here";
        return new($"{text} {when}", PlanAsync) { IsFault = true };

        async Task PlanAsync(Client client)
        {
            Attempt attempt = client.Execution.Attempt!;
            Relay relay = client.Execution.Lane.Relay!;
            if (roundTrip is { } number) relay.Plan(number, StrikeAsync);
            else relay.Plan(JobFaults.CommitStatement().IsMatch, StrikeAsync);

            Task<Delivery> StrikeAsync(string request)
            {
                attempt.Note($"{text} at {request}");
                attempt.IsDisturbed = true;
                return strike(attempt);
            }
        }
    }
}
