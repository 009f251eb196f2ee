using Tenure.Testing;

namespace Tenure.Cli.Tests.Run;

/// <summary>What <c>tenure run</c> says of a place that nobody named, or that a script has lost.</summary>
[Trait("Category", "All")]
public sealed class PlaceTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_user_who_names_no_place_is_warned_once_that_other_machines_take_no_part()
    {
        CommandOutput run = await RunAsync("ETCDCTL_API", "3", "run", "nightly", "--", "echo", "leads");

        run.Text.ShouldBe("leads", run.ErrorText);
        run.ErrorLines.ShouldHaveSingleItem().ShouldMatch(
            @"^tenure: 'nightly' works only among the processes of this (machine|container), so each (machine has its own leader|replica will lead); "
            + @"choose a backend that all share with --backend or --endpoints, or confirm this one with --backend local$");
    }

    [Theory]
    [InlineData("TENURE_POSTGRES", "postgres")]
    [InlineData("PGHOST", "postgres")]
    [InlineData("TENURE_MYSQL", "mysql")]
    [InlineData("TENURE_SQLITE", "sqlite")]
    [InlineData("TENURE_REDIS", "redis")]
    [InlineData("TENURE_ZOOKEEPER_AUTH", "zookeeper")]
    [InlineData("ETCDCTL_USER", "etcd")]
    [InlineData("CONSUL_HTTP_ADDR", "consul")]
    [InlineData("KUBECONFIG", "kubernetes")]
    [InlineData("AZURE_STORAGE_CONNECTION_STRING", "azure-blobs")]
    [InlineData("AWS_ENDPOINT_URL", "s3")]
    public async Task A_command_does_not_run_on_each_machine_if_only_a_variable_names_the_backend(string variable, string backend)
    {
        CommandOutput run = await RunAsync(variable, "secret", "run", "nightly", "--", "echo", "leads");

        (run.ExitCode, run.Text).ShouldBe((2, ""));
        run.ErrorLines.ShouldHaveSingleItem().ShouldStartWith($"tenure: {variable} is set, but --backend is not: "
            + $"add --backend {backend} to use it, or --backend local if it is meant for another program");
    }

    [Theory]
    [InlineData("leader nightly")]
    [InlineData("resign nightly")]
    [InlineData("schedule")]
    [InlineData("schedule nightly --run-now")]
    [InlineData("partitions nightly")]
    [InlineData("lift nightly --above 5")]
    [InlineData("repair nightly --no-fence")]
    [InlineData("leader nightly --table elections")]
    public async Task No_other_command_passes_over_such_a_variable(string line)
    {
        CommandOutput run = await RunAsync("TENURE_SQLITE", "Data Source=elections.db", line.Split(' '));

        run.ExitCode.ShouldBe(2);
        run.ErrorText.ShouldStartWith("tenure: TENURE_SQLITE is set, but --backend is not: add --backend sqlite");
    }

    [Theory]
    [InlineData("--backend", "local")]
    [InlineData("--directory", "elections")]
    public async Task Who_means_this_machine_says_so(string option, string value)
    {
        CommandOutput run = await RunAsync("TENURE_POSTGRES", "Host=db", "run", "nightly", option, value, "--", "echo", "leads");

        run.Text.ShouldBe("leads");
        run.ErrorText.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("run", "nightly", "--", "echo", "leads")]
    [InlineData("leader", "nightly")]
    [InlineData("status")]
    public async Task An_endpoints_variable_that_is_empty_is_refused(params string[] words)
    {
        CommandOutput run = await RunAsync("ETCDCTL_ENDPOINTS", "", words);

        run.ExitCode.ShouldBe(2);
        run.Lines.ShouldBeEmpty();
        run.ErrorLines.ShouldHaveSingleItem()
            .ShouldStartWith("tenure: ETCDCTL_ENDPOINTS is set but empty; set it to the servers' addresses, or unset it");
    }

    [Theory]
    [InlineData("ETCDCTL_CACERT", "etcd", "--endpoints", "https://127.0.0.1:1")]
    [InlineData("CONSUL_CACERT", "consul", "--endpoints", "https://127.0.0.1:1")]
    [InlineData("TENURE_ZOOKEEPER_CACERT", "zookeeper", "--endpoints", "127.0.0.1:1")]
    public async Task A_file_that_cannot_be_used_is_refused_by_the_variable_that_names_it(
        string variable, string backend, params string[] place)
    {
        CommandOutput run = await RunAsync(variable, "/no/such.pem", ["leader", "nightly", "--backend", backend, .. place]);

        run.ExitCode.ShouldBe(2);
        run.ErrorLines.ShouldHaveSingleItem()
            .ShouldMatch($"^tenure: --backend {backend}: {variable}[^:]*: '/no/such.pem' must hold certificates in PEM");
    }

    private Task<CommandOutput> RunAsync(string variable, string value, params string[] words) => Command.RunAsync(
        "env",
        [
            "-C",
            _folder.FullName,
            $"XDG_STATE_HOME={_folder["state"]}",
            $"{variable}={value}",
            TenureCommand.Program,
            TenureCommand.File,
            .. words,
        ]);
}
