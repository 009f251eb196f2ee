using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Local;

namespace Tenure.Cli.Backends;

/// <summary>Elections in a directory of this machine, without a server.</summary>
internal sealed class LocalService()
    : ElectionService<LocalOptions>(BackendName, LeaderElection.CreateLocal, Folder, OnlyHere)
{
    public const string BackendName = "local";

    private static readonly Option<string?> Folder = new("--directory")
    {
        Description = $"The directory for {BackendName} elections; by default tenure in the user's state folder.",
        HelpName = "PATH",
        CustomParser = result =>
        {
            string path = CommonOptions.NotEmpty(result, "--directory");
            if (File.Exists(path)) result.AddError($"--directory '{path}': it must be a directory, but it is a file");
            return path;
        },
    };

    private static readonly Option<bool> OnlyHere = CommonOptions.OnlyThisMachine();

    public override string Place(ParseResult parsed)
    {
        string directory = Path.GetFullPath(Read(parsed, null).Directory);
        return Directory.Exists(directory) ? $"in {directory}" : $"in {directory}, which does not exist";
    }

    /// <summary>
    /// The lock file is beside the election's claims. So all candidates there find it, whatever their user or
    /// container.
    /// </summary>
    public override string MachineLock(ParseResult parsed, string election) =>
        Path.Combine(Path.GetFullPath(Read(parsed, null).Directory), LocalNames.Folder(election), "command.lock");

    protected override LocalOptions Read(ParseResult parsed, LeaderElectionOptions? options)
    {
        var local = new LocalOptions { OnlyThisMachine = parsed.GetValue(OnlyHere) };
        if (parsed.GetValue(Folder) is { } named) local.Directory = named;
        return local;
    }

    protected override IEnumerable<string> Address(LocalOptions service) => [service.Directory];
}
