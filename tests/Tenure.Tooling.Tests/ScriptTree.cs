namespace Tenure.Tooling.Tests;

/// <summary>
/// A copy of the repository's scripts, on a stand-in for a machine. Its PATH has only commands that both Linux and
/// macOS have, and they reject GNU's options. The SDK and the installers only record their arguments.
/// </summary>
internal sealed class ScriptTree : IDisposable
{
    private const string Portable =
        "awk cat cksum cut dirname grep gzip head id mkdir mkfifo mv rm sh sleep sort tar touch tr";

    /// <summary>Commands whose GNU versions have more options, and a shell pattern for the usual ones.</summary>
    private static readonly Dictionary<string, string> GnuOnly = new()
    {
        ["date"] = "-d|*%N*",
        ["env"] = "--?*",
        ["find"] = "-printf|-newer?*|-quit|-regextype",
        ["readlink"] = "-[efm]",
        ["sed"] = @"-[irz]|*'\b'*|*'\+'*|*'\|'*",
        ["xargs"] = "-[dr]|--?*",
    };

    /// <summary>
    /// A build fails if the file `broken` exists, and waits for the file `go` if `hold` does. The tests fail if `failing` does.
    /// </summary>
    private const string Sdk = """
        case $1 in
            --list-sdks) echo 11.0.100 && exit ;;
            */Tenure.TestRunner.dll)
                read -r native || exit 130
                echo "$TENURE_WITHHELD" >"$TREE/artifacts/withheld"
                shift 2 && echo "runs $* with ${native:-the assembly}"
                [ ! -e "$TREE/failing" ]
                exit
                ;;
        esac
        echo "dotnet $*${RepositoryUrl:+ for $RepositoryUrl}" >>"$TREE/calls"
        [ ! -e "$TREE/broken" ] || { echo "error CS1002" && exit 1; }
        while [ -e "$TREE/hold" ] && [ ! -e "$TREE/go" ]; do sleep 0.05; done
        produce() { mkdir -p "$TREE/artifacts/${1%/*}" && touch "$TREE/artifacts/$1"; }
        case $1 in
            publish) produce command/publish/Tenure.Cli/release/tenure.dll ;;
            pack)
                produce packages/Tenure.0.1.0.nupkg
                [ "$3" != --runtime ] || produce "native/$4/publish/Tenure.Cli/release_$4/tenure"
                ;;
        esac
        """;

    private readonly TempFolder _folder = new();

    /// <param name="system">What <c>uname -s</c> prints.</param>
    /// <param name="machine">What <c>uname -m</c> prints.</param>
    public ScriptTree(string system = "Darwin", string machine = "arm64")
    {
        Root = _folder["a clone"];
        foreach (string folder in "bin docs/guide samples src templates tools".Split(' '))
            Directory.CreateDirectory(this[folder]);
        foreach (string file in "test pack release tenure tools/build.sh".Split(' '))
            File.Copy(Path.Combine(SourceTree.Root, file), this[file]);
        foreach (string file in ".editorconfig Directory.Build.props global.json LICENSE Tenure.slnx calls".Split(' '))
            Write(file, "");

        foreach (string command in Portable.Split(' ')) File.CreateSymbolicLink(this[$"bin/{command}"], Real(command));
        foreach ((string command, string pattern) in GnuOnly) Script($"bin/{command}", Restricted(command, pattern));
        Script("bin/uname", $"[ \"$1\" = -m ] && echo {machine} || echo {system}");
        Script("bin/shasum", $"[ \"$1 $2\" = '-a 256' ] && shift 2 && exec {Real("sha256sum")} \"$@\"");
        Script("bin/dotnet", Sdk);
        Recorder("tools/servers/install-packages.sh");
        Recorder("tools/release/build-previous.sh");
    }

    /// <summary>The clone's folder, whose name contains a space.</summary>
    public string Root { get; }

    /// <summary>The recorded calls of the stand-ins, in their order.</summary>
    public string[] Calls => File.ReadAllLines(this["calls"]);

    public string this[string name] => Path.Combine(Root, name);

    private Dictionary<string, string> Variables => new()
    {
        ["PATH"] = this["bin"],
        ["TREE"] = Root,
        ["CI"] = "",
        ["TENURE_RELEASE"] = "",
        ["TENURE_TESTED_VERSION"] = "",
        ["NUGET_API_KEY"] = "",
    };

    public void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[name])!);
        File.WriteAllText(this[name], text);
    }

    /// <summary>Adds a program that only records that it was called.</summary>
    public void Recorder(string name) => Script(name, "echo \"${0##*/}\" \"$@\" >>\"$TREE/calls\"");

    /// <summary>Installs git, commits the files, and then runs a script with further commands of git.</summary>
    public async Task CommitAsync(string script = "")
    {
        if (!File.Exists(this["bin/git"])) File.CreateSymbolicLink(this["bin/git"], Installed.Program("git", "git"));
        Write(".gitignore", "artifacts\nbin\ncalls\nbroken\n");
        string commit = "git init && git add . && git -c user.name=a -c user.email=a@example.org -c commit.gpgSign=false commit -m a";
        (await Command.RunAsync("sh", ["-ec", $"{commit}\n{script}"], workingDirectory: Root)).ShouldSucceed(script);
    }

    // `env` sets the PATH, because ChildProcess itself needs the real one.
    public ChildProcess Start(string script, params string[] arguments) =>
        ChildProcess.Start("env", CommandLine(script, arguments));

    public Task<CommandOutput> RunAsync(string script, params string[] arguments) =>
        Command.RunAsync("env", CommandLine(script, arguments));

    public void Dispose() => _folder.Dispose();

    private static string Real(string command) => Installed.Program(command, "coreutils");

    private static string Restricted(string command, string pattern) => $$"""
        for argument in "$@"; do
            case $argument in {{pattern}}) echo "{{command}}: illegal option $argument" >&2 && exit 1 ;; esac
        done
        exec {{Real(command)}} "$@"
        """;

    private string[] CommandLine(string script, string[] arguments) =>
        [.. Variables.Select(variable => $"{variable.Key}={variable.Value}"), this[script], .. arguments];

    private void Script(string name, string body)
    {
        Write(name, $"#!/bin/sh\n{body}\n");
        File.SetUnixFileMode(this[name], UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
