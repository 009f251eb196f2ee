using System.Text;
using Tenure.Records;

namespace Tenure.Startup;

/// <param name="Environment">That of the first deployed host; empty if there was none.</param>
/// <param name="Owners">The owner of each job's, work's and group's name.</param>
internal sealed record Applications(string Environment, Dictionary<string, NameOwner> Owners);

/// <param name="Former">The application that the name is moving from, or empty. It may still start, or it could not be rolled back.</param>
internal sealed record NameOwner(string Application, string Former = "");

/// <summary>
/// Who uses a backend: a line with the format, one with the environment, and one for each name. All applications share this record, so
/// one conditional write takes all names or none.
/// </summary>
internal sealed class ApplicationsRecord(LeaderElection candidate) : Document<Applications>(candidate.OpenRecord("applications"))
{
    public const string Election = "tenure";

    private const string Header = "tenure-applications 1";

    protected override Applications Missing => new("", []);

    protected override Applications Parse(ReadOnlySpan<byte> content)
    {
        string[][] lines = [.. Encoding.UTF8.GetString(content).Split('\n').Select(line => line.Split('\t'))];
        return lines is [[Header], [var environment], .. var names] && names.All(name => name.Length == 3)
            ? new(environment, names.DistinctBy(name => name[0]).ToDictionary(name => name[0], name => new NameOwner(name[1], name[2])))
            : throw new LeaderElectionException($"{Name} is damaged, or from a later version of Tenure", isTransient: false);
    }

    protected override byte[] Serialize(Applications state)
    {
        IEnumerable<string> names = state.Owners.Select(name => $"{name.Key}\t{name.Value.Application}\t{name.Value.Former}");
        return Encoding.UTF8.GetBytes(string.Join('\n', [Header, state.Environment, .. names]));
    }
}
