namespace Tenure;

/// <summary>
/// The scope of a work or a source, which is a service of its own provider. It also disposes of what the container does not know,
/// such as the work's object.
/// </summary>
internal interface IOwningScope : IServiceProvider
{
    /// <summary>The provider that the application's code gets.</summary>
    IServiceProvider ServiceProvider { get; }

    /// <summary>Disposes of the object while the scope's services still work, and before those that it got earlier.</summary>
    void Own(object disposable);
}
