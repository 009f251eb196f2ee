namespace Tenure.ZooKeeper.Client;

/// <summary>
/// Several operations in one transaction. Each has a header: its type, whether the list ends, and a code.
/// </summary>
internal static class ZooKeeperMulti
{
    /// <summary>The type of the list's end, and of each result of a transaction that failed.</summary>
    private const int NoOperation = -1;

    /// <param name="path">The znode that error messages name.</param>
    /// <param name="steps">Checks, creations and deletions, and at most one SetData at the end.</param>
    public static ZooKeeperRequest Of(string path, params ZooKeeperRequest[] steps) =>
        new(ZooKeeperOperation.Multi, path, body =>
        {
            foreach (ZooKeeperRequest step in steps) step.Body(body.Int((int)step.Operation).Bool(false).Int(-1));
            body.Int(NoOperation).Bool(true).Int(-1);
        });

    /// <summary>
    /// Returns the code of the first step that failed; the response's own header does not have it. After a success, the
    /// reader is at the stat that SetData has returned.
    /// </summary>
    public static ZooKeeperCode ReadCode(JuteReader results)
    {
        while (true)
        {
            int type = results.Int();
            bool isEnd = results.Bool();
            results.Int(); // A step that failed repeats this code in its body.
            if (isEnd || type == (int)ZooKeeperOperation.SetData) return ZooKeeperCode.Ok;
            if (type == (int)ZooKeeperOperation.Create) results.Text();
            if (type == NoOperation && results.Int() is not 0 and var code) return (ZooKeeperCode)code;
        }
    }
}
