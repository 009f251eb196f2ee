using System.Diagnostics.CodeAnalysis;

namespace Tenure;

/// <summary>The databases that can keep a <see cref="SqlFence"/> or an election.</summary>
public enum SqlDialect
{
    /// <summary>PostgreSQL, version 11 or later.</summary>
    PostgreSql = 1,

    /// <summary>MariaDB and MySQL, with InnoDB.</summary>
    MySql,

    /// <summary>SQLite.</summary>
    Sqlite,

    /// <summary>
    /// SQL Server 2016 or later, and Azure SQL. It is not tested against a real server, so it is used only where you
    /// name it, and the compiler asks you to suppress TEN9001.
    /// </summary>
    [Experimental("TEN9001", Message = "Tenure is not tested against a real SQL Server")]
    SqlServer,
}
