using System.Data.Common;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// The database of an Entity Framework Core context. Its connections are copies of the context's own, so they have its
/// driver, its TLS settings and its provider of passwords.
/// </summary>
/// <remarks>
/// It calls one public method of EF Core by reflection. So no backend's package needs EF Core, and EF Core's package needs
/// no driver.
/// </remarks>
internal sealed class ContextDataSource : DbDataSource
{
    private const string OptionsType = "Microsoft.EntityFrameworkCore.DbContextOptions`1";

    /// <summary>The keys of Npgsql, MySqlConnector, MySql.Data and SqlClient, without their spaces.</summary>
    private static readonly HashSet<string> Credentials = new(StringComparer.OrdinalIgnoreCase)
    {
        "Username", "UserId", "User", "Uid", "Password", "Pwd", "Passfile",
        "SslCertificate", "SslCert", "SslKey", "SslPassword", "CertificateFile", "CertificatePassword",
    };

    private readonly IServiceProvider _services;
    private readonly Type _context;

    /// <summary>It is never opened, and only serves as the original of copies.</summary>
    private volatile DbConnection _original;

    /// <exception cref="UnknownClientException">The type is no context of this host, or has no database.</exception>
    public ContextDataSource(IServiceProvider services, Type context)
    {
        _services = services;
        _context = context;
        try
        {
            _original = ReadConnection(services, context);
        }
        catch (Exception exception)
        {
            throw new UnknownClientException($"the database of {context.DisplayName()} cannot be found: {Describe(exception)}");
        }

        ConnectionString = _original.ConnectionString;
    }

    public override string ConnectionString { get; }

    /// <summary>The contexts that <c>AddDbContext</c> and its relatives have registered.</summary>
    public static Type[] TypesIn(IServiceCollection services) =>
    [
        .. services.Select(service => service.ServiceType)
            .Where(type => type.IsConstructedGenericType && type.GetGenericTypeDefinition().FullName == OptionsType)
            .Select(type => type.GenericTypeArguments[0])
            .Distinct(),
    ];

    /// <summary>
    /// Creates a connection like the context's. The credentials follow the context. All else stays: a leader that moved to another
    /// database would lead beside the leader of the first.
    /// </summary>
    protected override DbConnection CreateDbConnection()
    {
        try
        {
            DbConnection latest = ReadConnection(_services, _context);
            // Without a name of its own, a database of PostgreSQL has the user's.
            bool hasSameName = latest.Database == _original.Database;
            if (hasSameName && WithoutCredentials(latest.ConnectionString).EquivalentTo(WithoutCredentials(ConnectionString)))
                _original = latest;
        }
        catch (Exception)
        {
            // The host is being disposed of, or its configuration is half written. The credentials that we have may still work.
        }

        return Copy(_original);
    }

    private static string Describe(Exception failure) => failure switch
    {
        // A driver quotes the text that it cannot read, with its password.
        ArgumentException and not ArgumentNullException or FormatException or KeyNotFoundException or InvalidCastException =>
            $"its connection string or its options are not valid ({failure.GetType().DisplayName()})",
        // The context has requested the election again, or its options, which are evaluated lazily.
        InvalidOperationException when failure.Message.StartsWith("ValueFactory", StringComparison.Ordinal)
            || failure.Message.Contains($"for the service of type '{typeof(ILeaderElection)}'", StringComparison.Ordinal) =>
            "it depends on the election itself; pass a connection's name or a data source instead",
        // NuGet only warns about a provider for an earlier EF Core, if at all.
        MissingMethodException or TypeLoadException when failure.Source is "Pomelo.EntityFrameworkCore.MySql" =>
            "its version of Pomelo does not support this EF Core; use Microting.EntityFrameworkCore.MySql, which is a fork of it",
        MissingMethodException or TypeLoadException
            when failure.Source?.Contains("EntityFrameworkCore", StringComparison.Ordinal) == true =>
            $"{failure.Source} does not support this EF Core; give all of EF Core's packages the major version of your provider",
        _ => failure.Message.TrimEnd('.'),
    };

    public static DbConnectionStringBuilder WithoutCredentials(string text)
    {
        DbConnectionStringBuilder settings = new() { ConnectionString = text };
        foreach (string key in settings.Keys.Cast<string>().ToArray())
        {
            if (Credentials.Contains(key.Replace(" ", "", StringComparison.Ordinal))) settings.Remove(key);
        }

        return settings;
    }

    /// <summary>A clone keeps the password that an opened connection no longer shows. SQLite's connections have no clones.</summary>
    public static DbConnection Copy(DbConnection original)
    {
        if (original is ICloneable cloneable) return (DbConnection)cloneable.Clone();
        DbConnection copy = DbProviderFactories.GetFactory(original)?.CreateConnection()
            ?? throw new NotSupportedException($"a {original.GetType().DisplayName()} cannot be copied");
        copy.ConnectionString = original.ConnectionString;
        return copy;
    }

    private static DbConnection ConnectionOf(object context)
    {
        Type? contexts = Type.GetType("Microsoft.EntityFrameworkCore.DbContext, Microsoft.EntityFrameworkCore");
        if (contexts is null || !contexts.IsInstanceOfType(context)) throw new NotSupportedException("it is not a DbContext");
        MethodInfo getConnection = Type
            .GetType("Microsoft.EntityFrameworkCore.RelationalDatabaseFacadeExtensions, Microsoft.EntityFrameworkCore.Relational")
            ?.GetMethod("GetDbConnection") ?? throw new NotSupportedException("its database is not relational");
        object? database = contexts.GetProperty("Database")!.GetValue(context);
        return (DbConnection)getConnection.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, [database], culture: null)!;
    }

    public static DbConnection ReadConnection(IServiceProvider services, Type context)
    {
        // A work may cause a new connection, but this context is not that work's.
        using IDisposable outside = RunFlow.Leave();
        AsyncServiceScope scope = services.CreateAsyncScope();
        try
        {
            DbConnection connection = ConnectionOf(scope.ServiceProvider.GetService(context)
                ?? throw new NotSupportedException($"it is not registered; call AddDbContext<{context.DisplayName()}>"));
            return string.IsNullOrEmpty(connection.ConnectionString)
                ? throw new NotSupportedException("it has no connection string")
                : Copy(connection);
        }
        finally
        {
            // The context may depend on a service that has only DisposeAsync.
            scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
