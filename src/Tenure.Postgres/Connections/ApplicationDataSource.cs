using System.Data.Common;
using Npgsql;

namespace Tenure.Postgres;

/// <summary>
/// The application's data source. Elections use its settings, its password and its TLS callback for connections of their
/// own. So they neither wait for the application's pool nor reduce it.
/// </summary>
internal sealed class ApplicationDataSource(DbDataSource source)
{
    /// <summary>
    /// Whether the data source may have root certificates from <c>UseRootCertificate</c>. Npgsql does not reveal them, and
    /// a connection without them would trust other servers. So connections must come from the application's pool.
    /// </summary>
    public bool MustLendConnections { get; } =
        new NpgsqlConnectionStringBuilder(source.ConnectionString)
            is { SslMode: SslMode.VerifyCA or SslMode.VerifyFull, RootCertificate: null };

    /// <summary>Takes a connection from the application's pool. Of several hosts, one that accepts writes comes first.</summary>
    /// <param name="isReplacement">Whether the caller has a connection that still works, and is better than a read-only one.</param>
    public NpgsqlConnection Borrow(bool isReplacement)
    {
        if (source is not NpgsqlMultiHostDataSource hosts) return Open(source);
        try
        {
            return Open(hosts.WithTargetSession(TargetSessionAttributes.ReadWrite));
        }
        catch (NpgsqlException exception) when (!isReplacement && exception is not PostgresException)
        {
            // An observer's role may be read-only.
            return Open(hosts.WithTargetSession(TargetSessionAttributes.Primary));
        }

        static NpgsqlConnection Open(DbDataSource pool) =>
            (NpgsqlConnection)PreferSynchronous(pool.OpenConnection, pool.OpenConnectionAsync);
    }

    /// <summary>Gives the builder the user, the TLS callback, and a provider that gets the password when a server requests it.</summary>
    public void ShareCredentialsWith(NpgsqlDataSourceBuilder builder)
    {
        using NpgsqlConnection original = (NpgsqlConnection)source.CreateConnection();
        using NpgsqlConnection clone = original.CloneWith(CloneSettings(password: "unused"));
        if (clone.SslClientAuthenticationOptionsCallback is { } callback) builder.UseSslClientAuthenticationOptionsCallback(callback);
        // A context's credentials may have changed since the start.
        NpgsqlConnectionStringBuilder latest = new(original.ConnectionString), settings = builder.ConnectionStringBuilder;
        (settings.Username, settings.Password, settings.Passfile) = (latest.Username, null, latest.Passfile);
        (settings.SslCertificate, settings.SslKey) = (latest.SslCertificate, latest.SslKey);
        settings.SslPassword = latest.SslPassword ?? settings.SslPassword;
        if (settings.Passfile is null || Password() is not null)
        {
            settings.Passfile = null; // Npgsql refuses a provider beside it.
            builder.UsePasswordProvider(_ => Password()!, (_, _) => ValueTask.FromResult(Password()!));
        }
    }

    /// <summary>
    /// Npgsql's documentation suggests callbacks whose synchronous form only throws. Their asynchronous form may need the
    /// thread pool, so it is the second choice.
    /// </summary>
    private static TConnection PreferSynchronous<TConnection>(
        Func<TConnection> synchronous, Func<CancellationToken, ValueTask<TConnection>> asynchronous)
    {
        try
        {
            return synchronous();
        }
        catch (Exception exception)
            when (exception.GetBaseException() is NotSupportedException or NotImplementedException or InvalidOperationException)
        {
            return asynchronous(CancellationToken.None).AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>
    /// The present password, also from a provider. Null lets Npgsql search the environment and the default password file.
    /// A clone is the only public way to it: until the clone is opened, its connection string contains the password.
    /// </summary>
    private string? Password()
    {
        string settings = CloneSettings(password: null);
        using NpgsqlConnection original = (NpgsqlConnection)source.CreateConnection();
        using NpgsqlConnection clone = PreferSynchronous(
            () => original.CloneWith(settings), cancellationToken => original.CloneWithAsync(settings, cancellationToken));
        return new NpgsqlConnectionStringBuilder(clone.ConnectionString).Password;
    }

    private string CloneSettings(string? password) =>
        new NpgsqlConnectionStringBuilder(ConnectionText.WithoutMultiplexing(source.ConnectionString))
        {
            Password = password,
            Pooling = false,
            PersistSecurityInfo = false,
        }
            .ConnectionString;
}
