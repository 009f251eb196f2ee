using Microsoft.EntityFrameworkCore;
using Tenure;
using Tenure.EntityFrameworkCore;
using Tenure.Startup;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds an application whose database is that of a <see cref="DbContext"/>.</summary>
public static class EntityFrameworkTenureExtensions
{
    /// <summary>
    /// Adds the elections, the fences, their tables and the diagnostics of an application, in the database of a context. All
    /// contexts of that database are fenced. Each module can call this with the same name and its own context, in any order.
    /// </summary>
    /// <typeparam name="TContext">A context of <c>AddDbContext</c> or its relatives, which may follow this call.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Identifies the application in its database. All replicas need the same name.</param>
    /// <exception cref="ArgumentException">The name is not valid, or is that of another election.</exception>
    public static TenureBuilder AddTenure<TContext>(this IServiceCollection services, string name)
        where TContext : DbContext
    {
        TenureBuilder builder = services.AddTenure(name);
        if (builder.Application.Database is not NamedContexts contexts) builder.Application.Database = contexts = new(builder.Application);
        contexts.Add<TContext>();
        builder.Application.Require(() => builder.Application.HasDatabase
            ? null
            : $"it names {typeof(TContext).DisplayName()} and calls WithoutDatabase: remove one. For only another backend, call "
                + "ConfigureElections.");
        return builder;
    }

    /// <summary>
    /// Applies the migrations of each context that <c>AddTenure</c> has named, on one replica, while the others wait. It creates a
    /// missing database, and the tables of a context without any migration. It precedes the application's other steps, and each
    /// module may call it. The step's name is <c>migrate</c>.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Sets how long this replica waits for its turn.</param>
    /// <exception cref="InvalidOperationException">An earlier call has other options.</exception>
    public static TenureBuilder MigrateAtStartup(this TenureBuilder builder, Action<StartupStepOptions>? configure = null) =>
        builder.MigrateAtStartup("migrate", configure);

    /// <summary>Migrates in a step with another name, so that replicas with a former <c>RunAtStartup</c> take turns with it.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="name">Identifies the step in all deployments: up to 64 ASCII letters, digits, <c>-</c> and <c>_</c>.</param>
    /// <param name="configure">Sets how long this replica waits for its turn.</param>
    /// <exception cref="InvalidOperationException">An earlier call has another name, or other options.</exception>
    public static TenureBuilder MigrateAtStartup(this TenureBuilder builder, string name, Action<StartupStepOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        StartupStepOptions options = new();
        configure?.Invoke(options);
        builder.Application.Require(() => builder.Application.ProblemOfDatabase(nameof(MigrateAtStartup), nameof(builder.RunAtStartup)));
        MigrationStep step = new(builder.Application, name, options);
        IServiceCollection services = builder.Application.Services;
        ServiceDescriptor? first = services.FirstOrDefault(service => StepOf(service)?.Owner == step.Owner);
        if (StepOf(first) is MigrationStep earlier)
        {
            return (earlier.Name, earlier.Version, earlier.WaitTimeout) == (step.Name, step.Version, step.WaitTimeout)
                ? builder
                : throw new InvalidOperationException(
                    $"{builder.Application} has calls of MigrateAtStartup with different options: keep one, which serves all modules.");
        }

        builder.Application.Add(step);
        if (first is null) return builder;
        // The steps of earlier modules need their tables.
        ServiceDescriptor added = services.Last(service => StepOf(service) == step);
        services.Remove(added);
        services.Insert(services.IndexOf(first), added);
        return builder;

        static StartupStep? StepOf(ServiceDescriptor? service) => service?.ImplementationInstance as StartupStep;
    }
}
