namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>What happens to the first run. A fault at a round trip also reaches the statements that Tenure sends.</summary>
internal static class Faults
{
    public static Step Pause { get; } =
        Fault("PAUSE, and a takeover", frame => frame.Trial.TakeOverAsync(waits: !Limits.BlocksOtherWriters(frame)));

    public static Step Race { get; } = Fault("TAKEOVER, which races with the next step", frame => frame.Trial.TakeOverAsync(waits: false));

    /// <summary>A stand-in for a lost connection on SQLite, which has no network.</summary>
    public static Step Close { get; } = Fault("CLOSE the connection", async frame => frame.Connection?.Close());

    public static Step PauseAt(int roundTrip) => AtRoundTrip(roundTrip, "PAUSE, and a takeover,", async trial =>
    {
        await trial.TakeOverAsync(waits: true);
        return Delivery.Normal;
    });

    public static Step LossAt(int roundTrip, bool isDelivered) => AtRoundTrip(
        roundTrip,
        $"LOSE the connection with the {(isDelivered ? "response" : "request")}",
        async _ => isDelivered ? Delivery.LoseResponse : Delivery.LoseRequest);

    private static Step AtRoundTrip(int number, string text, Func<Trial, Task<Delivery>> strike) =>
        Fault($"{text} in round trip {number} from here", async frame => frame.Trial.Lane.Relay!.Plan(number, request =>
        {
            frame.Trial.Note($"{text} at {request}");
            return strike(frame.Trial);
        }));

    private static Step Fault(string text, Func<Frame, Task> strike) => new(text, (frame, _) => strike(frame)) { Disturbs = true };
}
