using System.Text.Json.Nodes;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Fences;

[Trait("Category", "All")]
public sealed class FenceCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Fenced => _folder["reports"];

    private string Result => Path.Combine(Fenced, "result.csv");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_lower_token_is_refused_with_exit_3_and_the_highest_and_changes_nothing()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");
        (await RunAsync("new", "fence", "put", Result, "--token", "7", "--holder", "b")).ExitCode.ShouldBe(0);

        CommandOutput late = await RunAsync("old", "fence", "put", Result, "--token", "5", "--holder", "a");

        late.ExitCode.ShouldBe(3);
        late.ErrorText.ShouldBe("tenure: refused: the token 5 is lower than the highest so far, 7 of 'b'");
        (await File.ReadAllTextAsync(Result)).ShouldBe("new");
    }

    [Fact]
    public async Task The_environment_of_run_is_enough_to_write_with()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");

        CommandOutput put = await Command.RunAsync(
            TenureCommand.Program,
            [TenureCommand.File, "fence", "put", Result],
            input: "from the leader",
            new Dictionary<string, string> { ["TENURE_TOKEN"] = "42", ["TENURE_SCOPE"] = "nightly", ["TENURE_HOLDER"] = "w1" });
        CommandOutput status = await RunAsync("", "fence", "status", Fenced, "--json");

        put.ExitCode.ShouldBe(0, put.ErrorText);
        JsonNode values = JsonNode.Parse(status.Text)!;
        values["highest"]!.GetValue<long>().ShouldBe(42);
        values["holder"]!.GetValue<string>().ShouldBe("w1");
        values["scope"]!.GetValue<string>().ShouldBe("nightly");
    }

    [Fact]
    public async Task Append_adds_to_a_file_with_the_same_results_as_put()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");

        CommandOutput first = await RunAsync("1\n", "fence", "append", Result, "--token", "7", "--holder", "b", "--json");
        CommandOutput second = await RunAsync("2\n", "fence", "append", Result, "--token", "8", "--holder", "b");
        CommandOutput late = await RunAsync("late\n", "fence", "append", Result, "--token", "7", "--holder", "b", "--json");

        first.Text.ShouldBe($$"""{"result":"written","file":"{{Result}}","presented":7,"highest":7,"holder":"b"}""");
        second.Text.ShouldBe($"{Result} written with token 8");
        late.ExitCode.ShouldBe(3);
        late.Text.ShouldBe($$"""{"result":"refused","file":"{{Result}}","presented":7,"highest":8,"holder":"b"}""");
        (await File.ReadAllTextAsync(Result)).ShouldBe("1\n2\n");
    }

    [Fact]
    public async Task A_token_of_another_election_is_refused()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");

        CommandOutput put = await RunAsync("x", "fence", "put", Result, "--token", "hourly#9@w1", "--json");

        put.ExitCode.ShouldBe(3);
        JsonNode.Parse(put.Text)!["result"]!.GetValue<string>().ShouldBe("refused");
    }

    [Fact]
    public async Task A_directory_without_a_fence_takes_nothing()
    {
        CommandOutput put = await RunAsync("x", "fence", "put", Path.Combine(_folder.FullName, "f"), "--token", "1");

        put.ExitCode.ShouldBe(1);
        put.ErrorLines.ShouldHaveSingleItem().ShouldContain("has no fence");
        File.Exists(_folder["f"]).ShouldBeFalse();
    }

    [Fact]
    public async Task The_fenced_directory_itself_is_no_file()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");

        foreach (string typed in (string[])[Fenced, $"{Fenced}/"])
        {
            CommandOutput put = await RunAsync("x", "fence", "put", typed, "--token", "7");

            put.ExitCode.ShouldBe(2);
            put.ErrorText.ShouldBe(
                $"tenure: '{typed}' is a directory: name a file in it, as in "
                + $"{Result.Replace("result.csv", "FILE", StringComparison.Ordinal)}");
        }
    }

    [Fact]
    public async Task A_fence_that_is_there_stays_and_says_so()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");
        await RunAsync("x", "fence", "put", Result, "--token", "7", "--holder", "b");

        CommandOutput again = await RunAsync("", "fence", "provision", Fenced);

        again.ExitCode.ShouldBe(0, again.ErrorText);
        again.Text.ShouldBe($"{Fenced} already has a fence: scope 'nightly', highest token 7, held by 'b'");
    }

    [Fact]
    public async Task A_fence_for_the_wrong_election_can_be_corrected_until_a_leader_has_used_it()
    {
        (await RunAsync("", "fence", "provision", Fenced)).Text.ShouldBe($"{Fenced} accepts the tokens of 'reports'");

        (await RunAsync("", "fence", "provision", Fenced, "--scope", "report")).Text.ShouldBe($"{Fenced} accepts the tokens of 'report'");

        await RunAsync("x", "fence", "put", Result, "--token", "report#7@b");
        CommandOutput late = await RunAsync("", "fence", "provision", Fenced, "--scope", "reports");
        late.ExitCode.ShouldBe(1);
        late.ErrorLines.ShouldHaveSingleItem().ShouldEndWith("use another directory.");
    }

    [Fact]
    public async Task A_file_or_what_the_system_refuses_cannot_be_fenced()
    {
        await File.WriteAllTextAsync(_folder["file"], "");

        CommandOutput file = await RunAsync("", "fence", "provision", _folder["file"]);
        CommandOutput refused = await RunAsync("", "fence", "provision", "/proc/foo");

        (file.ExitCode, refused.ExitCode).ShouldBe((2, 2));
        file.ErrorText.ShouldBe($"tenure: cannot use the directory '{_folder["file"]}': it is a file");
        refused.ErrorLines.ShouldHaveSingleItem().ShouldStartWith("tenure: cannot use the directory '/proc/foo': ");
    }

    [SkippableFact]
    public async Task A_user_without_a_name_or_a_home_writes_by_its_number()
    {
        await Unprivileged.RequireAccessAsync(TenureCommand.File);
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");
        await Command.RunAsync("chown", ["-R", "12345", _folder.FullName]);

        CommandOutput put = await Command.RunAsync(
            "setpriv",
            [
                "--reuid",
                "12345",
                "--regid",
                "12345",
                "--clear-groups",
                "env",
                "-u",
                "HOME",
                TenureCommand.Program,
                TenureCommand.File,
                "fence",
                "put",
                Result,
                "--token",
                "1",
            ],
            "text");

        put.ExitCode.ShouldBe(0, put.ErrorText);
        (await FencedDirectory.Open(Fenced).GetStatusAsync()).Highest!.Holder.ShouldBe("12345");
    }

    [SkippableFact]
    public async Task A_write_that_the_disk_fails_to_keep_is_not_confirmed()
    {
        await RunAsync("", "fence", "provision", Fenced, "--scope", "nightly");
        await RunAsync("first", "fence", "put", Result, "--token", "7", "--holder", "b");
        string[] failing = ["-f", "-o", "/dev/null", "-P", Result, "-e", "inject=fsync:error=EIO"];

        CommandOutput append = await Command.RunAsync(
            Installed.Program("strace", "strace"),
            [.. failing, TenureCommand.Program, TenureCommand.File, "fence", "append", Result, "--token", "7", "--holder", "b"],
            "second");

        append.ExitCode.ShouldNotBe(0);
        append.ErrorText.ShouldContain("Input/output error");
    }

    [Fact]
    public async Task The_first_write_of_a_partition_creates_its_subdirectory_in_a_group()
    {
        (await RunAsync("", "fence", "provision", Fenced, "--group", "orders")).Text.ShouldEndWith("the partitions of 'orders'");

        (await PutAsync("7", "orders/7#5@a")).ExitCode.ShouldBe(0);
        (await PutAsync("8", "orders/8#3@a")).ExitCode.ShouldBe(0);
        (await PutAsync("7", "orders/7#4@b")).ExitCode.ShouldBe(3);
        (await PutAsync("9", "orders/7#5@a")).ErrorText.ShouldContain("is not the directory of the scope 'orders/7'");

        (await RunAsync("", "fence", "status", Fenced)).Text.ShouldBe("group 'orders', highest token 5 of 'orders/7', held by 'a'");
        Directory.Exists(Path.Combine(Fenced, "9")).ShouldBeFalse();

        Task<CommandOutput> PutAsync(string partition, string token) =>
            RunAsync("x", "fence", "put", Path.Combine(Fenced, partition, "result.csv"), "--token", token);
    }

    [Fact]
    public async Task A_put_without_a_token_is_wrong_usage()
    {
        CommandOutput put = await RunAsync("x", "fence", "put", Result);

        put.ExitCode.ShouldBe(2);
        put.ErrorText.ShouldBe("tenure: set --token or $TENURE_TOKEN");
    }

    private static Task<CommandOutput> RunAsync(string input, params string[] arguments) =>
        Command.RunAsync(TenureCommand.Program, [TenureCommand.File, .. arguments], input);
}
