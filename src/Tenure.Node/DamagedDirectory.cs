using Tenure.Node.Disk;

namespace Tenure.Node;

/// <summary>
/// The error for a data directory that has lost durable data, with the safe ways out. An older copy of the directory is
/// none of them: the member would have forgotten its votes, and a single member would repeat fencing tokens.
/// </summary>
internal static class DamagedDirectory
{
    public const string Replace =
        "replace the member: run 'tenure member remove' and 'tenure member add', and start it with an empty data directory";

    public const string Advice =
        $"If the other members have a majority, {Replace}. If not, start it once with --force-new-cluster, which keeps what is "
        + "left, or run 'tenure restore' with a backup";

    /// <param name="problem">What is damaged or missing, as a sentence without its period.</param>
    public static NodeStartException Error(string problem) => new(Message(problem));

    /// <summary>
    /// The error for a file that cannot be used from this byte on. A file of another version is not damaged.
    /// </summary>
    public static NodeStartException Error(string file, long offset, string problem) => FileHeader.IsOtherVersion(problem)
        ? new NodeStartException(problem)
        : new NodeStartException(Message(problem)) { Damage = new FileDamage(file, offset, problem) };

    private static string Message(string problem) => $"{problem}. This data was durable once, so the member does not start. {Advice}";
}
