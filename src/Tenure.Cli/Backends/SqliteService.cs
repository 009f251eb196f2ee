using System.Data.Common;
using System.Runtime.InteropServices;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Tenure.Cli.Backends;

/// <summary>Elections in a SQLite file. The command uses the system's SQLite library, so it stays one file.</summary>
internal sealed class SqliteService() : SqlService("sqlite", "Data Source=elections.db")
{
    /// <summary>The provider loads libsqlite3.so, which only a development package has.</summary>
    private static readonly string Library =
        OperatingSystem.IsWindows() ? "winsqlite3" : OperatingSystem.IsMacOS() ? "libsqlite3.dylib" : "libsqlite3.so.0";

    private static readonly string Advice = OperatingSystem.IsLinux()
        ? "on Debian, install libsqlite3-0, and on Alpine, sqlite-libs"
        : "it is a part of the system, so use another backend here, such as postgres";

    private static readonly Lazy<bool> IsLoaded = new(Load);

    protected override string Locate(string connectionString)
    {
        SqliteConnectionStringBuilder settings = new(connectionString);
        return settings.DataSource is "" or ":memory:" || settings.Mode == SqliteOpenMode.Memory
            ? throw new UsageException($"--backend {Name}: Data Source must name a file, or each process would elect itself")
            : settings.DataSource.StartsWith("file:", StringComparison.Ordinal)
                ? settings.DataSource
                : Path.GetFullPath(settings.DataSource);
    }

    protected override DbConnection CreateConnection(string connectionString) => IsLoaded.Value
        ? new SqliteConnection(connectionString)
        : throw new UsageException($"--backend {Name} needs the library {Library}; {Advice}");

    private static bool Load()
    {
        if (!NativeLibrary.TryLoad(Library, out nint handle)) return false;
        NativeLibrary.SetDllImportResolver(typeof(SQLite3Provider_sqlite3).Assembly, (_, _, _) => handle);
        raw.SetProvider(new SQLite3Provider_sqlite3());
        return true;
    }
}
