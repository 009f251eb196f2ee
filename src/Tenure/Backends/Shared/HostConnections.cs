namespace Tenure;

/// <summary>The connections of a host to one kind of service. Elections with equal options share them.</summary>
internal sealed class HostConnections<T> : IDisposable
    where T : class, IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, T> _shared = [];

    /// <param name="identity">Equal for all options that can share their connections.</param>
    public T Of(string identity, Func<T> connect)
    {
        lock (_gate)
        {
            if (!_shared.TryGetValue(identity, out T? connections)) _shared.Add(identity, connections = connect());
            return connections;
        }
    }

    public void Dispose()
    {
        foreach (T connections in _shared.Values) connections.Dispose();
    }
}
