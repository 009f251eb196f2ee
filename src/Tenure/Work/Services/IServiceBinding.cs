namespace Tenure;

/// <summary>
/// A family of services that writes with the token of the current leadership, such as each <c>DbContext</c> with its
/// factory and its options. The package that fences them registers this with the election's name as its key.
/// </summary>
internal interface IServiceBinding
{
    /// <summary>Whether <see cref="Bind"/> has to see the services of this type, be they fenced or not.</summary>
    bool Covers(Type type);

    /// <summary>Returns a service like this one that keeps the leadership on every thread, or else the same one.</summary>
    object Bind(ServiceNode node, object service, WorkScope scope);
}
