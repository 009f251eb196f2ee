using System.Data.Common;
using System.Reflection;

namespace Tenure;

/// <summary>
/// Keeps a marked session out of Npgsql's pool. The next leader would end it there, and Npgsql would hand it out unchecked, so
/// one statement of a request would fail. The public API can only clear a whole pool. Safety does not depend on this class.
/// </summary>
internal static class NpgsqlPool
{
    private const BindingFlags Internal = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Session = Type.GetType("Npgsql.NpgsqlConnection, Npgsql")?.GetProperty("Connector", Internal);

    /// <summary>The pool closes a returning session whose counter is not the pool's own.</summary>
    private static readonly PropertyInfo? ClearCounter =
        Type.GetType("Npgsql.Internal.NpgsqlConnector, Npgsql")?.GetProperty("ClearCounter", Internal);

    public static void Exclude(DbConnection connection)
    {
        if (Session?.DeclaringType == connection.GetType() && Session.GetValue(connection) is { } session)
            ClearCounter?.SetValue(session, -1);
    }
}
