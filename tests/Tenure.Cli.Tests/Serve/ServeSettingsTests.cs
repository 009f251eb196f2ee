using System.CommandLine;
using System.Net;
using Tenure.Cli.Serve;
using Tenure.Node;
using Tenure.Node.Members;
using Tenure.Server.Maintenance;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Serve;

public sealed class ServeSettingsTests
{
    [Fact]
    public void The_defaults_are_etcds_and_a_cluster_of_one()
    {
        ServeSettings settings = Read();
        NodeOptions options = settings.ToNodeOptions();

        settings.DataDirectory.ShouldBe("default.tenure");
        settings.ClientEndPoints().ShouldBe([new IPEndPoint(IPAddress.Loopback, 2379)]);
        options.Members.Single().Name.ShouldBe("default");
        options.ListenForPeers.ShouldBe([new IPEndPoint(IPAddress.Loopback, 2380)]);
        options.Snapshots.Entries.ShouldBe(100_000UL);
        options.HeartbeatInterval.ShouldBe(TimeSpan.FromMilliseconds(100));
        options.ElectionTimeoutMin.ShouldBe(TimeSpan.FromMilliseconds(300));
        options.ElectionTimeoutMax.ShouldBe(TimeSpan.FromMilliseconds(500));
    }

    [Fact]
    public void A_duration_may_have_a_unit_in_a_variable_and_in_the_file()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["f"], "election-timeout: 2s");

        ReadWith("ETCD_ELECTION_TIMEOUT=2s").ToNodeOptions().ElectionTimeoutMax.ShouldBe(TimeSpan.FromSeconds(2));
        Read("--config-file", folder["f"]).ToNodeOptions().ElectionTimeoutMax.ShouldBe(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void All_members_work_out_the_same_ids()
    {
        const string Cluster = "n0=http://127.0.0.1:2380,n1=http://127.0.0.1:2390";
        NodeOptions first = Read(
            "--name", "n0", "--initial-cluster", Cluster, "--listen-peer-urls", "http://127.0.0.1:2380").ToNodeOptions();
        NodeOptions second = Read(
            "--name", "n1", "--initial-cluster", Cluster, "--listen-peer-urls", "http://127.0.0.1:2390").ToNodeOptions();

        second.ClusterId.ShouldBe(first.ClusterId);
        second.Members.Select(member => member.Id).ShouldBe(first.Members.Select(member => member.Id));
        second.Id.ShouldNotBe(first.Id);
        second.ListenForPeers.ShouldBe([new IPEndPoint(IPAddress.Loopback, 2390)]);
    }

    [Theory]
    [InlineData("http://0.0.0.0:1", "[::]:1")]
    [InlineData("http://[::]:1", "[::]:1")]
    [InlineData("http://:1", "[::]:1")]
    [InlineData("http://0.0.0.0:1,http://[::]:1", "[::]:1")]
    [InlineData("http://0.0.0.0:1,http://[::1]:1", "0.0.0.0:1 [::1]:1")]
    [InlineData("http://localhost:1,http://127.0.0.1:1,http://[::1]:1", "127.0.0.1:1 [::1]:1")]
    [InlineData("http://[::ffff:127.0.0.1]:1", "127.0.0.1:1")]
    [InlineData("http://[fe80::1%257]:1", "[fe80::1%7]:1")]
    public void Every_listener_takes_all_addresses_for_both_IP_families(string urls, string bound)
    {
        ServeSettings settings = Read("--listen-client-urls", urls, "--listen-peer-urls", urls, "--listen-metrics-urls", urls);

        string.Join(' ', settings.ClientEndPoints()).ShouldBe(bound);
        string.Join(' ', settings.MetricsEndPoints(isSecure: false)).ShouldBe(bound);
        string.Join(' ', settings.ToNodeOptions().ListenForPeers).ShouldBe(bound);
    }

    [Theory]
    [InlineData("--grpc-keepalive-interval 2h", "02:00:00 00:00:20")]
    [InlineData("--grpc-keepalive-interval 10ms --grpc-keepalive-timeout 5s", "00:00:01 00:00:05")]
    [InlineData("--grpc-keepalive-interval 0", null)]
    [InlineData("--grpc-keepalive-timeout=-1s", null)]
    public void Pings_to_clients_follow_etcds_flags(string typed, string? times) =>
        (Read(typed.Split(' ')).KeepAlive is var (interval, timeout) ? $"{interval} {timeout}" : null).ShouldBe(times);

    [Fact]
    public void Peer_URLs_with_and_without_TLS_cannot_be_mixed() =>
        Should.Throw<CommandFailedException>(
            () => Read("--listen-peer-urls", "http://127.0.0.1:1,https://127.0.0.1:2", "--peer-auto-tls").ToNodeOptions())
            .Message.ShouldBe("--listen-peer-urls: the URLs must be all http or all https");

    [Fact]
    public void Clients_may_be_served_at_several_addresses() =>
        Read("--listen-client-urls", "http://127.0.0.1:2379,http://[::1]:2379").ClientEndPoints()
            .ShouldBe([new IPEndPoint(IPAddress.Loopback, 2379), new IPEndPoint(IPAddress.IPv6Loopback, 2379)]);

    [Theory]
    [InlineData(
        "--name n9 --initial-cluster n0=http://127.0.0.1:2380",
        "--initial-cluster must include this member, 'n9', and not only 'n0'")]
    [InlineData(
        "--name n0 --initial-cluster n0=http://127.0.0.1:1,n1=http://127.0.0.1:2",
        "--initial-cluster has 'n0' at http://127.0.0.1:1, but --initial-advertise-peer-urls is http://localhost:2380: "
        + "they must be the same")]
    public void Settings_that_contradict_each_other_are_refused_with_the_flag_and_the_rule(string typed, string rule)
    {
        CommandFailedException refusal = Should.Throw<CommandFailedException>(() => Read(typed.Split(' ')).ToNodeOptions());

        refusal.Message.ShouldBe(rule);
        refusal.ExitCode.ShouldBe(2);
    }

    [Fact]
    public void An_address_that_cannot_be_listened_on_is_refused() =>
        Should.Throw<CommandFailedException>(
            () => Read("--listen-client-urls", "http://example.org:2379").ClientEndPoints()).Message.ShouldBe(
            "--listen-client-urls 'http://example.org:2379': the host must be an IP address of this machine, 0.0.0.0, or localhost");

    [Fact]
    public void A_variable_counts_where_its_flag_was_not_typed()
    {
        ServeSettings settings = ReadWith(
            "ETCD_NAME=n1 ETCD_DATA_DIR=here ETCD_INITIAL_CLUSTER=n1=http://127.0.0.1:2380 ETCD_ELECTION_TIMEOUT=900 "
            + "ETCD_LOG_LEVEL=warn ETCD_SNAPSHOT_COUNT=",
            "--data-dir", "there", "--listen-peer-urls", "http://127.0.0.1:2380");

        (
            settings.Name,
            settings.DataDirectory,
            settings.ElectionMilliseconds,
            settings.LogLevel,
            settings.SnapshotCount).ShouldBe(("n1", "there", 900, "warn", 100_000));
        settings.InitialCluster.Single().Name.ShouldBe("n1");
        settings.Warnings.ShouldBe(
            [
                "flags have priority over variables, so these variables are ignored: ETCD_DATA_DIR",
                "empty variables count as not set: ETCD_SNAPSHOT_COUNT",
            ]);
    }

    [Theory]
    [InlineData(
        "ETCD_HEARTBEAT_INTERVAL=100x",
        "ETCD_HEARTBEAT_INTERVAL '100x': it must be a whole number of milliseconds from 1 to 10000, such as 500, 500ms or 2s "
        + "(see tenure serve --help)")]
    [InlineData(
        "ETCD_LISTEN_CLIENT_URLS=a:1",
        "ETCD_LISTEN_CLIENT_URLS 'a:1': it must begin with http:// or https:// (see tenure serve --help)")]
    [InlineData(
        "ETCD_INITIAL_CLUSTER=n0",
        "ETCD_INITIAL_CLUSTER: 'n0' must be NAME=URL, as in n0=http://127.0.0.1:2380 (see tenure serve --help)")]
    [InlineData(
        "ETCD_INITIAL_CLUSTER_STATE=old",
        "ETCD_INITIAL_CLUSTER_STATE 'old': it must be one of new, existing (see tenure serve --help)")]
    [InlineData("ETCD_CLIENT_CERT_AUTH=yes", "ETCD_CLIENT_CERT_AUTH 'yes': it must be true or false (see tenure serve --help)")]
    [InlineData(
        "ETCD_CIPHER_SUITES=TLS_NONE",
        "ETCD_CIPHER_SUITES 'TLS_NONE': no cipher suite has this name; one is TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 "
        + "(see tenure serve --help)")]
    [InlineData("ETCD_AUTH_TOKEN=jwt", "ETCD_AUTH_TOKEN: jwt needs sign-method, such as sign-method=RS256 (see tenure serve --help)")]
    [InlineData(
        "ETCD_AUTH_TOKEN=jwt,sign-method=HS256,priv-key=no/such/file",
        "ETCD_AUTH_TOKEN: priv-key 'no/such/file' cannot be read (see tenure serve --help)")]
    [InlineData(
        "ETCD_WAL_DIR=f",
        "ETCD_WAL_DIR: the log is always in --data-dir, and it would not be safe to ignore this setting (see tenure serve --help)")]
    public void A_variable_that_is_malformed_or_requires_a_safety_that_there_is_not_is_refused_by_its_name(string variable, string rule)
    {
        CommandFailedException refusal = Should.Throw<CommandFailedException>(() => ReadWith(variable));

        refusal.Message.ShouldBe(rule);
        refusal.ExitCode.ShouldBe(2);
    }

    [Theory]
    [InlineData("--proxy on", "--proxy: this server cannot be a proxy")]
    [InlineData("--discovery-srv example.org", "--discovery-srv: members are found only with --initial-cluster")]
    public void A_flag_of_etcd_that_cannot_be_ignored_safely_is_refused(string typed, string rule) =>
        Should.Throw<CommandFailedException>(() => Read(typed.Split(' '))).Message.ShouldStartWith(rule);

    [Fact]
    public void What_has_no_effect_is_named_and_what_requests_nothing_is_not()
    {
        ServeSettings settings = ReadWith(
            "ETCD_AUTO_TLS=false ETCD_CERT_FILE= ETCD_AUTH_TOKEN=simple ETCD_LOGGER=zap ETCD_CORS=x ETCD_NAMES=secret "
            + "ETCD_PORT=tcp://10.0.0.1:2379",
            "--enable-v2", "--pre-vote", "--strict-reconfig-check=true", "--proxy=off");

        settings.Warnings.ShouldBe([
            "empty variables count as not set: ETCD_CERT_FILE",
            "these etcd settings have no effect here: ETCD_CORS, --enable-v2",
            "etcd has no such variables, so they are ignored: ETCD_NAMES (did you mean ETCD_NAME?), ETCD_PORT"]);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("--quota-backend-bytes 0", 2L << 30)]
    [InlineData("--quota-backend-bytes -1", -1L)]
    [InlineData("--quota-backend-bytes 8589934592", 8L << 30)]
    public void The_quota_has_etcds_rules_and_a_default_of_its_own(string typed, long? bytes) =>
        Read(typed.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Maintenance.QuotaBytes.ShouldBe(bytes);

    [Fact]
    public void The_retention_has_etcds_rules()
    {
        Of("0").ShouldBeNull();
        Of("0s").ShouldBeNull();
        Of("8").ShouldBe(new PeriodicCompaction(TimeSpan.FromHours(8)));
        Of("1h30m").ShouldBe(new PeriodicCompaction(TimeSpan.FromMinutes(90)));
        Of("1.5s").ShouldBe(new PeriodicCompaction(TimeSpan.FromSeconds(1.5)));
        Of("1000", "revision").ShouldBe(new RevisionCompaction(1000));
        Should.Throw<CommandFailedException>(() => Of("1h", "revision")).Message.ShouldBe(
            "--auto-compaction-retention '1h': with --auto-compaction-mode revision, it must be a whole number of "
            + "revisions (see tenure serve --help)");
        Should.Throw<CommandFailedException>(() => Of("soon")).Message.ShouldBe(
            "--auto-compaction-retention 'soon': it must be a number of hours, or a time such as 30m (see tenure serve --help)");

        static CompactionPolicy? Of(string retention, string mode = "periodic") =>
            Read("--auto-compaction-mode", mode, "--auto-compaction-retention", retention).Maintenance.Compaction;
    }

    [Theory]
    [InlineData("--watch-progress-notify-interval 5s")]
    [InlineData("--experimental-watch-progress-notify-interval 5s")]
    public void The_progress_interval_has_its_former_name_too(string typed) =>
        Read(typed.Split(' ')).Maintenance.WatchProgressInterval.ShouldBe(TimeSpan.FromSeconds(5));

    [Theory]
    [InlineData("--listen-client-urls http://0.0.0.0:1", "http://0.0.0.0:1")]
    [InlineData("--listen-client-urls http://[::]:1", "http://[::]:1")]
    [InlineData("--listen-client-urls http://0.0.0.0:1 --advertise-client-urls http://0.0.0.0:1", "http://0.0.0.0:1")]
    public void Clients_are_not_directed_to_all_addresses(string typed, string nowhere)
    {
        ServeSettings settings = Read(typed.Split(' '));

        settings.AdvertiseClientUrls.ShouldHaveSingleItem().IsAnywhere.ShouldBeFalse();
        settings.Warnings.ShouldContain(
            $"other machines cannot use {nowhere}, so clients get the address {settings.AdvertiseClientUrls[0]} "
            + "instead; use --advertise-client-urls to set another one");
    }

    [Fact]
    public void A_server_that_listens_at_one_address_advertises_that_and_no_other() =>
        Read(
            "--listen-client-urls",
            "http://127.0.0.1:1",
            "--advertise-client-urls",
            "http://0.0.0.0:1").AdvertiseClientUrls.Single().ToString().ShouldBe("http://127.0.0.1:1");

    [Theory]
    [InlineData("--auto-compaction-retention 2000000000")]
    [InlineData("--peer-auto-tls --peer-client-cert-auth")]
    public void A_setting_that_could_never_work_is_refused(string typed) =>
        Should.Throw<CommandFailedException>(() => Read(typed.Split(' '))).Message.ShouldStartWith(typed.Split(' ')[0]);

    [Fact]
    public void Lists_may_end_with_a_comma_or_come_in_several_flags()
    {
        ServeSettings settings = Read(
            "--initial-cluster",
            "default=http://localhost:2380,",
            "--peer-cert-allowed-cn",
            "a",
            "--peer-cert-allowed-cn",
            "b");

        settings.InitialCluster.ShouldHaveSingleItem();
        settings.Tls.Peers.Settings.AllowedNames.ShouldBe(["a", "b"]);
    }

    [Fact]
    public void Capitals_make_no_other_address_and_a_members_id_follows_from_what_was_typed()
    {
        NodeOptions options = Read(
            "--initial-cluster",
            "default=HTTP://Node:2380",
            "--initial-advertise-peer-urls",
            "Http://node:2380",
            "--listen-peer-urls",
            "HTTP://LOCALHOST:2380").ToNodeOptions();

        options.ListenForPeers.ShouldBe([new IPEndPoint(IPAddress.Loopback, 2380)]);
        options.Id.ShouldBe(MemberIdentity.OfMember("tenure-cluster", ["http://Node:2380"]));
    }

    [Theory]
    [InlineData("--heartbeat-interval 50", 50, 500)]
    [InlineData("--heartbeat-interval 200", 200, 1000)]
    [InlineData("--election-timeout 5000", 100, 5000)]
    [InlineData("--election-timeout 300", 60, 300)]
    [InlineData("--heartbeat-interval 200 --election-timeout 300", 200, 300)]
    public void The_default_of_one_time_yields_to_the_other(string typed, int heartbeat, int election)
    {
        ServeSettings settings = Read(typed.Split(' '));

        (settings.HeartbeatMilliseconds, settings.ElectionMilliseconds).ShouldBe((heartbeat, election));
    }

    [Theory]
    [InlineData("", "--election-timeout auto", 25, 125, 3000, 500)]
    [InlineData("ETCD_ELECTION_TIMEOUT=auto", "--heartbeat-interval 100", 100, 500, 3000, 500)]
    [InlineData("", "--election-timeout auto --heartbeat-interval 1000", 1000, 5000, 10_000, 5000)]
    public void An_automatic_timeout_begins_at_five_heartbeats(
        string variables, string typed, int heartbeat, int floor, int ceiling, int untuned)
    {
        NodeOptions options = ReadWith(variables, typed.Split(' ')).ToNodeOptions();

        options.Validate();
        TimeSpan[] times = [options.EffectiveHeartbeatInterval, options.Tuning!.Min, options.Tuning.Max, options.ElectionTimeoutMax];
        times.Select(time => (int)time.TotalMilliseconds).ShouldBe([heartbeat, floor, ceiling, untuned]);
    }

    [Fact]
    public void A_configuration_file_can_make_the_timeout_automatic()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["etcd.yaml"], "election-timeout: auto");

        Read("--config-file", folder["etcd.yaml"]).Tuning.ShouldNotBeNull();
        Read().Tuning.ShouldBeNull();
    }

    [Theory]
    [InlineData("--initial-advertise-peer-urls http://localhost:2380 --initial-cluster default=http://127.0.0.1:2380")]
    [InlineData("--listen-peer-urls http://0.0.0.0:2380 --initial-cluster default=http://localhost:2380")]
    public void The_initial_cluster_may_have_another_name_for_this_members_address(string typed) =>
        Read(typed.Split(' ')).ToNodeOptions().Members.Single().PeerUrls.ShouldBe([typed.Split('=')[1]]);

    [Fact]
    public void A_configuration_file_replaces_flags_and_variables_and_says_so()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["etcd.yaml"], """
            name: from-file
            colour: red
            initial-cluster:
            experimental-watch-progress-notify-interval: 5000000000
            listen-peer-urls: https://127.0.0.1:1
            peer-transport-security: { cert-file: c, key-file: k, trusted-ca-file: t, client-cert-auth: yes, allowed-cn: [a, b] }
            """);

        ServeSettings settings = ReadWith("ETCD_DATA_DIR=d", "--name", "typed", "--config-file", folder["etcd.yaml"]);

        (settings.Name, settings.DataDirectory, settings.Maintenance.WatchProgressInterval).ShouldBe(
            ("from-file", "from-file.tenure", TimeSpan.FromSeconds(5)));
        (settings.Tls.Peers.Settings.CertificateFile, settings.Tls.Peers.Settings.NeedsCertificate).ShouldBe(("c", true));
        settings.Tls.Peers.Settings.AllowedNames.ShouldBe(["a", "b"]);
        settings.Warnings.ShouldBe([
            "only --config-file counts, so these settings are ignored: --name, ETCD_DATA_DIR",
            $"etcd has no such settings, so they are ignored in '{folder["etcd.yaml"]}': colour"]);
    }

    [Fact]
    public void A_configuration_file_has_the_numbers_repeated_keys_and_merges_that_etcd_reads()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["etcd.yaml"], """
            name: first
            name: last
            snapshot-count: 10_000
            election-timeout: 1.5e+03
            quota-backend-bytes: 8.589934592e+09
            grpc-keepalive-interval: 7200000000000
            experimental-corrupt-check-time: 60000000000
            listen-client-urls: https://127.0.0.1:2
            listen-peer-urls: https://127.0.0.1:1
            client-transport-security: &shared { cert-file: c, key-file: k, trusted-ca-file: t, client-cert-auth: true }
            peer-transport-security:
              <<: *shared
              cert-file: p
            """);

        ServeSettings settings = Read("--config-file", folder["etcd.yaml"]);

        (settings.Name, settings.SnapshotCount, settings.ElectionMilliseconds).ShouldBe(("last", 10_000, 1500));
        settings.KeepAlive!.Interval.ShouldBe(TimeSpan.FromHours(2));
        (settings.Tls.Peers.Settings.CertificateFile, settings.Tls.Peers.Settings.NeedsCertificate).ShouldBe(("p", true));
    }

    [Theory]
    [InlineData("election-timeout: soon", "election-timeout 'soon': it must be a whole number")]
    [InlineData("name: {a: b}", "name must be a value or a list of values")]
    [InlineData("ETCD_NAME=n0", "it must have lines such as 'name: n0'")]
    [InlineData("name: a\n<<: b", "line 2: << must name a mapping")]
    [InlineData("name: &a [*a]", "line 1: there is no anchor 'a' before it")]
    [InlineData("[a]: b", "line 1: ")]
    [InlineData("snapshot-count: 1.5", "snapshot-count '1.5': it must be a whole number")]
    [InlineData("name: 'a", "line 1: ")]
    [InlineData("name: [[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]", "line 1: it is nested more than 16 levels deep")]
    [InlineData("peer-transport-security: true", "peer-transport-security must have settings below it")]
    [InlineData(null, "Could not find file")]
    public void A_configuration_file_that_is_not_valid_is_refused_with_the_reason(string? content, string reason)
    {
        using TempFolder folder = new();
        if (content is not null) File.WriteAllText(folder["f"], content);

        Should.Throw<CommandFailedException>(() => Read("--config-file", folder["f"])).Message
            .ShouldStartWith($"--config-file '{folder["f"]}': {reason}");
    }

    private static ServeSettings Read(params string[] typed) => ReadWith("", typed);

    private static ServeSettings ReadWith(string variables, params string[] typed)
    {
        var options = new ServeOptions();
        var command = new RootCommand();
        options.AddTo(command);
        return options.Read(
            command.Parse(typed),
            variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('=', 2))
                .ToDictionary(each => each[0], each => each[1]));
    }
}
