using System.Data;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

public enum Engine { Postgres, PgBouncer, MariaDb, Sqlite }

internal enum WorkKind { Leader, HostedService, Job, Group }

internal enum Registration { AddDbContext, Pool, Factory, PooledFactory, DataSource }

/// <summary>How a context finds its tenant. Without a required tenant, it cannot be created.</summary>
internal enum Tenancy { None, SetConnectionString, ScopedTenant, RequiredTenant }

/// <summary>Each place has its own tables and its own fence.</summary>
internal enum Place { Main, TenantDatabase, TenantSchema }

/// <summary>The choices that an application makes at startup.</summary>
internal sealed record Setup(Engine Engine, WorkKind Work, Registration Registration, Tenancy Tenancy)
{
    public required bool IsGuarded { get; init; }

    public required bool HasSqlFence { get; init; }

    public required bool HasRetryStrategy { get; init; }

    /// <summary>Whether requests write through an <see cref="AuditLog"/>, which the work is first to resolve.</summary>
    public required bool HasAuditLog { get; init; }

    public required IsolationLevel Isolation { get; init; }

    public bool HasScopedTenant => Tenancy is Tenancy.ScopedTenant or Tenancy.RequiredTenant;
}
