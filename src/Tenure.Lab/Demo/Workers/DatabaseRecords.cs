using System.Data.Common;
using System.Text;
using Npgsql;

namespace Tenure.Lab.Demo.Workers;

/// <summary>The records in a table of PostgreSQL. The fence is in the same database, and is checked in the same transaction.</summary>
internal sealed class DatabaseRecords(NpgsqlDataSource database) : RecordLog
{
    private readonly SqlFence _fence = new(DemoWorker.Election);

    public override bool IsFenced => true;

    public override bool IsDatabase => true;

    /// <summary>Creates the table and the fence.</summary>
    public async Task ProvisionAsync()
    {
        await using NpgsqlConnection connection = await database.OpenConnectionAsync();
        await using NpgsqlCommand create = new("CREATE TABLE record (id bigserial PRIMARY KEY, line text NOT NULL)", connection);
        await create.ExecuteNonQueryAsync();
        await _fence.ProvisionAsync(connection);
    }

    public override async Task<long> TakeOverAsync(FencingToken token)
    {
        await using (NpgsqlConnection connection = await database.OpenConnectionAsync()) await _fence.RaiseAsync(connection, token);
        return await NewestAsync();
    }

    protected override async Task AppendAsync(byte[] line, FencingToken token)
    {
        await using NpgsqlConnection connection = await database.OpenConnectionAsync();
        await using DbTransaction transaction = await _fence.BeginTransactionAsync(connection, token);
        await using NpgsqlCommand insert = new("INSERT INTO record (line) VALUES ($1)", connection)
        {
            Parameters = { new NpgsqlParameter { Value = Encoding.UTF8.GetString(line) } },
        };
        await insert.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }

    protected override async Task<byte[]> ReadBytesAsync()
    {
        await using NpgsqlCommand read = database.CreateCommand("SELECT coalesce(string_agg(line, '' ORDER BY id), '') FROM record");
        return Encoding.UTF8.GetBytes((string)(await read.ExecuteScalarAsync())!);
    }
}
