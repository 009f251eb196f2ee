namespace Tenure.EndToEnd.Tests.Clients;

/// <summary>
/// A program that uses one of etcd's clients: the official one for Go, python-etcd3, or etcd3 for Node.js. The ending of
/// its name says which. Where the client is missing, the test is skipped.
/// </summary>
internal sealed class ClientProgram : IDisposable
{
    private const string Script = "get-etcd-clients.sh";

    // The first program of all waits until the client itself is compiled.
    private static readonly TimeSpan Compilation = TimeSpan.FromMinutes(4);

    private readonly TempFolder _folder = new();
    private readonly List<string> _command = [];

    private ClientProgram()
    {
    }

    /// <summary>Makes a program of this source ready to run.</summary>
    public static async Task<ClientProgram> PrepareAsync(string name, string source)
    {
        var program = new ClientProgram();
        try
        {
            string file = program._folder[name];
            await File.WriteAllTextAsync(file, source);
            program._command.AddRange(Path.GetExtension(name) switch
            {
                ".go" => [await CompileAsync(file)],
                ".py" => [Python(), file],
                ".js" => [Installed.Unpacked("etcd-node", Script), file],
                _ => throw new ArgumentException($"No client is known for {name}.", nameof(name)),
            });
            return program;
        }
        catch
        {
            program.Dispose();
            throw;
        }
    }

    /// <summary>Starts it.</summary>
    public ChildProcess Start(params string[] arguments) => ChildProcess.Start(_command[0], [.. _command.Skip(1), .. arguments]);

    public void Dispose() => _folder.Dispose();

    private static async Task<string> CompileAsync(string source)
    {
        string program = Path.ChangeExtension(source, null);
        CommandOutput compiler = await Command.RunAsync(Installed.Unpacked("etcd-go", Script), [source, program], within: Compilation);
        compiler.ShouldSucceed();
        return program;
    }

    // Debian's own Python: another one in PATH does not see Debian's packages.
    private static string Python()
    {
        Installed.Require(
            Directory.Exists("/usr/lib/python3/dist-packages/etcd3"),
            "Python's client of etcd is not installed; the Debian package python3-etcd3 has it.");
        return "/usr/bin/python3";
    }
}
