using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// A family of services that writes with the token of the current leadership, such as a <c>DbContext</c> with its factory and
/// its options. The package that fences them registers this with the election.
/// </summary>
internal interface IServiceBinding
{
    /// <summary>What messages call these services.</summary>
    string Name { get; }

    bool Covers(Type type);

    /// <summary>Whether <see cref="Bind"/> can replace a service that was requested as this type.</summary>
    bool CanBind(Type type);

    /// <summary>Returns a service like this one that keeps the leadership on every thread, or else the same one.</summary>
    object Bind(Type type, object service, Leadership leadership, ILogger logger);
}
