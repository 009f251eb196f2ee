using Tenure.Sql;

namespace Tenure;

// What the script of TenureTables needs.
internal abstract partial class SqlProvider
{
    public virtual bool HasUsers => true;

    /// <summary>Whether the schema of the elections is a setting of its own, and not a part of the table's name.</summary>
    public virtual bool HasElectionSchema => false;

    /// <summary>Writes the name of a user or a role for GRANT.</summary>
    /// <exception cref="ArgumentException">The database cannot have such a user.</exception>
    public abstract string QuoteUser(string user);

    /// <summary>Returns the tables that the database's backend uses with these options.</summary>
    /// <exception cref="ArgumentException">The backend would refuse a name.</exception>
    public virtual IElectionTables Elections(string? schema, string? table)
    {
        if (schema is not null)
        {
            throw new ArgumentException(
                $"On {Products[0]}, the schema '{schema}' is no setting of its own: name the table of elections schema.table.");
        }

        table ??= SqlElectionOptions.DefaultTable;
        return FenceTable.IsName(table) ? Records(table) : throw new ArgumentException(
            $"'{table}' cannot name the table of elections: write table or schema.table, with letters, digits and _.");
    }

    /// <summary>Returns the statements that come before the first table.</summary>
    /// <param name="tables">Tables with valid names.</param>
    /// <param name="user">The result of <see cref="QuoteUser"/>; null if the script grants nothing.</param>
    public virtual IEnumerable<string> PrepareSchemas(TenureTables tables, string? user) => [];
}
