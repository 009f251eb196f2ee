using System.CommandLine;
using Tenure.Cli.Backends;

namespace Tenure.Cli.Tests.Parsing;

public sealed class BadInputTests
{
    [Theory]
    [InlineData("dmeo", "'tenure' has no command 'dmeo'; did you mean 'demo'? (see tenure --help)")]
    [InlineData("fence putt x", "'tenure fence' has no command 'putt'; did you mean 'put'? (see tenure fence --help)")]
    [InlineData("xyzzy", "'tenure' has no command 'xyzzy' (see tenure --help)")]
    [InlineData("fence", "'tenure fence' needs a command after it: provision, put, append, status, sql")]
    [InlineData("status --endpont x", "'tenure status' has no flag '--endpont'; did you mean '--endpoints'? (see tenure status --help)")]
    [InlineData("status --frobnicate", "'tenure status' has no flag '--frobnicate' (see tenure status --help)")]
    [InlineData(
        "run nightly --bakend etcd -- true",
        "'tenure run' has no flag '--bakend'; did you mean '--backend'? (see tenure run --help)")]
    [InlineData("leader --jsn", "'tenure leader' has no flag '--jsn'; did you mean '--json'? (see tenure leader --help)")]
    [InlineData("leader nightly --jsn", "'tenure leader' has no flag '--jsn'; did you mean '--json'? (see tenure leader --help)")]
    [InlineData("status extra", "'tenure status' has no argument 'extra' (see tenure status --help)")]
    [InlineData(
        "status --endpoints a:b",
        "--endpoints 'a:b': the port must be a number from 1 to 65535, not 'b' (see tenure status --help)")]
    [InlineData(
        "status --endpoints localhost",
        "--endpoints 'localhost': it must be a host and a port, as in http://127.0.0.1:2379 (see tenure status --help)")]
    [InlineData(
        "status --endpoints http://a:1,ftp://b:2",
        "--endpoints 'ftp://b:2': the scheme must be http or https, not 'ftp' (see tenure status --help)")]
    [InlineData(
        "status --endpoints ftp://a:1",
        "--endpoints 'ftp://a:1': the scheme must be http or https, not 'ftp' (see tenure status --help)")]
    [InlineData(
        "serve --initial-cluster n0=ftp://a:1",
        "--initial-cluster: 'n0=ftp://a:1': the scheme must be http or https, not 'ftp' (see tenure serve --help)")]
    [InlineData(
        "compare --svg no-such-folder/file.svg",
        "--svg 'no-such-folder/file.svg': there is no directory 'no-such-folder' (see tenure compare --help)")]
    [InlineData("compare --svg .", "--svg '.': it must name a file (see tenure compare --help)")]
    [InlineData("dmeo --help", "'tenure' has no command 'dmeo'; did you mean 'demo'? (see tenure --help)")]
    [InlineData("fence putt --help", "'tenure fence' has no command 'putt'; did you mean 'put'? (see tenure fence --help)")]
    [InlineData("simulate --seed 1 --seeds 1..2", "set only one of --seeds and --seed (see tenure simulate --help)")]
    [InlineData("simulate --search raft --crash-points", "set only one of --search and --crash-points (see tenure simulate --help)")]
    [InlineData("simulate", "set one of --seeds A..B, --seed N, --search WHAT and --crash-points (see tenure simulate --help)")]
    [InlineData("leader", "Required argument 'ELECTION' missing for command: 'leader' (see tenure leader --help)")]
    [InlineData("serve --name", "Required argument missing for option: '--name' (see tenure serve --help)")]
    [InlineData(
        "serve --heartbeat-interval x",
        "--heartbeat-interval 'x': it must be a whole number of milliseconds from 1 to 10000, such as 500, 500ms or 2s "
        + "(see tenure serve --help)")]
    [InlineData(
        "serve --heartbeat-interval 0",
        "--heartbeat-interval '0': it must be a whole number of milliseconds from 1 to 10000, such as 500, 500ms or 2s "
        + "(see tenure serve --help)")]
    [InlineData(
        "serve --election-timeout 99999",
        "--election-timeout '99999': it must be a whole number of milliseconds from 5 to 50000, such as 500, 500ms or 2s, or auto "
        + "(see tenure serve --help)")]
    [InlineData(
        "serve --log-level loud",
        "--log-level 'loud': it must be one of debug, info, warn, error, panic, fatal (see tenure serve --help)")]
    [InlineData(
        "serve --initial-cluster-state old",
        "--initial-cluster-state 'old': it must be one of new, existing (see tenure serve --help)")]
    [InlineData(
        "serve --snapshot-count 0",
        "--snapshot-count '0': it must be a whole number from 1 to 100000000 (see tenure serve --help)")]
    public void One_line_names_the_wrong_command_or_flag(string typed, string expected) =>
        One_line_names_the_thing_and_the_rule(typed, expected);

    [Theory]
    [InlineData("member", "'tenure member' needs a command after it: list, add, promote, update, remove")]
    [InlineData("member add n3", "Option '--peer-urls' is required (see tenure member add --help)")]
    [InlineData(
        "serve --initial-cluster n0=foo",
        "--initial-cluster: 'n0=foo': it must begin with http:// or https:// (see tenure serve --help)")]
    [InlineData(
        "serve --listen-client-urls http://h:70000",
        "--listen-client-urls 'http://h:70000': the port must be a number from 1 to 65535, not '70000' (see tenure serve --help)")]
    [InlineData(
        "demo --scene opera",
        "--scene 'opera': it must be one of kill, pause, partition, handover, database, unfenced, group, schedule "
        + "(see tenure demo --help)")]
    [InlineData(
        "fence put d/f --token 0",
        "--token '0': it must be a whole number above zero, or a whole token such as election#42@holder (see tenure fence put --help)")]
    [InlineData(
        "run e --fast-takeover-endpoint 7400 -- true",
        "--fast-takeover-endpoint '7400': it must be an IP address and a port, such as 0.0.0.0:7400 (see tenure run --help)")]
    [InlineData(
        "run e --fast-takeover-endpoint [::ffff:127.0.0.1]:0 -- true",
        "--fast-takeover-endpoint '[::ffff:127.0.0.1]:0': it must not be a link-local or an IPv4-mapped address (see tenure run --help)")]
    [InlineData(
        "run e --backend local --endpoints a:1 -- true",
        "--endpoints is for --backend etcd or zookeeper or consul or s3, but this election uses local (see tenure run --help)")]
    [InlineData(
        "run e --backend postgres --endpoints a:1 -- true",
        "--endpoints is for --backend etcd or zookeeper or consul or s3, but this election uses postgres (see tenure run --help)")]
    [InlineData(
        "observe e --backend consul --directory d",
        "--directory is for --backend local, but this election uses consul (see tenure observe --help)")]
    [InlineData(
        "leader e --backend etcd --namespace n",
        "--namespace is for --backend kubernetes, but this election uses etcd (see tenure leader --help)")]
    [InlineData(
        "run e --backend kubernetes --peers a=b:1 -- true",
        "--peers is for --backend embedded, but this election uses kubernetes (see tenure run --help)")]
    [InlineData(
        "run e --kubeconfig f --name a -- true",
        "--name is for --backend embedded, but this election uses kubernetes (see tenure run --help)")]
    [InlineData("run e --peers a=h:1,b -- true", "--peers 'b': it must be NAME=HOST:PORT, as in a=10.0.0.1:7001 (see tenure run --help)")]
    [InlineData("run e --peers a=h:1,a=h:2 -- true", "--peers 'a=h:2': 'a' appears more than once (see tenure run --help)")]
    [InlineData("leader e --connection ", "--connection '': it must not be empty (see tenure leader --help)")]
    [InlineData(
        "run e --backend etcd --directory d -- true",
        "--directory is for --backend local, but this election uses etcd (see tenure run --help)")]
    [InlineData(
        "run e --directory /etc/passwd -- true",
        "--directory '/etc/passwd': it must be a directory, but it is a file (see tenure run --help)")]
    [InlineData(
        "leader e --directory /etc/passwd",
        "--directory '/etc/passwd': it must be a directory, but it is a file (see tenure leader --help)")]
    public void One_line_names_the_wrong_address_or_backend(string typed, string expected) =>
        One_line_names_the_thing_and_the_rule(typed, expected);

    [Theory]
    [InlineData("simulate --records --crash-points", "--records works only with --seeds or --seed (see tenure simulate --help)")]
    [InlineData("simulate --schedules --search raft", "--schedules works only with --seeds or --seed (see tenure simulate --help)")]
    [InlineData("simulate --seed 3 --records --schedules", "set only one of --records and --schedules (see tenure simulate --help)")]
    [InlineData("simulate --seed 3 --bound 2", "--bound works only with --crash-points (see tenure simulate --help)")]
    [InlineData(
        "simulate --search bully",
        "--search 'bully': it must be one of raft, leases, groups, raft-answers, raft-everything (see tenure simulate --help)")]
    [InlineData("compare bully paxos", "'paxos' is not a protocol: it must be one of bully, raft, lease (see tenure compare --help)")]
    [InlineData("compare --seeds 9..3", "--seeds '9..3': the first seed must not be above the last (see tenure compare --help)")]
    [InlineData("dev --base-port 65531", "--base-port '65531': it must be a whole number from 0 to 65530 (see tenure dev --help)")]
    [InlineData("fence status ", "DIR '': it must not be empty (see tenure fence status --help)")]
    [InlineData("fence provision ", "DIR '': it must not be empty (see tenure fence provision --help)")]
    [InlineData("fence put  --token 1", "DIR/FILE '': it must not be empty (see tenure fence put --help)")]
    [InlineData("dev --data-dir ", "--data-dir '': it must not be empty (see tenure dev --help)")]
    [InlineData("serve --data-dir ", "--data-dir '': it must not be empty (see tenure serve --help)")]
    public void One_line_names_the_thing_and_the_rule(string typed, string expected)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldBe(expected);
    }

    [Theory]
    [InlineData("leader e --backend abacus", "--backend 'abacus': it must be one of local, etcd, zookeeper, postgres,")]
    [InlineData("leader e --backend zookeeper --connection Host=x", "--connection is for --backend postgres")]
    public void A_wrong_backend_is_refused_with_the_possible_ones(string typed, string expected)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldStartWith(expected);
    }

    [Theory]
    [InlineData(
        "fence sql oracle --scope a",
        "DATABASE 'oracle': it must be one of postgres, mariadb, mysql, sqlite, sqlserver")]
    [InlineData("fence sql sqlite --scope a --table a;b", "--table 'a;b': it must be table or schema.table, with letters, digits and _")]
    [InlineData("fence sql postgres", "set either --scope or --group once, or set --all")]
    [InlineData("fence sql postgres --scope a --group a", "set either --scope or --group once, or set --all")]
    [InlineData("fence sql postgres --scope a --scope b", "set either --scope or --group once, or set --all")]
    [InlineData("fence sql postgres --scope a --grant b", "--grant, --election-table and --election-schema need --all")]
    [InlineData("fence sql postgres --all --guard b", "--guard needs exactly one --scope or --group")]
    [InlineData("fence sql postgres --all --highest", "--all cannot be combined with --drop-guard or --highest")]
    [InlineData("fence sql postgres --group a --partition-column b", "--partition-column needs --group and --guard")]
    [InlineData("fence sql postgres --group a --guard b --highest", "--highest cannot be combined with --guard")]
    [InlineData("fence sql mysql --scope a --allow-inserts", "--allow-inserts and --other-writer need --guard")]
    [InlineData("fence sql mysql --drop-guard a --guard b", "--drop-guard cannot be combined with --guard or --highest")]
    [InlineData("fence sql postgres --scope a --guard ", "--guard '': it must not be empty")]
    public void No_statement_is_printed_for_a_fence_that_cannot_be(string typed, string expected) =>
        One_line_names_the_thing_and_the_rule(typed, $"{expected} (see tenure fence sql --help)");

    [Theory]
    [InlineData("leader job --schema a123456789b123456789c123456789d123456789e123456789f123456789g123",
        "--schema 'a123456789b123456789c123456789d123456789e123456789f123456789g123': "
        + "it must have 1 to 63 bytes and no control characters (see tenure leader --help)")]
    [InlineData(
        "serve --quota-backend-bytes 2GB",
        "--quota-backend-bytes '2GB': it must be a whole number of bytes (see tenure serve --help)")]
    [InlineData(
        "serve --watch-progress-notify-interval 5",
        "--watch-progress-notify-interval '5': it must be a time from 100ms to 24h, such as 5m (see tenure serve --help)")]
    [InlineData("backup http://127.0.0.1:2379", "FILE is missing: write it after 'http://127.0.0.1:2379' (see tenure backup --help)")]
    [InlineData("import no-such-folder/f", "FILE 'no-such-folder/f': there is no directory 'no-such-folder' (see tenure import --help)")]
    [InlineData(
        "restore f --bump-revision -1",
        "--bump-revision '-1': it must be a whole number from 0 to 1000000000000000 (see tenure restore --help)")]
    public void One_line_says_what_is_wrong_with_limits_and_backups(string typed, string expected) =>
        One_line_names_the_thing_and_the_rule(typed, expected);

    [Theory]
    [InlineData("run e --conflict-exit-code 0 -- true", "--conflict-exit-code works only with --no-wait")]
    [InlineData("run e --no-wait --conflict-exit-code 256 -- true", "--conflict-exit-code '256': it must be a whole number from 0 to 255")]
    [InlineData(
        "run e --no-wait --preference standby -- true",
        "--no-wait and --preference exclude each other: a preference is for candidates that wait")]
    public void Options_that_contradict_each_other_are_refused(string typed, string expected)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldBe($"{expected} (see tenure run --help)");
    }

    [Theory]
    [InlineData("demo")]
    [InlineData("demo --scene kill --scene pause --json")]
    [InlineData("serve")]
    [InlineData("status --endpoints 127.0.0.1:2379,http://[::1]:2379")]
    [InlineData("run nightly --lease 5 -- sh -c exit --json")]
    [InlineData("leader --help")]
    [InlineData("leader --jsn --help")]
    [InlineData("leader -- --jsn")]
    public void What_is_right_passes(string typed)
    {
        CommandLine.Parse(typed.Split(' '), out string? problem);

        problem.ShouldBeNull();
    }

    [Theory]
    [InlineData(
        "leader e --endpoints a:b",
        "--backend etcd: Endpoints: 'a:b' must be an address with a port, such as http://127.0.0.1:2379.")]
    [InlineData(
        "leader e --endpoints 127.0.0.1",
        "--backend etcd: Endpoints: '127.0.0.1' must be an address with a port, such as http://127.0.0.1:2379.")]
    [InlineData(
        "leader e --backend zookeeper --endpoints a:b",
        "--backend zookeeper: ConnectString: 'a:b' in 'a:b' must be a host and a port, such as 127.0.0.1:2181.")]
    [InlineData(
        "leader e --backend consul --endpoints ftp://a",
        "--backend consul: Addresses: 'ftp://a' must be an address such as http://127.0.0.1:8500.")]
    [InlineData("leader e --backend postgres", "set --connection or TENURE_POSTGRES to the connection string of PostgreSQL")]
    [InlineData("leader e --connection Port=x", "--backend postgres: ConnectionString: the value of 'port' is not valid for Npgsql.")]
    [InlineData("leader e --kubeconfig no-such-file", "--backend kubernetes: KubeConfig: there is no file no-such-file.")]
    [InlineData(
        "observe e --kubeconfig no-such-file --namespace A_b",
        "--backend kubernetes: Namespace: 'A_b' cannot name a namespace: "
        + "use 1 to 63 lower-case letters, digits and '-', with a letter or digit at both ends.; "
        + "KubeConfig: there is no file no-such-file.")]
    [InlineData("run e --peers a=h:1,b=h:2 -- true", "--backend embedded: set --name to one of the names in --peers")]
    [InlineData("run e --name a -- true", "--backend embedded: set --peers to all members of the cluster")]
    [InlineData(
        "run e --peers a=h:1,b=h:2 --name c --data-dir . -- true",
        "--backend embedded: Name: 'c' must be among the Peers: 'a', 'b'.")]
    [InlineData(
        "run e --peers a=h:1,b=h --name a --data-dir . -- true",
        "--backend embedded: Peers: 'h' of 'b' must be an address with a port, such as 10.0.0.1:7001.")]
    [InlineData(
        "leader e --backend embedded",
        "--backend embedded: only members can ask who leads, and these are the processes of 'tenure run'; "
        + "a cluster of 'tenure serve' serves any client")]
    public void What_the_service_cannot_be_reached_by_is_refused_before_anything_is_sent(string typed, string expected)
    {
        ParseResult parsed = CommandLine.Parse(typed.Split(' '), out string? problem);

        LeaderElectionOptions? options = parsed.CommandResult.Command.Name == "run" ? new LeaderElectionOptions() : null;
        CommandFailedException refused = Should.Throw<CommandFailedException>(() => ElectionPlace.Of(parsed).Open(parsed, "e", options));

        problem.ShouldBeNull();
        refused.Message.ShouldBe(expected);
        refused.ExitCode.ShouldBe(ExitCode.WrongUsage);
    }

    [Theory]
    [InlineData("leader e --directory /", "in /")]
    [InlineData("leader e --directory /nowhere/at/all", "in /nowhere/at/all, which does not exist")]
    [InlineData("observe e --endpoints a:1,b:1", "on etcd at a:1, b:1")]
    [InlineData("resign e --backend zookeeper", "on zookeeper at 127.0.0.1:2181")]
    [InlineData("leader e --connection Host=db;Username=app;Password=secret", "on postgres at db:5432/app, public.tenure_election")]
    public void An_election_without_a_leader_is_reported_with_its_place(string typed, string expected)
    {
        ParseResult parsed = CommandLine.Parse(typed.Split(' '), out _);

        ElectionPlace.Of(parsed).Place(parsed).ShouldBe(expected);
    }

    [Fact]
    public void Help_says_a_line_of_each_command_and_all_of_the_one_that_is_typed()
    {
        const string SecondParagraph = "TENURE_TOKEN";

        string tenure = CommandLine.Help(CommandLine.Parse(["--help"], out _));
        string run = CommandLine.Help(CommandLine.Parse(["run", "--help"], out _));

        tenure.ShouldContain("Run a command only while leading an election, continuously or on a schedule.");
        tenure.ShouldNotContain(SecondParagraph);
        run.ShouldContain(SecondParagraph);
    }

    [Fact]
    public void Help_shows_where_the_options_of_run_belong() =>
        CommandLine.Help(CommandLine.Parse(["run", "--help"], out _)).ShouldContain(" run <ELECTION> [options] -- <COMMAND>...");

    [Fact]
    public void Flags_behind_two_dashes_are_the_commands_own()
    {
        ParseResult parsed = CommandLine.Parse(["run", "e", "--", "ls", "--json", "--endpoints", "x"], out _);

        parsed.GetValue<string[]>("COMMAND").ShouldBe(["ls", "--json", "--endpoints", "x"]);
    }
}
