using Tenure.Jobs;
using Tenure.Protocols.Schedules;
using Tenure.Tests.Records;

namespace Tenure.Tests.Schedules;

/// <summary>The first requests of <c>RunOnSchedule</c>, on a stand-in for a store that permits only the job's own record.</summary>
public sealed class SingleJobAccessTests : IDisposable
{
    private readonly StandInRecord _record = new();
    private readonly LeaderElection _election;

    public SingleJobAccessTests() => _election = RecordElection.Create("job", name =>
        name.EndsWith(ScheduleFormat.Key, StringComparison.Ordinal) ? _record : new StandInRecord { BeforeRead = Refuse });

    public void Dispose() => _election.Dispose();

    [Fact]
    public async Task A_damaged_record_is_no_refusal()
    {
        _record.Text = "damaged";

        await Should.NotThrowAsync(RequestAsync(CancellationToken.None));

        _record.Text.ShouldBe("damaged");
    }

    [Fact]
    public async Task A_refusal_after_other_requests_have_succeeded_is_a_problem_but_no_stop()
    {
        _record.BeforeRead = Refuse;
        using CancellationTokenSource stopping = new();

        Task host = AccessCheck.RunBesideAsync(_election, AfterOutageAsync, ended => Task.Delay(Timeout.Infinite, ended), stopping.Token);

        await Eventually.IsTrueAsync("it is reported", () => _election.Health.Problems.Find(ElectionProblem.WorkFailing) is not null);
        host.IsCompleted.ShouldBeFalse();
        await stopping.CancelAsync();

        Task AfterOutageAsync(CancellationToken ended)
        {
            if (_election.Health.HasReachedService) return RequestAsync(ended);
            _election.Health.PollSucceeded(leader: null);
            throw new LeaderElectionException("an outage", isTransient: true);
        }
    }

    private static Task Refuse() => throw new UnauthorizedAccessException();

    private Task RequestAsync(CancellationToken ended) => SingleJobAccess.RequestAsync(_election, ended);
}
