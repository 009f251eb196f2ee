using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Records;

namespace Tenure.Tests.Records;

/// <summary>Bad contents and bad stores. The simulator and the contracts test the election itself.</summary>
public sealed class RecordElectionTests : IDisposable
{
    private const string Free = """
        {"tenure":"election","format":1,"election":"work","token":900000000000000,"holder":null,"campaign":null,
         "leaseMilliseconds":0,"write":"7c1f0d52-3e8b-4b0e-8d55-0c6a1f9e4b27"}
        """;

    private static readonly string HeldForAnHour = Free.Replace("\"holder\":null", "\"holder\":\"b\"")
        .Replace("\"campaign\":null", $"\"campaign\":\"{Guid.NewGuid()}\"")
        .Replace("\"leaseMilliseconds\":0", "\"leaseMilliseconds\":3600000");

    private readonly StandInRecord _record = new();
    private readonly LineLog _log = new();
    private readonly ILoggerFactory _loggers;

    public RecordElectionTests() => _loggers = LoggerFactory.Create(logging => logging.AddProvider(_log));

    public static TheoryData<string, string> BadContents => new()
    {
        { "", "is not the record of an election" },
        { "42", "is not the record of an election" },
        { """{"user":"data"}""", "is not the record of an election" },
        { Free[..60], "is damaged" },
        { Free.Replace("\"format\":1", "\"format\":2"), "has format 2, which needs a later version of Tenure" },
        { Free.Replace("\"format\":1", "\"format\":\"1\""), "is damaged" },
        { Free.Replace("\"work\"", "\"Work\""), "belongs to the election 'Work'" },
        { Free.Replace("\"work\"", "\"\\u001b[2J\""), "is damaged" },
        { Free.Replace("900000000000000", "-1"), "is damaged" },
        { Free.Replace("900000000000000", $"{long.MaxValue}"), "is damaged" },
        { Free.Replace("\"token\":900000000000000,", ""), "is damaged" },
        { Free.Replace("\"token\":", "\"token\":1,\"token\":"), "is damaged" },
        { Free.Replace("\"holder\":null", "\"holder\":\"b\""), "is damaged" },
    };

    public void Dispose()
    {
        _loggers.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task A_record_of_format_1_is_continued()
    {
        _record.Text = Free;
        using LeaderElection candidate = Candidate();

        await using Leadership leadership = await candidate.CampaignAsync();

        leadership.Token.Number.ShouldBe(900_000_000_000_001);
    }

    [Fact]
    public async Task A_record_with_the_longest_names_can_be_read()
    {
        string name = new('\u4e16', FencingToken.MaxNameLength);
        using LeaderElection candidate = RecordElection.Create(name, _ => _record, options: new() { CandidateId = name });

        await using Leadership leadership = await candidate.CampaignAsync();

        (await candidate.GetLeaderAsync()).ShouldBe(new LeaderInfo(name, leadership.Token.Number));
    }

    [Theory]
    [MemberData(nameof(BadContents))]
    public async Task An_unknown_content_fails_the_campaign_and_stays_unchanged(string content, string problem)
    {
        _record.Text = content;

        (await FailureAsync()).ShouldStartWith($"'the-record': the content {problem}, so the election 'work' leaves it");

        _record.Text.ShouldBe(content);
    }

    [Fact]
    public void No_mutation_of_a_record_makes_the_parser_throw()
    {
        Random random = new(1);
        int refused = 0;
        for (int round = 0; round < 3000; round++)
        {
            byte[] bytes = System.Text.Encoding.UTF8.GetBytes(Free);
            for (int left = random.Next(1, 4); left > 0; left--) bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            if (ElectionRecord.Parse(bytes, "work", out _) is null) refused++;
        }

        refused.ShouldBeGreaterThan(2500);
    }

    [Theory]
    [InlineData("any version", "replaced the record although its version differed")]
    [InlineData("creation", "replaced the record although the write was only to create it")]
    [InlineData("an earlier version", "accepted 4 concurrent writes to one version")]
    public async Task A_store_that_ignores_a_condition_is_found_before_anybody_leads(string ignored, string fault)
    {
        _record.Ignores = expected => ignored switch
        {
            "any version" => expected is not null,
            "creation" => expected is null,
            _ => Guid.TryParseExact(expected, "D", out _),
        };

        (await FailureAsync()).ShouldContain(fault);
    }

    [Fact]
    public async Task A_standby_also_finds_a_store_that_ignores_conditions()
    {
        using LeaderElection leader = Candidate();
        await using Leadership leadership = await leader.CampaignAsync();
        _record.Ignores = _ => true;

        (await FailureAsync()).ShouldContain("An election needs atomic conditional writes");
    }

    [Fact]
    public async Task A_standby_that_once_lost_the_race_to_create_the_record_does_not_free_it_after_its_loss()
    {
        int readsAfterRace = 0;
        TaskCompletionSource polled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _record.Refuses = () =>
        {
            _record.Text = HeldForAnHour;
            _record.Refuses = () => false;
            return true;
        };
        _record.BeforeRead = () =>
            Task.FromResult(_record.Text is not null && ++readsAfterRace > 1 && polled.TrySetResult());
        using LeaderElection standby = Candidate(new() { PollInterval = TimeSpan.FromMilliseconds(10) });
        using CancellationTokenSource stop = new();
        Task campaign = standby.CampaignAsync(stop.Token).AsTask();
        await polled.Task.WaitAsync(Eventually.Deadline);

        _record.Text = null;
        await stop.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(campaign);
        _record.Text.ShouldBeNull("a free record would let others lead before the lease of 'b' has expired");
    }

    [Fact]
    public async Task A_lease_whose_response_is_lost_in_an_outage_is_released_afterwards()
    {
        int failedReads = 0;
        using LeaderElection candidate = RecordElection.Create(
            "work", _ => _record, new() { PollInterval = TimeSpan.FromMilliseconds(10) }, new() { LeaseDuration = TimeSpan.FromHours(1) });
        _record.AfterWrite = () =>
        {
            _record.AfterWrite = () => { };
            // More reads fail than the release and the next campaigns make before the release gives up.
            _record.BeforeRead = () =>
                Interlocked.Increment(ref failedReads) <= 10 ? throw new IOException("No connection") : Task.CompletedTask;
            throw new IOException("The response was lost");
        };

        await using Leadership leadership = await candidate.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

        failedReads.ShouldBeGreaterThan(10);
    }

    [Fact]
    public async Task A_take_that_never_arrived_is_not_released_after_an_outage()
    {
        int reads = 0;
        _record.Refuses = () =>
        {
            _record.Refuses = () => false;
            // The three attempts of the release fail, and the first one in the background gets a response.
            _record.BeforeRead = () => Interlocked.Increment(ref reads) <= 3 ? throw new IOException("No connection") : Task.CompletedTask;
            throw new UnauthorizedAccessException("Ends the campaign");
        };
        using LeaderElection candidate = Candidate();

        await Should.ThrowAsync<LeaderElectionException>(candidate.CampaignAsync().AsTask());

        await Eventually.IsTrueAsync("the record is read in the background", () => Volatile.Read(ref reads) > 3);
        (await candidate.GetLeaderAsync()).ShouldBeNull();
        _record.Text.ShouldBeNull("a free record would let others lead at once, although the leader's record may only be lost");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task A_standby_whose_subscription_fails_does_not_wait_for_its_next_poll()
    {
        _record.Text = HeldForAnHour;
        int attempts = 0;
        _record.Notification = ended => ++attempts switch
        {
            < 3 => throw new IOException("No connection"),
            3 => Task.FromResult(_record.Text = Free),
            _ => Task.Delay(Timeout.Infinite, ended),
        };
        using LeaderElection standby = Candidate(new() { PollInterval = TimeSpan.FromMinutes(10) });

        await using Leadership leadership = await standby.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);

        leadership.Token.Number.ShouldBeGreaterThan(900000000000000);
    }

    [Fact]
    public async Task A_store_that_refuses_every_write_is_reported_and_the_campaign_continues()
    {
        _record.Refuses = () => true;
        using LeaderElection candidate = Candidate();

        Task<Leadership> campaign = candidate.CampaignAsync().AsTask();

        await Eventually.IsTrueAsync("the refusals are logged", () => _log.Lines.Any(
            line => line.Text.Contains("although the record had not changed", StringComparison.Ordinal)));
        _record.Refuses = () => false;
        await (await campaign.WaitAsync(Eventually.Deadline)).DisposeAsync();
    }

    [Fact]
    public async Task A_record_whose_token_has_no_successor_stays_unchanged()
    {
        string last = _record.Text = Free.Replace("900000000000000", $"{long.MaxValue - 1}");

        (await FailureAsync()).ShouldContain("no higher token");

        _record.Text.ShouldBe(last);
    }

    [Theory]
    [InlineData("\"format\":1", "\"format\":2", "upgrade this candidate")]
    [InlineData("900000000000000", "-1", "stop all candidates, and then restore or delete the record")]
    [InlineData("\"work\"", "\"Work\"", "use another name or location")]
    public async Task Another_name_is_advised_only_if_the_record_is_not_this_election(
        string part, string replacement, string advice)
    {
        _record.Text = Free.Replace(part, replacement);

        (await FailureAsync()).ShouldEndWith($"unchanged; {advice}");
    }

    [Fact]
    public async Task Control_characters_from_the_store_do_not_reach_messages_or_the_log()
    {
        _record.Check = () => ["a\u001b[2J\nb"];
        using (LeaderElection candidate = Candidate()) await (await candidate.CampaignAsync()).DisposeAsync();
        _record.BeforeRead = () => throw new UnauthorizedAccessException("c\u001b[2Jd");

        (await FailureAsync()).ShouldBe("'the-record': c\uFFFD[2Jd");

        await Eventually.IsTrueAsync(
            "the warning is logged", () => _log.Lines.Any(line => line.Text.EndsWith("a\uFFFD[2J b", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_inner_exception_without_a_message_adds_nothing_to_the_error()
    {
        _record.BeforeRead = () => throw new UnauthorizedAccessException("Wrong key.", new UnexplainedException());

        (await FailureAsync()).ShouldBe("'the-record': Wrong key");
    }

    [Fact]
    public async Task A_store_that_refuses_its_settings_gets_no_write()
    {
        _record.Check = () => throw new NotSupportedException("The store evicts keys.");

        (await FailureAsync()).ShouldBe("'the-record': The store evicts keys");

        _record.Text.ShouldBeNull();
    }

    [Fact]
    public async Task Warnings_about_the_settings_are_logged_once()
    {
        _record.Check = () => ["writes are not flushed"];
        using LeaderElection candidate = Candidate();

        for (int campaign = 0; campaign < 2; campaign++) await (await candidate.CampaignAsync()).DisposeAsync();

        // Lines keep their order, so a second warning would precede the second victory.
        await Eventually.IsTrueAsync(
            "both victories are logged", () => _log.Lines.Count(line => line.Text.Contains("leads with", StringComparison.Ordinal)) == 2);
        _log.Lines.Count(line => line.Text.EndsWith("writes are not flushed", StringComparison.Ordinal)).ShouldBe(1);
    }

    [Fact]
    public async Task An_error_that_the_adapter_calls_permanent_ends_the_campaign_with_its_first_line()
    {
        _record.BeforeRead = () => throw new UnauthorizedAccessException("Wrong password.\nHeaders: ...");

        (await FailureAsync()).ShouldBe("'the-record': Wrong password");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task The_timeout_holds_for_an_adapter_that_blocks_and_ignores_cancellation()
    {
        TaskCompletionSource gate = new();
        _record.BeforeRead = () => Task.FromResult(gate.Task.Wait(Eventually.Deadline));
        using LeaderElection candidate = Candidate(new() { AttemptTimeout = TimeSpan.FromMilliseconds(20) });

        var failure = await Should.ThrowAsync<LeaderElectionException>(() => candidate.GetLeaderAsync().AsTask());

        gate.SetResult();
        (failure.Message, failure.IsTransient).ShouldBe(("'the-record': no response within 0.02 s", true));
    }

    [Fact]
    public void A_polling_interval_of_zero_is_refused() =>
        Should.Throw<OptionsValidationException>(() => Candidate(new() { PollInterval = TimeSpan.Zero }))
            .Message.ShouldContain("PollInterval");

    private LeaderElection Candidate(RecordElectionOptions? settings = null) =>
        RecordElection.Create("work", _ => _record, settings, loggerFactory: _loggers);

    private async Task<string> FailureAsync()
    {
        using LeaderElection candidate = Candidate();
        Task campaign = candidate.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline);
        var failure = await Should.ThrowAsync<LeaderElectionException>(campaign);
        failure.IsTransient.ShouldBeFalse();
        return failure.Message;
    }

    private sealed class UnexplainedException : Exception;
}
