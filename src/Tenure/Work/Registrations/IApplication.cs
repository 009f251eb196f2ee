namespace Tenure;

/// <summary>What <c>AddTenure</c> gives each of its elections. Its modules call in any order, so ask only in a built container.</summary>
internal interface IApplication
{
    /// <summary>Also that of the registration with its jobs and steps.</summary>
    string Name { get; }

    bool HasDatabase { get; }

    /// <summary>Checks the application, and returns the fence in its database; null if it has none.</summary>
    IFence? CreateFence(IServiceProvider host, string election);

    /// <summary>Adds the container's connections to the services that an ORM fences, if there is one.</summary>
    IServiceBinding? Extend(IServiceBinding? contexts);
}
