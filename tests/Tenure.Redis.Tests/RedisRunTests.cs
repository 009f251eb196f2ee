namespace Tenure.Redis.Tests;

[Trait("Category", "All")]
public sealed class RedisRunTests(SharedDeployment shared) : MixedVersionSuite, IClassFixture<SharedDeployment>
{
    protected override async Task<string[]> PlaceAsync() =>
        ["--backend", "redis", "--connection", (await shared.RedisAsync()).Address, "--wait-if-missing", "false"];

    [SkippableFact]
    public async Task The_commands_in_the_manual_run()
    {
        RedisServer server = await shared.RedisAsync();
        using TempFolder folder = new();

        CommandOutput run = await new ManualPage("docs/reference/backends.md")
            .RunShellAsync(1, folder.FullName, new Dictionary<string, string> { ["TENURE_REDIS"] = server.Address });

        run.Lines.ShouldBe(
            ["led", $"nobody leads 'report' on redis at {server.Address}, database 0, key prefix 'tenure:'"],
            run.ErrorText);
    }

    [SkippableFact]
    public async Task The_run_of_a_dead_worker_is_shown_as_abandoned()
    {
        string[] place = await PlaceAsync();
        await using ChildProcess run = TenureCommand.Start(
            ["run", "import", .. place, "--lease", "4", "--schedule", "@every 1s", "--", "sh", "-c", "echo begun; exec sleep 600"]);
        await run.Output.WaitForLinesAsync(1);

        run.Send(Signal.Kill);

        await Eventually.IsTrueAsync("the job shows it", _ => IsAbandonedAsync(["schedule", "import", .. place]));
        (await IsAbandonedAsync(["schedule", .. place])).ShouldBeTrue();

        static async Task<bool> IsAbandonedAsync(string[] arguments) =>
            (await TenureCommand.RunAsync([.. arguments, "--json"])).Text.Contains("\"abandoned\"", StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task A_user_who_may_not_scan_is_advised_to_list_a_set()
    {
        await using RedisServer server = await RedisServer.StartAsync("user default on nopass ~* &* +@all -scan -keys");

        CommandOutput list = await TenureCommand.RunAsync("schedule", "--connection", $"redis://{server.Address}");

        list.ExitCode.ShouldBe(1);
        list.ErrorLines.ShouldHaveSingleItem().ShouldEndWith("add --set NAME");
    }

    [SkippableFact]
    public async Task A_URL_chooses_the_backend_with_TLS_and_a_user_and_its_password_is_never_shown()
    {
        using TestAuthority authority = new("trusted");
        using TempFolder files = new();
        using PortLease tls = PortLease.Take();
        (string certificate, string key) = authority.Issue("redis", "127.0.0.1");
        await File.WriteAllTextAsync(files["ca"], authority.Pem);
        await File.WriteAllTextAsync(files["both"], $"{certificate}\n{key}");
        await using RedisServer server = await RedisServer.StartAsync($"""
            tls-port {tls.Number}
            tls-cert-file {files["both"]}
            tls-key-file {files["both"]}
            tls-auth-clients no
            user default off
            user app on >hunter2,@/ ~shop:* &* +@all
            """);
        Task<CommandOutput> LeaderAsync(string password, string trusted) => Command.RunAsync(
            TenureCommand.Program,
            [
                TenureCommand.File, "leader", "job", "--key-prefix", "shop:",
                "--connection", $"rediss://app:{password}@127.0.0.1:{tls.Number}/2",
            ],
            environment: new Dictionary<string, string> { ["SSL_CERT_FILE"] = trusted });

        CommandOutput right = await LeaderAsync("hunter2%2C%40%2F", files["ca"]);
        CommandOutput wrong = await LeaderAsync("hunter2", files["ca"]);
        CommandOutput untrusted = await LeaderAsync("hunter2%2C%40%2F", files["none"]);

        right.Text.ShouldBe(
            $"nobody leads 'job' on redis at 127.0.0.1:{tls.Number}, database 2, key prefix 'shop:'", right.ErrorText);
        wrong.ErrorLines.ShouldHaveSingleItem().ShouldNotContain("hunter2");
        wrong.ErrorText.ShouldContain("WRONGPASS");
        untrusted.ErrorLines.ShouldHaveSingleItem().ShouldContain("certificate");
    }

    [SkippableTheory]
    [InlineData("SET tenure:text mine", "text")]
    [InlineData("HSET tenure:hash version 1 content mine", "hash")]
    public async Task Another_program_s_key_is_bad_input(string write, string election)
    {
        await (await shared.RedisAsync()).CliAsync(write.Split(' '));

        CommandOutput run = await TenureCommand.RunAsync(["run", election, .. await PlaceAsync(), "--", "echo", "led"]);

        (run.ExitCode, run.Text).ShouldBe((2, ""), run.ErrorText);
        run.ErrorLines.ShouldHaveSingleItem().ShouldContain($"tenure:{election}");
    }

    [Theory]
    [InlineData("--backend redis", "set --connection or TENURE_REDIS")]
    [InlineData("--connection redis://:hunter2@127.0.0.1/first", "--connection: a URL must be redis[s]://")]
    [InlineData("--wait-if-missing maybe", "--wait-if-missing 'maybe': it must be true or false")]
    public async Task Wrong_usage_is_one_line(string options, string expected)
    {
        CommandOutput run = await TenureCommand.RunAsync(["leader", "job", .. options.Split(' ')]);

        run.ErrorLines.ShouldHaveSingleItem().ShouldContain(expected);
        run.ErrorText.ShouldNotContain("hunter2");
        run.ExitCode.ShouldBe(2);
    }
}
