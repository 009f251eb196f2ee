using System.Text.RegularExpressions;

namespace Tenure.ZooKeeper;

/// <summary>
/// The paths of an election. Each election has one container znode. Each candidate has one ephemeral sequential znode
/// in it, whose data is the candidate's name.
/// </summary>
internal sealed partial class ElectionPaths(string chroot, string election)
{
    /// <summary>The election's znode. Its name is always a single element of the path.</summary>
    public string Election { get; } = $"{chroot}/tenure/elections/{Element(election)}";

    /// <summary>
    /// The name of a candidate's znode, to which ZooKeeper adds a number. The mark belongs to one campaign, so the
    /// campaign can recognise its znode even if the response to the creation was lost.
    /// </summary>
    public string CandidatePrefix(Guid mark) => Candidate($"{mark:n}-n_");

    public string Candidate(string name) => $"{Election}/{name}";

    public string Record(string key) => $"{chroot}/tenure/records/{Element(election)}/{Element(key)}";

    /// <summary>The parent znode, or an empty text for the root.</summary>
    public static string Parent(string path) => path[..path.LastIndexOf('/')];

    /// <summary>
    /// Whether a child of the election has the name of a candidate. The number may be negative, because it wraps
    /// around.
    /// </summary>
    public static bool IsCandidate(string name) => CandidateName().IsMatch(name);

    public static bool IsMarked(string name, Guid mark) => name.StartsWith($"{mark:n}-n_", StringComparison.Ordinal);

    /// <summary>
    /// Encodes a name as one path element. Percent-encoding does not change dots, but ZooKeeper does not allow the
    /// elements "." and "..".
    /// </summary>
    private static string Element(string name) =>
        name is "." or ".." ? name.Replace(".", "%2E", StringComparison.Ordinal) : Uri.EscapeDataString(name);

    [GeneratedRegex(@"^[0-9a-f]{32}-n_-?\d{9,10}$")]
    private static partial Regex CandidateName();
}
