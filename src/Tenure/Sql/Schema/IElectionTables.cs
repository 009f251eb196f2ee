namespace Tenure.Sql;

/// <summary>The tables of elections and their records, as an administrator prepares them.</summary>
internal interface IElectionTables
{
    /// <summary>Each name is <c>table</c> or <c>schema.table</c>, without quotes.</summary>
    IReadOnlyList<string> Names { get; }

    /// <summary>Creates the tables that do not exist.</summary>
    string Create { get; }

    /// <summary>Grants what a candidate needs.</summary>
    /// <param name="user">The result of <see cref="SqlProvider.QuoteUser"/>.</param>
    string Grant(string user);
}
