using Tenure.Contract;

namespace Tenure.Redis.Tests;

/// <summary>Candidates of one election that are created through the public API, and their log.</summary>
public abstract class RedisTestBase : ElectionTestBase
{
    /// <summary>A lease or a polling interval that is longer than any test.</summary>
    protected static readonly TimeSpan Endless = TimeSpan.FromMinutes(10);

    private readonly List<LeaderElection> _candidates = [];

    protected string Key => $"tenure:{Election}";

    protected LineLog Log { get; } = new();

    protected string[] StoreWarnings => Log.TextsOf("StoreUnsafe");

    public override Task DisposeAsync()
    {
        foreach (LeaderElection candidate in _candidates) candidate.Dispose();
        return base.DisposeAsync();
    }

    /// <summary>Options whose first leader starts at once.</summary>
    protected static RedisElectionOptions At(string connectionString) =>
        new() { ConnectionString = connectionString, WaitIfMissing = false };

    protected LeaderElection Candidate(RedisElectionOptions redis, TimeSpan? lease = null, string? election = null)
    {
        LeaderElectionOptions options =
            new() { CandidateId = $"{_candidates.Count}", LeaseDuration = lease ?? Endless };
        _candidates.Add(
            RedisElection.Create(election ?? Election, redis, options, loggerFactory: Log));
        return _candidates[^1];
    }

    /// <summary>A candidate logs in the background, in order. So the lines of its campaign precede that of its victory.</summary>
    protected Task VictoriesLoggedAsync(int count) => UntilAsync(
        "the victories are logged", () => Task.FromResult(Log.TextsOf("Elected").Length >= count));

    /// <summary>Returns the message of a campaign that fails for a reason that no retry can fix.</summary>
    protected static async Task<string> RefusedAsync(LeaderElection candidate)
    {
        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(CampaignAsync(candidate));
        refused.IsTransient.ShouldBeFalse(refused.Message);
        return refused.Message;
    }
}
