namespace Tenure.Cli.Doctor;

/// <summary>
/// Writes the commands in advice, between backticks. Each names its endpoints, because the default may be another
/// cluster. Words in capitals are for the operator to fill in.
/// </summary>
internal static class AdviceCommands
{
    /// <summary>A command of <c>tenure member</c>, which etcd serves too.</summary>
    public static string Member(this ClusterSnapshot seen, string arguments) =>
        $"`tenure member {arguments} --endpoints {Quote(seen.Endpoint())}`";

    public static string Etcdctl(this ClusterSnapshot seen, string arguments) =>
        $"`etcdctl --endpoints {Quote(seen.Endpoint())} {arguments}`";

    /// <summary>Drops all history. Only a physical compaction has freed the space when it returns.</summary>
    public static string Compact(this ClusterSnapshot seen) =>
        seen.Etcdctl($"--command-timeout 5m compact --physical {seen.Responding.Max(member => member.Status!.Header.Revision)}");

    /// <summary>etcdctl takes one endpoint after the other. A member pauses meanwhile, so the leader comes last.</summary>
    public static string Defragment(IEnumerable<MemberSnapshot> members) =>
        "`etcdctl --endpoints "
        + $"{Quote(string.Join(',', members.OrderBy(member => member.View.IsLeader).Select(member => member.View.Response.Url)))} "
        + "--command-timeout 5m defrag`";

    /// <summary>One word for a POSIX shell. Names, keys and URLs come from others, and must not become commands.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || "/:.,=_-".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Endpoint(this ClusterSnapshot seen) =>
        (seen.Leader ?? seen.Responding.OrderByDescending(member => member.View.IsVoter).First()).View.Response.Url;
}
