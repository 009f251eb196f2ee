namespace Tenure.Testing;

/// <summary>Runs programs that refuse to run as root: where the tests do, they run as nobody.</summary>
public static class Unprivileged
{
    /// <summary>Starts it, with a folder that becomes its own.</summary>
    public static async Task<ChildProcess> StartAsync(string program, IEnumerable<string> arguments, TempFolder folder)
    {
        if (!Environment.IsPrivilegedProcess) return ChildProcess.Start(program, arguments);
        await RequireAccessAsync(program);
        await Command.RunAsync("chown", ["nobody:nogroup", folder.FullName]);
        // The signal at the parent's death is said once more, because a change of user takes it back.
        return ChildProcess.Start(
            "setpriv", ["--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig", "KILL", "--", program, .. arguments]);
    }

    /// <summary>Skips the test, or fails it in CI, if other users cannot read the file, as in a clone below /root.</summary>
    public static async Task RequireAccessAsync(string file)
    {
        Installed.Require(Environment.IsPrivilegedProcess, "Only root can become another user.");
        CommandOutput read = await Command.RunAsync("setpriv", ["--reuid=nobody", "--regid=nogroup", "--clear-groups", "test", "-r", file]);
        Installed.Require(read.ExitCode == 0, $"Other users cannot read {file}. Move the clone to a folder that they may enter.");
    }
}
