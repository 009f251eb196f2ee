using System.Text.RegularExpressions;

namespace Tenure;

/// <summary>
/// The settings of a session that an atomic run must switch. Without autocommit, whoever switches it on would commit the run. With
/// MariaDB's snapshot isolation, the run could change no row that anybody has touched since its first read.
/// </summary>
internal static partial class MySqlSettings
{
    /// <summary>It works on every server, but evaluates all variables, which takes ten times as long as a simple query.</summary>
    private const string Search = "DO 0; SHOW VARIABLES WHERE variable_name = 'autocommit' AND value = 'OFF' "
        + "OR variable_name = 'innodb_snapshot_isolation' AND value = 'ON'";

    private const string Read = "DO 0; SELECT 'autocommit', 'OFF' FROM DUAL WHERE NOT @@autocommit "
        + "UNION ALL SELECT 'innodb_snapshot_isolation', 'ON' FROM DUAL WHERE @@innodb_snapshot_isolation";

    /// <summary>Returns a query for the name and the value of each of them.</summary>
    /// <param name="serverVersion">A proxy may report another product than the server's, so no version shows a variable's absence.</param>
    public static string ListUnfit(string serverVersion) => HasSnapshotIsolation(serverVersion) ? Read : Search;

    /// <summary>Several series of MariaDB got the variable at once. This knows those with long-term support, and all later ones.</summary>
    private static bool HasSnapshotIsolation(string serverVersion) =>
        Version.TryParse(MariaDb().Match(serverVersion).ValueSpan, out Version? version)
        && (version >= new Version(11, 4, 2) || version is { Major: 10 } and ({ Minor: 6, Build: >= 18 } or { Minor: 11, Build: >= 8 }));

    [GeneratedRegex(@"\d+\.\d+\.\d+(?=-MariaDB)")]
    private static partial Regex MariaDb();
}
