using System.Text;
using Microsoft.Extensions.Time.Testing;
using Tenure.Tests.Local;

namespace Tenure.Tests.Fences;

public sealed class FencedDirectoryTests : IDisposable
{
    private const string Scope = "nightly-report";

    private readonly TempFolder _folder = new();

    private string Record => Path.Combine(_folder["data"], ".fence", "record");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_higher_token_passes_and_a_lower_one_is_refused_with_the_highest()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.WriteAsync("result.csv", Bytes("one"), Token(7));
        await directory.WriteAsync("result.csv", Bytes("two"), Token(9));

        FenceRefusedException refused = await Should.ThrowAsync<FenceRefusedException>(
            directory.WriteAsync("result.csv", Bytes("late"), Token(8)));

        refused.Problem.ShouldBe(FenceProblem.StaleToken);
        refused.Presented.ShouldBe(Token(8));
        refused.Highest.ShouldBe(Token(9));
        refused.Message.ShouldContain("nightly-report#9@worker");
        Seen("result.csv").ShouldBe("two");
    }

    [Fact]
    public async Task Provisioning_waits_for_whoever_is_inside()
    {
        await ProvisionAsync();
        IDisposable inside = DurableFiles.Instance.TryLock(Path.Combine(_folder["data"], ".fence", "lock"))!;

        Task<FencedDirectory> provisioning = FencedDirectory.ProvisionAsync(_folder["data"], Scope);
        provisioning.IsCompleted.ShouldBeFalse();
        inside.Dispose();

        await provisioning;
    }

    [Fact]
    public async Task An_equal_token_passes_for_its_holder_only()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.WriteAsync("f", Bytes("one"), Token(7, "a"));
        await directory.WriteAsync("f", Bytes("two"), Token(7, "a"));

        FenceRefusedException refused =
            await Should.ThrowAsync<FenceRefusedException>(directory.WriteAsync("f", Bytes("three"), Token(7, "b")));

        refused.Problem.ShouldBe(FenceProblem.HeldByAnother);
        refused.Highest!.Holder.ShouldBe("a");
        Seen("f").ShouldBe("two");
    }

    [Fact]
    public async Task A_token_of_another_election_is_refused_however_high()
    {
        FencedDirectory directory = await ProvisionAsync();

        FenceRefusedException refused = await Should.ThrowAsync<FenceRefusedException>(
            directory.WriteAsync("f", Bytes("x"), FencingToken.Create("other", 1000, "worker")));

        refused.Problem.ShouldBe(FenceProblem.WrongScope);
        refused.Status.ShouldBe(new FenceStatus(Scope, null));
        Seen("f").ShouldBeNull();
    }

    [Fact]
    public async Task A_raised_fence_refuses_older_tokens_before_anything_was_written()
    {
        FencedDirectory directory = await ProvisionAsync();

        await directory.RaiseAsync(Token(9));
        await directory.RaiseAsync(Token(9));

        await Should.ThrowAsync<FenceRefusedException>(directory.AppendAsync("f", Bytes("x"), Token(8)));
        (await directory.GetStatusAsync()).ShouldBe(new FenceStatus(Scope, Token(9)));
    }

    [Fact]
    public async Task Appended_records_follow_each_other_and_a_written_file_starts_anew()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.AppendAsync("log", Bytes("1\n"), Token(1));
        await directory.AppendAsync("log", Bytes("2\n"), Token(2));
        Seen("log").ShouldBe("1\n2\n");

        await directory.WriteAsync("log", Bytes("0\n"), Token(2));
        await directory.AppendAsync("log", Bytes("1\n"), Token(2));

        Encoding.UTF8.GetString(await directory.ReadAsync("log")).ShouldBe("0\n1\n");
    }

    [Fact]
    public async Task The_highest_token_survives_reopening_and_provisioning_again()
    {
        await (await ProvisionAsync()).RaiseAsync(Token(9));

        FencedDirectory again = await FencedDirectory.ProvisionAsync(_folder["data"], Scope);

        (await again.GetStatusAsync()).Highest.ShouldBe(Token(9));
        await Should.ThrowAsync<FenceRefusedException>(
            FencedDirectory.Open(_folder["data"]).WriteAsync("f", Bytes("x"), Token(8)));
    }

    [Fact]
    public async Task The_highest_token_counts_however_old_its_record_is()
    {
        await (await ProvisionAsync()).RaiseAsync(Token(9));
        File.SetLastWriteTimeUtc(Record, DateTime.UnixEpoch);

        await Should.ThrowAsync<FenceRefusedException>(
            FencedDirectory.Open(_folder["data"]).WriteAsync("f", Bytes("x"), Token(8)));
    }

    [Theory]
    [InlineData(1L << 16)]
    [InlineData(1L << 32)]
    [InlineData(1L << 62)]
    public async Task Numbers_are_compared_in_all_their_width(long number)
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.RaiseAsync(Token(number - 1));
        await directory.RaiseAsync(Token(number));

        await Should.ThrowAsync<FenceRefusedException>(directory.WriteAsync("f", Bytes("x"), Token(number - 1)));
    }

    [Fact]
    public async Task A_fence_without_a_token_can_change_to_another_election()
    {
        FencedDirectory directory = await ProvisionAsync();

        await FencedDirectory.ProvisionAsync(_folder["data"], "other");

        await directory.WriteAsync("f", Bytes("x"), FencingToken.Create("other", 1, "worker"));
        (await Should.ThrowAsync<FenceRefusedException>(directory.RaiseAsync(Token(9)))).Problem.ShouldBe(FenceProblem.WrongScope);
    }

    [Fact]
    public async Task A_fence_that_has_accepted_a_token_stays_with_its_election()
    {
        await (await ProvisionAsync()).RaiseAsync(Token(1));

        (await Should.ThrowAsync<FenceException>(FencedDirectory.ProvisionAsync(_folder["data"], "other")))
            .Problem.ShouldBe(FenceProblem.WrongScope);
    }

    [Fact]
    public async Task A_directory_that_nobody_provisioned_is_refused()
    {
        Should.Throw<FenceException>(() => FencedDirectory.Open(_folder["data"])).Problem.ShouldBe(FenceProblem.NotProvisioned);

        FencedDirectory directory = await ProvisionAsync();
        File.Delete(Record);

        (await Should.ThrowAsync<FenceException>(directory.WriteAsync("f", Bytes("x"), Token(1))))
            .Problem.ShouldBe(FenceProblem.NotProvisioned);
        Seen("f").ShouldBeNull();
    }

    [SkippableFact]
    public async Task No_fence_is_set_up_where_another_machine_may_write()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux has /proc.");

        FenceException refused = await Should.ThrowAsync<FenceException>(FencedDirectory.ProvisionAsync("/proc/data", Scope));

        refused.Problem.ShouldBe(FenceProblem.SharedDisk);
        refused.Message.ShouldStartWith("'/proc/data' is on a file system (proc) that may not be a disk of this machine");
        (await Should.ThrowAsync<Exception>(FencedDirectory.ProvisionAsync("/proc/data", Scope, new() { OnlyThisMachine = true })))
            .ShouldNotBeOfType<FenceException>();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(-1)]
    public async Task A_record_of_which_any_byte_is_wrong_or_missing_is_refused(int length)
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.RaiseAsync(Token(9));
        byte[] record = await File.ReadAllBytesAsync(Record);

        await File.WriteAllBytesAsync(Record, length < 0 ? record[..^1] : record[..length]);
        await RefusedAsDamagedAsync();
        for (int i = 0; i < record.Length; i++)
        {
            byte[] flipped = [.. record];
            flipped[i] ^= 1;
            FenceRecord.TryRead(flipped, out _, out string problem).ShouldBeFalse($"byte {i}");
            problem.ShouldNotBeEmpty();
        }

        async Task RefusedAsDamagedAsync()
        {
            FenceException refused =
                await Should.ThrowAsync<FenceException>(directory.WriteAsync("f", Bytes("x"), Token(10)));
            refused.Problem.ShouldBe(FenceProblem.Damaged);
            refused.Message.ShouldContain(Record);
        }
    }

    [Fact]
    public void A_record_of_a_later_version_is_refused_by_its_number()
    {
        byte[] json = Encoding.UTF8.GetBytes("{\"format\":2,\"scope\":\"a\",\"number\":1,\"holder\":\"b\",\"sequence\":1}");
        string checksum = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(json));

        FenceRecord.TryRead([.. json, .. Encoding.ASCII.GetBytes($"\n{checksum}\n")], out _, out string problem).ShouldBeFalse();

        problem.ShouldContain("it has format 2");
    }

    [Theory]
    [InlineData("..")]
    [InlineData(".")]
    [InlineData("a/b")]
    [InlineData("a\\b")]
    [InlineData("/etc/passwd")]
    [InlineData(".fence")]
    [InlineData(".fence-x")]
    [InlineData("a\0b")]
    [InlineData("a\nb")]
    public async Task A_name_that_leads_elsewhere_is_refused(string name)
    {
        FencedDirectory directory = await ProvisionAsync();

        (await Should.ThrowAsync<ArgumentException>(() => directory.WriteAsync(name, Bytes("x"), Token(1))))
            .Message.ShouldContain("cannot name a fenced file");
        await Should.ThrowAsync<ArgumentException>(() => directory.AppendAsync(name, Bytes("x"), Token(1)));
        await Should.ThrowAsync<ArgumentException>(() => directory.ReadAsync(name));
    }

    [Fact]
    public async Task A_name_may_have_255_bytes_and_no_more()
    {
        FencedDirectory directory = await ProvisionAsync();

        await directory.WriteAsync(new string('x', 255), Bytes("x"), Token(1));
        await Should.ThrowAsync<ArgumentException>(() => directory.WriteAsync(new string('ü', 128), Bytes("x"), Token(1)));
    }

    [Fact]
    public async Task A_directory_in_the_place_of_a_file_does_not_close_the_fence()
    {
        FencedDirectory directory = await ProvisionAsync();
        Directory.CreateDirectory(Path.Combine(directory.Path, "sub"));

        await Should.ThrowAsync<IOException>(directory.WriteAsync("sub", Bytes("x"), Token(1)));

        await directory.WriteAsync("f", Bytes("x"), Token(1));
        Seen("f").ShouldBe("x");
    }

    [Fact]
    public async Task A_lock_that_somebody_holds_too_long_is_reported_as_that()
    {
        await ProvisionAsync();
        FencedDirectory directory = FencedDirectory.Open(
            _folder["data"], new FencedDirectoryOptions { LockTimeout = TimeSpan.FromMilliseconds(50) });
        using (DurableFiles.Instance.TryLock(Path.Combine(directory.Path, ".fence", "lock")).ShouldNotBeNull())
        {
            (await Should.ThrowAsync<FenceException>(directory.WriteAsync("f", Bytes("x"), Token(1))))
                .Problem.ShouldBe(FenceProblem.Busy);
        }

        await directory.WriteAsync("f", Bytes("x"), Token(1));
    }

    [Fact]
    public async Task Whoever_waits_has_the_turn_so_that_none_who_writes_without_a_pause_comes_before_him()
    {
        FencedDirectory directory = await ProvisionAsync();
        Task write;
        using (DurableFiles.Instance.TryLock(Path.Combine(directory.Path, ".fence", "lock")).ShouldNotBeNull())
        {
            write = directory.WriteAsync("f", Bytes("x"), Token(1));
            await Eventually.IsTrueAsync("it has the turn", () =>
            {
                using IDisposable? turn = DurableFiles.Instance.TryLock(Path.Combine(directory.Path, ".fence", "turn"));
                return turn is null;
            });
        }

        await write;
        Seen("f").ShouldBe("x");
    }

    [Fact]
    public async Task A_token_that_is_replaced_while_its_write_waits_for_the_lock_is_refused()
    {
        FakeTimeProvider time = new();
        FencedDirectory next = await ProvisionAsync();
        FencedDirectory former = FencedDirectory.Open(next.Path, new() { TimeProvider = time, LockTimeout = TimeSpan.FromHours(1) });
        string turn = Path.Combine(next.Path, ".fence", "turn");
        Task write;
        using (await Eventually.HasAsync("the turn is taken", _ => Task.FromResult(DurableFiles.Instance.TryLock(turn))))
            write = former.WriteAsync("f", Bytes("late"), Token(1));

        await next.RaiseAsync(Token(2));
        await Eventually.IsTrueAsync("the write has ended", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(20));
            return write.IsCompleted;
        });

        await Should.ThrowAsync<FenceRefusedException>(write);
    }

    [Fact]
    public async Task A_wait_for_the_lock_can_be_cancelled()
    {
        FencedDirectory directory = await ProvisionAsync();
        using var gate = DurableFiles.Instance.TryLock(Path.Combine(directory.Path, ".fence", "lock"));
        using CancellationTokenSource cancelled = new();
        Task write = directory.WriteAsync("f", Bytes("x"), Token(1), cancelled.Token);

        await cancelled.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(write);
    }

    [Fact]
    public async Task A_missing_file_is_missing() =>
        await Should.ThrowAsync<FileNotFoundException>((await ProvisionAsync()).ReadAsync("nothing"));

    /// <summary>
    /// A write is cut off after each of its steps in turn. Before the commit neither the token nor the file has changed; from the
    /// commit on both have, once anybody has entered again.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_crash_at_any_step_leaves_both_the_token_and_the_file_changed_or_neither(bool append)
    {
        FencedDirectory directory = await ProvisionAsync();
        string expected = "start;";
        await directory.WriteAsync("f", Bytes(expected), Token(1));
        long number = 1;
        foreach (FenceStep crash in Enum.GetValues<FenceStep>())
        {
            number++;
            string content = $"{crash};";
            FencedDirectory crashing = CrashingAt(crash);

            await Should.ThrowAsync<CrashException>(append
                ? crashing.AppendAsync("f", Bytes(content), Token(number))
                : crashing.WriteAsync("f", Bytes(content), Token(number)));

            bool committed = crash >= FenceStep.Committed;
            if (committed) expected = append ? expected + content : content;
            (await directory.GetStatusAsync()).Highest.ShouldBe(Token(committed ? number : number - 1), $"{crash}");
            Seen("f").ShouldBe(expected, $"{crash}");
            if (!committed) await directory.RaiseAsync(Token(number));
        }
    }

    [Fact]
    public async Task A_leader_replaces_files_without_a_new_record()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.WriteAsync("f", Bytes("one"), Token(7));
        byte[] record = await File.ReadAllBytesAsync(Record);

        await directory.WriteAsync("f", Bytes("two"), Token(7));
        await FencedDirectory.Open(directory.Path).WriteAsync("g", Bytes("three"), Token(7));

        (await File.ReadAllBytesAsync(Record)).ShouldBe(record);
        Seen("f").ShouldBe("two");
        Seen("g").ShouldBe("three");
    }

    /// <summary>Without a new record, the rename is the one moment at which the file changes.</summary>
    [Theory]
    [InlineData(false, "one")]
    [InlineData(true, "two")]
    public async Task A_crash_of_a_leader_leaves_the_old_file_or_the_new_one(bool afterRename, string expected)
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.WriteAsync("f", Bytes("one"), Token(7));

        await Should.ThrowAsync<CrashException>(
            CrashingAt(afterRename ? FenceStep.Applied : FenceStep.Staged).WriteAsync("f", Bytes("two"), Token(7)));

        Encoding.UTF8.GetString(await directory.ReadAsync("f")).ShouldBe(expected);
        await directory.WriteAsync("f", Bytes("three"), Token(7));
        Seen("f").ShouldBe("three");
    }

    [Fact]
    [Trait("Category", "Liveness")]
    public async Task Whoever_reads_what_a_killed_leader_has_replaced_first_makes_it_durable()
    {
        await (await ProvisionAsync()).WriteAsync("f", Bytes("one"), Token(7));
        CountedFiles files = new();
        FencedDirectory reader = FencedDirectory.On(files, _folder["data"], new FencedDirectoryOptions(), ElectionRuntime.Of(time: null));
        await reader.ReadAsync("f");
        int before = files.Count("flush");
        await reader.ReadAsync("f");
        files.Count("flush").ShouldBe(before, "nobody has changed anything");

        await Should.ThrowAsync<CrashException>(CrashingAt(FenceStep.Applied).WriteAsync("f", Bytes("two"), Token(7)));
        await reader.ReadAsync("f");
        await reader.ReadAsync("f");

        files.Count("flush").ShouldBe(before + 2, "the directory and the fence's folder, once");
    }

    /// <summary>The file in which a replacement waits may belong to another user, who has written last.</summary>
    [SkippableFact]
    public async Task A_replacement_is_always_a_new_file()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows lets only administrators make symbolic links.");
        FencedDirectory directory = await ProvisionAsync();
        await directory.RaiseAsync(Token(7));
        string waiting = Path.Combine(directory.Path, ".fence", "next"), foreign = _folder["foreign"];
        await File.WriteAllTextAsync(foreign, "untouched");
        File.Delete(waiting);
        File.CreateSymbolicLink(waiting, foreign);

        await directory.WriteAsync("f", Bytes("x"), Token(7));

        (await File.ReadAllTextAsync(foreign)).ShouldBe("untouched");
        File.ResolveLinkTarget(Path.Combine(directory.Path, "f"), returnFinalTarget: false).ShouldBeNull();
    }

    /// <summary>The repair itself may be cut off, any number of times.</summary>
    [Fact]
    public async Task An_append_that_is_repeated_after_a_crash_lands_once()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.AppendAsync("f", Bytes("one;"), Token(1));
        await Should.ThrowAsync<CrashException>(CrashingAt(FenceStep.Committed).AppendAsync("f", Bytes("two;"), Token(1)));
        string staged = Directory.GetFiles(Path.Combine(directory.Path, ".fence"), "*.staged").ShouldHaveSingleItem();
        byte[] content = await File.ReadAllBytesAsync(staged);

        await directory.GetStatusAsync();
        await File.WriteAllBytesAsync(staged, content); // As after a power failure that lost the deletion.
        await directory.AppendAsync("f", Bytes("three;"), Token(1));

        Seen("f").ShouldBe("one;two;three;");
    }

    /// <summary>A lock stands in for a missing permission, which would not stop root.</summary>
    [Fact]
    public async Task An_append_to_a_file_that_cannot_be_written_does_not_block_the_fence()
    {
        FencedDirectory directory = await ProvisionAsync();
        await directory.AppendAsync("log", Bytes("one;"), Token(1));
        using IDisposable locked = await Eventually.HasAsync(
            "the file is locked", _ => Task.FromResult(DurableFiles.Instance.TryLock(Path.Combine(directory.Path, "log"))));

        await Should.ThrowAsync<IOException>(directory.AppendAsync("log", Bytes("two;"), Token(1)));

        await directory.WriteAsync("other", Bytes("x"), Token(2));
        Seen("other").ShouldBe("x");
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static FencingToken Token(long number, string holder = "worker") => FencingToken.Create(Scope, number, holder);

    private FencedDirectory CrashingAt(FenceStep crash) =>
        FencedDirectory.Create(_folder["data"], null, step => { if (step == crash) throw new CrashException(); });

    private Task<FencedDirectory> ProvisionAsync() => FencedDirectory.ProvisionAsync(_folder["data"], Scope);

    /// <summary>What a reader sees who knows nothing of fences.</summary>
    private string? Seen(string name)
    {
        string path = Path.Combine(_folder["data"], name);
        return File.Exists(path) ? File.ReadAllText(path) : null;
    }

    private sealed class CrashException : Exception;
}
