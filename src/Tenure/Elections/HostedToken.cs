namespace Tenure;

/// <summary>What a host knows about a token whose work it runs. A fence may keep the token for much longer than that.</summary>
internal sealed class HostedToken(Leadership leadership)
{
    private readonly WeakReference<Leadership> _leadership = new(leadership);

    /// <summary>Null if nothing else refers to it any more.</summary>
    public Leadership? Leadership => _leadership.TryGetTarget(out Leadership? alive) ? alive : null;

    /// <summary>The services of the token's works, and the seed that it was won for.</summary>
    public Features Features { get; } = new();
}
