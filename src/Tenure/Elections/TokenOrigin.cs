namespace Tenure;

/// <summary>
/// Says for which registration a token was won, if that is not the election of the token's scope. Such tokens take turns on
/// the registration's connections, so a fence leaves no mark of them on a session. Each run usually has a leadership of its own,
/// and so raises the fences again.
/// </summary>
/// <param name="Registration">The name in the host whose fences and services apply.</param>
internal sealed record TokenOrigin(string Registration)
{
    /// <inheritdoc cref="ElectionContext.IsInBurst"/>
    public bool IsInBurst { get; init; }
}
