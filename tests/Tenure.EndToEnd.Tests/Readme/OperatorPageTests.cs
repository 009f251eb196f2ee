using Tenure.EndToEnd.Tests.Recovery;

namespace Tenure.EndToEnd.Tests.Readme;

/// <summary>Runs the commands of the pages in docs/server and docs/cli on machines that have the pages' addresses.</summary>
[Trait("Category", "All")]
public sealed class OperatorPageTests
{
    private static readonly ManualPage Serve = new("docs/server/serve.md");
    private static readonly ManualPage Security = new("docs/server/security.md");
    private static readonly ManualPage Maintenance = new("docs/server/maintenance.md");
    private static readonly ManualPage Run = new("docs/cli/run.md");

    [SkippableFact]
    public async Task Three_members_serve_a_client_take_a_fourth_and_are_examined()
    {
        await using Site site = await Site.CreateAsync();
        UnsetMemberVariables(site);
        string start = Serve.Blocks("sh", "Start three members").Single();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(member => site.ServeAsync($"n{member}", ForMember(member, start))));
        await site.UntilHealthyAsync("n1", "n2");
        (await site.RunAsync("n0", Serve.Blocks("sh", "Upgrade").Single())).ShouldContain("\"health\":\"true\"");

        (await site.RunAsync("n0", Serve.Blocks("sh", "Connect a client").Single()))
            .ShouldMatch(@"(?s)n2.*greeting\nhello\nworks with token \d+");

        IReadOnlyList<string> changes = Serve.Blocks("sh", "Add or remove a member");
        await site.RunAsync("n0", changes[0]);
        await site.ServeAsync("n3", ForMember(3, start).Replace(
            "--initial-cluster ", "--initial-cluster-state existing --initial-cluster n3=http://10.0.0.4:2380,", StringComparison.Ordinal));
        await site.UntilAsync("n0", "etcdctl member list | grep ', n3, '");
        await site.RunAsync("n0", changes[1]);
        (await site.RunAsync("n0", "etcdctl member list")).ShouldNotContain("10.0.0.4");

        await site.KillAsync("n2");
        await site.UntilHealthyAsync("n0");
        CommandOutput doctor = await site.TryAsync("n0", new ManualPage("docs/cli/doctor.md").Blocks("sh")[0]);
        doctor.ExitCode.ShouldBe(1);
        doctor.Text.ShouldContain("BROKEN  n2 does not respond");
    }

    [SkippableFact]
    public async Task Members_with_TLS_serve_only_a_client_with_a_certificate()
    {
        await using Site site = await Site.CreateAsync();
        UnsetMemberVariables(site);
        IReadOnlyList<string> blocks = Security.Blocks("sh", "Enable TLS");
        await site.RunAsync("n0", blocks[0]);
        await site.RunAsync("n1", ForMember(1, string.Join('\n', blocks[0].Split('\n')[2..4])));

        await Task.WhenAll(site.ServeAsync("n0", blocks[1]), site.ServeAsync("n1", ForMember(1, blocks[1])));

        await site.UntilAsync("n0", blocks[2]);
        (await site.TryAsync("n0", "curl -fs -m 5 --cacert ca.pem https://10.0.0.1:2379/version")).ExitCode.ShouldNotBe(0);
    }

    [SkippableFact]
    public async Task A_user_leads_an_election_below_its_prefix_and_writes_nothing_else()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        await WriteScriptAsync(site, "nightly.sh", "echo leads $TENURE_SCOPE");
        IReadOnlyList<string> blocks = Security.Blocks("sh", "Enable users");

        await site.RunAsync("n0", blocks[0]);

        (await site.RunAsync("n0", blocks[1])).ShouldContain("leads jobs/nightly");
        (await site.TryAsync("n0", "etcdctl --user elector:SECRET put other value")).ErrorText.ShouldContain("permission denied");
    }

    [SkippableFact]
    public async Task A_running_member_and_its_directory_are_backed_up()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        await site.StartAsync();
        IReadOnlyList<string> blocks = Maintenance.Blocks("sh", "Back up");
        await site.PutAsync("n0", "a");

        await site.RunAsync("n0", blocks[0]);
        (await site.RunAsync("n0", "tenure backup verify cluster.backup --json")).ShouldContain("\"keys\":1,");

        await site.PutAsync("n0", "b");
        await site.KillAsync("n0");
        await site.RunAsync("n0", blocks[1]);
        (await site.RunAsync("n0", "tenure backup verify cluster.backup --json")).ShouldContain("\"keys\":2,");
    }

    [SkippableFact]
    public async Task The_keys_of_etcd_are_imported()
    {
        string program = Installed.Program("etcd", "etcd-server");
        await using Site site = await Site.CreateAsync(members: 1);
        const string Url = "http://10.0.0.9:2379";
        await using ChildProcess etcd = site.Start("n0", $"env -i '{program}' --listen-client-urls {Url} --advertise-client-urls {Url}");
        await site.UntilAsync("n0", $"ETCDCTL_ENDPOINTS={Url} etcdctl put a value");

        await using ChildProcess import = site.Start("n0", Maintenance.Blocks("sh", "Move from etcd").Single());
        await import.Output.WaitForAsync(line => line.Contains("copied", StringComparison.Ordinal), "the copy is complete");
        import.Send(Signal.Interrupt);

        (await import.WaitForExitAsync()).ShouldBe(0, $"{import.Errors}");
        (await site.RunAsync("n0", "tenure backup verify cluster.import --json")).ShouldContain("\"keys\":1,");
    }

    [SkippableFact]
    public async Task A_command_runs_as_leader_and_on_a_schedule_and_cron_skips_it_meanwhile()
    {
        await using Site site = await Site.CreateAsync(members: 1);
        site.Variables["XDG_STATE_HOME"] = "/srv";
        await site.StartAsync();
        await WriteScriptAsync(site, "report", "echo token $TENURE_TOKEN manual $TENURE_MANUAL");
        string cron = Run.Blocks("sh", "Keep using cron").Single();

        (await site.RunAsync("n0", Run.Blocks("sh")[0])).ShouldMatch(@"token \d+");
        (await site.RunAsync("n0", cron)).ShouldMatch(@"token \d+");

        await using ChildProcess job = site.Start("n0", Run.Blocks("sh", "On a schedule").Single());
        await site.UntilAsync("n0", "tenure leader report && tenure schedule report");
        (await site.RunAsync("n0", Run.Blocks("sh", "Show and control a job").Single())).ShouldContain("30 2 * * * in Europe/Berlin");
        await job.Output.WaitForAsync(line => line.EndsWith("manual 1", StringComparison.Ordinal), "the requested run");
        (await site.RunAsync("n0", cron)).ShouldBeEmpty();
    }

    /// <summary>The page's flags must be enough. An empty variable counts as unset.</summary>
    private static void UnsetMemberVariables(Site site)
    {
        foreach (string name in "NAME DATA_DIR LISTEN_CLIENT_URLS LISTEN_PEER_URLS INITIAL_ADVERTISE_PEER_URLS INITIAL_CLUSTER".Split(' '))
            site.Variables[$"ETCD_{name}"] = "";
    }

    /// <summary>Gives a command for n0 another member's name, addresses and files.</summary>
    private static string ForMember(int number, string command) => command
        .Replace("--name n0", $"--name n{number}", StringComparison.Ordinal)
        .Replace("CN=n0", $"CN=n{number}", StringComparison.Ordinal)
        .Replace(" server.", $" n{number}.", StringComparison.Ordinal)
        .Replace("IP:10.0.0.1", $"IP:10.0.0.{number + 1}", StringComparison.Ordinal)
        .Replace("-urls http://10.0.0.1", $"-urls http://10.0.0.{number + 1}", StringComparison.Ordinal)
        .Replace("-urls https://10.0.0.1", $"-urls https://10.0.0.{number + 1}", StringComparison.Ordinal);

    private static Task<string> WriteScriptAsync(Site site, string name, string line) =>
        site.RunAsync("n0", $"printf '#!/bin/sh\\n%s\\n' '{line}' >{name}; chmod +x {name}");
}
