using Tenure.Local;

namespace Tenure.Tests.Local;

/// <summary>What a directory of elections remembers, and what it refuses.</summary>
public sealed class ElectionFolderTests : IDisposable
{
    private const string Election = "work";

    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(30);

    private readonly TempFolder _temp = new();
    private readonly CountedFiles _files = new();
    private readonly ElectionFolder _folder;

    public ElectionFolderTests() => _folder = new ElectionFolder(_temp["elections"], Election, _files);

    public void Dispose() => _temp.Dispose();

    [Theory]
    [InlineData("a/b", "a%2Fb.election")]
    [InlineData("..", "...election")]
    [InlineData("A b", "A%20b.election")]
    public void An_elections_name_is_one_name_of_a_file(string election, string folder) => LocalNames.Folder(election).ShouldBe(folder);

    [Fact]
    public void Long_names_stay_apart()
    {
        string name = new('ü', FencingToken.MaxNameLength - 1);

        LocalNames.Folder(name + "a").ShouldNotBe(LocalNames.Folder(name + "b"));
        LocalNames.Folder(name + "a").Length.ShouldBeLessThan(256);
    }

    [Fact]
    public void A_number_is_durable_before_anybody_leads_with_it()
    {
        using OwnClaim tenancy = Prepared();
        _files.Asked.Clear();

        tenancy.TryTake(1).ShouldBeTrue();

        _files.Asked.ShouldBe([$"flush {_folder.FullName}"]);
    }

    [Fact]
    public void A_claim_is_whole_and_durable_before_it_has_a_number()
    {
        using OwnClaim tenancy = Prepared();

        _files.Asked.Last().ShouldStartWith($"write {_folder.FullName}");
        _files.Asked.ShouldContain($"flush {_temp["elections"]}");
        _files.Asked.ShouldContain($"flush {_temp.FullName}");
    }

    [Fact]
    public void A_number_is_taken_only_once()
    {
        using OwnClaim first = Prepared(), second = Prepared();

        first.TryTake(1).ShouldBeTrue();
        second.TryTake(1).ShouldBeFalse();

        first.IsCurrent.ShouldBeTrue();
        second.TryTake(2).ShouldBeTrue();
        first.IsCurrent.ShouldBeFalse();
    }

    [Fact]
    public async Task Who_slept_while_others_led_takes_none_of_their_numbers_though_they_are_deleted()
    {
        using OwnClaim sleeper = Prepared();
        for (int number = 1; number <= 40; number++)
        {
            using OwnClaim tenancy = Prepared();
            tenancy.TryTake(number).ShouldBeTrue();
            await _folder.TidyAsync(number, CancellationToken.None);
        }

        Directory.GetFiles(_folder.FullName, "*.claim").Length.ShouldBe(16);
        Should.Throw<IOException>(() => sleeper.TryTake(2)).Message.ShouldContain("40 is already claimed");
        _folder.Highest().ShouldBe(40);
    }

    [Fact]
    public async Task A_renewal_that_comes_after_the_end_is_none_though_nobody_has_followed()
    {
        TimeSpan lease = TimeSpan.FromMilliseconds(20);
        using OwnClaim tenancy = Prepared(lease);
        tenancy.TryTake(1);

        await Eventually.IsTrueAsync("the end", () => tenancy.Remaining <= TimeSpan.Zero);

        tenancy.Renew().ShouldBeFalse();
    }

    [Theory]
    [InlineData("another", null)]
    [InlineData(null, "another")]
    public void A_lease_that_was_written_by_another_clock_counts_for_its_duration_from_when_it_was_seen(string? boot, string? timeNamespace)
    {
        MachineClock own = MachineClock.Instance;
        using OwnClaim tenancy = Prepared(clock: new MachineClock(boot ?? own.Boot, timeNamespace ?? own.TimeNamespace));
        tenancy.TryTake(1);
        WriteLease(TimeSpan.FromTicks(1));

        new ElectionView(_folder, own).ReadStatus().Remaining.ShouldBe(Lease, TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData("nonsense")]
    [InlineData("0999999999999999999 0999999999999999999\n")]
    [InlineData("0000000000000000001 0000000000000000002\n")]
    public void A_lease_that_was_written_by_hand_counts_for_no_longer_than_its_duration(string text)
    {
        using OwnClaim tenancy = Prepared();
        tenancy.TryTake(1);
        File.WriteAllText(Directory.GetFiles(_folder.FullName, "*.lease").ShouldHaveSingleItem(), text);

        new ElectionView(_folder, MachineClock.Instance).ReadStatus().Remaining.ShouldBe(Lease, TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData("", "0000000000000000042")]
    [InlineData("{}", "0000000000000000042")]
    [InlineData(
        "{\"format\":1,\"election\":\"other\",\"holder\":\"a\",\"mark\":\"0123456789abcdef\","
        + "\"durationMs\":1000,\"boot\":\"\",\"timeNamespace\":\"\"}",
        "0000000000000000042")]
    [InlineData(
        "{\"format\":2,\"election\":\"work\",\"holder\":\"a\",\"mark\":\"0123456789abcdef\","
        + "\"durationMs\":1000,\"boot\":\"\",\"timeNamespace\":\"\"}",
        "0000000000000000042")]
    [InlineData(
        "{\"format\":1,\"election\":\"work\",\"holder\":\"a\",\"mark\":\"../../etc/passwd\","
        + "\"durationMs\":1000,\"boot\":\"\",\"timeNamespace\":\"\"}",
        "0000000000000000042")]
    [InlineData(
        "{\"format\":1,\"election\":\"work\",\"holder\":\"a\",\"mark\":\"0123456789abcdef\","
        + "\"durationMs\":-1,\"boot\":\"\",\"timeNamespace\":\"\"}",
        "0000000000000000042")]
    [InlineData(
        "{\"format\":1,\"election\":\"work\",\"holder\":\"a\",\"mark\":\"0123456789abcdef\","
        + "\"durationMs\":1000,\"boot\":\"\",\"timeNamespace\":\"\"}",
        "9223372036854775807")]
    public async Task A_claim_that_no_candidate_wrote_is_refused_and_left_as_it_is(string text, string number)
    {
        string path = Path.Combine(Directory.CreateDirectory(_folder.FullName).FullName, number + ".claim");
        await File.WriteAllTextAsync(path, text);
        using LeaderElection election = LeaderElection.CreateLocal(Election, new LocalOptions { Directory = _temp["elections"] });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(
            election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline));

        refused.IsTransient.ShouldBeFalse();
        refused.Message.ShouldContain(path);
        (await File.ReadAllTextAsync(path)).ShouldBe(text);
    }

    [Fact]
    public async Task A_directory_that_is_a_file_is_refused()
    {
        await File.WriteAllTextAsync(_temp["file"], "");
        using LeaderElection election = LeaderElection.CreateLocal(Election, new LocalOptions { Directory = _temp["file"] });

        LeaderElectionException refused = await Should.ThrowAsync<LeaderElectionException>(
            election.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline));

        refused.Message.ShouldContain($"'{_temp["file"]}' is a file");
    }

    [SkippableFact]
    public async Task A_directory_that_another_machine_may_use_is_refused_until_somebody_says_that_none_does()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux has /proc, where no election can be, but which is there everywhere.");
        LocalOptions elsewhere = new() { Directory = "/proc/elections" };
        using LeaderElection refused = LeaderElection.CreateLocal(Election, elsewhere);

        (await Should.ThrowAsync<LeaderElectionException>(refused.CampaignAsync().AsTask().WaitAsync(Eventually.Deadline))).Message
            .ShouldBe(
                "the elections' directory '/proc/elections' is on a file system (proc) that may not be a disk of this "
                + "machine. It must be on a local disk, because candidates "
                + "cannot detect the exit of a process on another machine. "
                + "If no other machine uses it, set OnlyThisMachine, or --only-this-machine");
        (await Should.ThrowAsync<LeaderElectionException>(refused.GetLeaderAsync().AsTask())).Message.ShouldContain("(proc)");

        elsewhere.OnlyThisMachine = true;
        using LeaderElection allowed = LeaderElection.CreateLocal(Election, elsewhere);
        (await allowed.GetLeaderAsync()).ShouldBeNull();
    }

    [Theory]
    [InlineData(30, false)] // EROFS
    [InlineData(13, false)] // EACCES, of a link
    [InlineData(28, true)] // ENOSPC
    [InlineData(122, true)] // EDQUOT
    [InlineData(24, true)] // EMFILE
    [InlineData(5, true)] // EIO
    public void What_no_other_try_can_fix_is_final(int error, bool canHeal) =>
        LocalErrors.Of(_temp.FullName, new IOException("trouble", error)).IsTransient.ShouldBe(canHeal);

    [Fact]
    public async Task Looking_makes_nothing()
    {
        using LeaderElection election = LeaderElection.CreateLocal(Election, new LocalOptions { Directory = _temp["elections"] });

        (await election.GetLeaderAsync()).ShouldBeNull();

        Directory.Exists(_temp["elections"]).ShouldBeFalse();
    }

    private OwnClaim Prepared(TimeSpan? lease = null, MachineClock? clock = null)
    {
        Claim claim = new(Election, "a", LocalNames.NewMark(Random.Shared), lease ?? Lease, clock ?? MachineClock.Instance);
        return OwnClaim.Prepare(_folder, claim, ElectionRuntime.Of(TimeProvider.System));
    }

    private void WriteLease(TimeSpan end)
    {
        string path = Directory.GetFiles(_folder.FullName, "*.lease").ShouldHaveSingleItem();
        File.WriteAllText(path, $"{end.Ticks:D19} {end.Ticks:D19}\n");
    }
}
