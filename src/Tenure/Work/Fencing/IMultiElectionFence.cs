namespace Tenure;

/// <summary>A fence that also keeps a token for each election whose <see cref="TokenOrigin"/> names the fence's scope.</summary>
internal interface IMultiElectionFence : IFence
{
    /// <summary>Whether many raises at once currently need no more of the resource than one.</summary>
    bool BatchesRaises => false;

    /// <summary>The limit that the application has set for its connections to the resource, if that is known.</summary>
    int? PoolSize => null;

    /// <summary>Returns the highest token of each election in the fence's resource. Any of them may have such an origin.</summary>
    Task<List<FencingToken>> ListTokensAsync(CancellationToken cancellationToken);

    /// <summary>The same as a mere hint, which also comes while the application uses all connections.</summary>
    Task<List<FencingToken>> PeekTokensAsync(CancellationToken cancellationToken) => ListTokensAsync(cancellationToken);
}
