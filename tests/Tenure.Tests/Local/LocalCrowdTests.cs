using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Local;

namespace Tenure.Tests.Local;

/// <summary>Many candidates, and many leaderships: what it costs, counted.</summary>
public sealed class LocalCrowdTests : IDisposable
{
    private const int Candidates = 50;

    private readonly TempFolder _temp = new();
    private readonly CountedFiles _files = new();

    public void Dispose() => _temp.Dispose();

    [Fact]
    public async Task Of_fifty_candidates_one_or_few_try_when_the_leader_goes()
    {
        LeaderElection[] candidates = [.. Enumerable.Range(0, Candidates).Select(i => Candidate($"{i}", TimeSpan.FromMinutes(30)))];
        Leadership leadership = await candidates[0].CampaignAsync();
        List<Task<Leadership>> waiting = [.. candidates[1..].Select(candidate => candidate.CampaignAsync().AsTask())];
        await Eventually.IsTrueAsync(
            "all have drafted a claim and looked",
            () => _files.Count("write") == Candidates && _files.Count("read") >= 2 * (Candidates - 1));

        for (int turn = 0; turn < 5; turn++)
        {
            _files.Asked.Clear();
            await leadership.DisposeAsync();
            Task<Leadership> next = await Task.WhenAny(waiting).WaitAsync(Eventually.Deadline);
            waiting.Remove(next);
            leadership = await next;
            await Eventually.IsTrueAsync("all who wait have looked", () => _files.Count("read") >= waiting.Count);
            _files.Count("flush").ShouldBe(1, "only a claim flushes");
            _files.Count("read").ShouldBeLessThanOrEqualTo(5 * Candidates);
        }

        foreach (LeaderElection candidate in candidates) candidate.Dispose();
    }

    [Fact]
    public async Task Nothing_is_left_open_of_leaderships_that_were_lost_and_never_disposed_of()
    {
        TimeSpan lease = TimeSpan.FromMilliseconds(500);
        using LeaderElection candidate = Candidate("a", lease);
        await (await candidate.CampaignAsync()).DisposeAsync();

        for (int i = 0; i < 50; i++)
        {
            Leadership leadership = await candidate.CampaignAsync();
            TaskCompletionSource lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
            leadership.Lost.Register(lost.SetResult);
            foreach (string path in Directory.GetFiles(Path.Combine(_temp["elections"], "work.election"), "*.lease")) File.Delete(path);
            await lost.Task.WaitAsync(Eventually.Deadline);
        }

        await Eventually.IsTrueAsync(
            "all beacons are out", () => Directory.GetFiles(Path.Combine(_temp["elections"], ".alive")).Length == 0);
        OpenLeases().ShouldBe(0);
    }

    private LeaderElection Candidate(string id, TimeSpan lease)
    {
        LeaderElectionOptions options = new() { CandidateId = id, LeaseDuration = lease };
        ElectionRuntime runtime = ElectionRuntime.Of(TimeProvider.System);
        ElectionFolder folder = new(_temp["elections"], "work", _files);
        ElectionContext context = new("work", options, runtime, NullLogger.Instance);
        return new LeaderElection(context, new LocalElectionBackend(context, folder, MachineClock.Instance));
    }

    private int OpenLeases() =>
        Directory.GetFiles("/proc/self/fd")
            .Count(path => new FileInfo(path).LinkTarget?.StartsWith(_temp.FullName, StringComparison.Ordinal) == true);
}
