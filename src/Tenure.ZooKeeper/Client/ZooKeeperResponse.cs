namespace Tenure.ZooKeeper.Client;

/// <summary>The response to a request.</summary>
/// <param name="Code">The result code.</param>
/// <param name="Body">The data after the header; empty after an error.</param>
/// <param name="Changed">For a request with a watch: completes when the response may have changed. It also completes when
/// the connection is lost, because nobody would report a change then. The caller should read again, which sets a new
/// watch if the session still exists.</param>
internal readonly record struct ZooKeeperResponse(ZooKeeperCode Code, JuteReader Body, Task Changed)
{
    public bool IsOk => Code == ZooKeeperCode.Ok;
}
