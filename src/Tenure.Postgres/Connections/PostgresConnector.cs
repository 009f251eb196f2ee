using System.Data.Common;
using System.Text;
using Npgsql;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>Gives the <see cref="ConnectionPool"/> connections of its own, which take nothing from the application's pool.</summary>
internal sealed class PostgresConnector(ConnectionFactory factory, TimeSpan? lifetime) : IConnector
{
    public int MaxSlots => 8;

    public TimeSpan IdleTimeout => TimeSpan.FromSeconds(30);

    public DbConnection Open(int firstHost) => factory.Open(firstHost);

    public DbConnection OpenReplacement() => factory.Open(isReplacement: true);

    public TimeSpan? LifetimeOf(DbConnection first) => lifetime;

    public Remedy RemedyFor(Exception failure, Statement statement) => failure switch
    {
        EncoderFallbackException or InvalidCastException => Remedy.Split,
        PostgresException { SqlState: ['2', '2' or '3', ..] or ['P', '0', ..] } => Remedy.Split,
        PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable } when statement.Kind == StatementKind.Single => Remedy.Split,

        // If the database's default isolation is serializable, statements on different rows can conflict.
        PostgresException { SqlState: PostgresErrorCodes.SerializationFailure } => Remedy.Repeat,
        PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction } => Remedy.Reconnect,
        _ => Remedy.None,
    };
}
