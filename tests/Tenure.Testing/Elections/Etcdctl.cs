namespace Tenure.Testing.Elections;

/// <summary>Debian's etcd client, as the other party of an election.</summary>
public sealed class Etcdctl(string endpoints)
{
    private static readonly Dictionary<string, string> Environment = new() { ["ETCDCTL_API"] = "3" };

    /// <summary>
    /// By default, a login has two seconds, and a command has five including its login. On a busy machine, the
    /// password's hash takes longer. ETCDCTL_COMMAND_TIMEOUT does not help, because most commands start their timeout
    /// before they read any variable. A flag that follows these overrides them.
    /// </summary>
    public static readonly IReadOnlyList<string> LongTimeouts = ["--dial-timeout", "25s", "--command-timeout", "30s"];

    private static string Program => Installed.Program("etcdctl", "etcd-client");

    /// <summary>Runs a command that must succeed, and returns what it printed.</summary>
    public async Task<IReadOnlyList<string>> RunAsync(params string[] arguments)
    {
        CommandOutput output = await Command.RunAsync(
            Program, ["--endpoints", endpoints, .. LongTimeouts, .. arguments], environment: Environment);
        output.ShouldSucceed();
        return output.Lines;
    }

    /// <summary>Starts a command that goes on.</summary>
    public ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start(Program, ["--endpoints", endpoints, .. arguments], Environment);
}
