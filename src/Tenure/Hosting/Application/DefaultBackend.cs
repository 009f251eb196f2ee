using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Tenure.InMemory;
using Tenure.Sql;

namespace Tenure.Application;

/// <summary>The backend in an application's database. A host has one for each application, whose elections share its connections.</summary>
internal static class DefaultBackend
{
    /// <summary>This package refers to no driver. The trimmer keeps the class because its name is a constant.</summary>
    private const string OfPostgres = "Tenure.Postgres.PostgresDefaultBackend, Tenure.Postgres";

    /// <exception cref="UnknownClientException">The host has no such database, or lacks its package.</exception>
    public static BackendFactory Choose(IServiceProvider host, HostedApplication application)
    {
        if (!application.HasDatabase)
        {
            throw new UnknownClientException(
                $"{application} has no backend: in WithoutDatabase, call UseRedis, UseKubernetes or another one, or UseLocal() if all "
                + "replicas share one machine.");
        }

        if (application.Database.SourceOfElections(host) is not { } source) return InMemory(host);
        using DbConnection connection = source.CreateConnection();
        SqlProvider provider = application.Options.Fence.Dialect is { } dialect
            ? SqlProviders.Of(dialect)
            : SqlProviders.Detect(connection, $"{nameof(TenureOptions)}.{nameof(TenureOptions.Fence)}");
        if (provider.HasOwnBackend)
        {
            Type type = Type.GetType(OfPostgres) ?? throw new UnknownClientException(
                $"{application} has a PostgreSQL database, so add the package Tenure.Postgres to the application.");
            IDatabaseBackend postgres = (IDatabaseBackend)Activator.CreateInstance(type)!;
            return ApplicationClients.Find(host, application.Name, _ => postgres.On(source, application.Options.CreateTables));
        }

        if (provider.ForElections(source) is not { } forElections) return InMemory(host);
        // No script of the application reaches a file of Tenure's own.
        bool createsTable = application.Options.CreateTables || forElections != source;
        SqlElectionOptions sql = new() { Dialect = provider.Dialect, CreateTable = createsTable };
        return context => sql.Connect(context, ReservedConnection.Of(forElections));
    }

    private static BackendFactory InMemory(IServiceProvider host)
    {
        InMemoryElections elections = host.GetService<InMemoryElections>() ?? new(host.GetService<TimeProvider>());
        return context => new InMemoryElectionBackend(elections.Of(context.Name), context.Options);
    }
}
