using System.Data;
using System.Data.Common;
using Dapper;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The local variables of a running program.</summary>
internal sealed record Frame(Run Run)
{
    public Place Place { get; private init; }

    public Ledger? Context { get; private init; }

    public bool IsInTransaction { get; init; }

    public Effect? Effect { get; init; }

    public DbConnection? Connection { get => field ?? Context?.Database.GetDbConnection(); private init; }

    public DbTransaction? Transaction { get => field ?? Context?.Database.CurrentTransaction?.GetDbTransaction(); private init; }

    public Trial Trial => Run.Replica.Trial;

    public Setup Setup => Trial.Application.Setup;

    public SqlFence Fence => Run.Fence!;

    public FencingToken Token => Run.Leadership.Token;

    public DatabaseFacade Database => Context!.Database;

    public DbSet<Entry> Entries => Context!.Set<Entry>(Ledger.TableOf(Setup));

    public string SelectAll => $"SELECT * FROM {Ledger.TableOf(Setup)}";

    public IQueryable<string> Labels(IQueryable<Entry> entries)
    {
        int trial = Trial.Number;
        return entries.Where(entry => entry.Trial == trial).Select(entry => entry.Label);
    }

    public Frame In(DbTransaction transaction) => this with { Transaction = transaction, IsInTransaction = true };

    public Task WithContextAsync(Route route, Place place, Func<Frame, Task> body) => route.UseAsync(Run.Dependency, place, async context =>
    {
        Run.Replica.ChooseTenant(context, place);
        try
        {
            await body(new(Run) { Place = place, Context = context });
        }
        finally
        {
            // EF Core does not close a connection that the program has opened, even for the next user of a pooled context.
            await context.Database.GetDbConnection().CloseAsync();
        }
    });

    public async Task WithConnectionAsync(Place place, Func<Frame, Task> body)
    {
        await using DbConnection connection = Run.Replica.Endpoints[place].Source.CreateConnection();
        await body(new(Run) { Place = place, Connection = connection });
    }

    public async Task<DbConnection> OpenAsync()
    {
        DbConnection connection = Connection!;
        if (connection.State == ConnectionState.Broken) await connection.CloseAsync();
        if (connection.State == ConnectionState.Closed) await connection.OpenAsync();
        return connection;
    }

    public Task ExecuteAsync(string sql) => Connection!.ExecuteAsync(sql, transaction: Transaction);

    public async Task WriteAsync(Func<Write, Task> send)
    {
        Write write = Trial.Judge.Add(Run.Author, Place, Ledger.TableOf(Setup), Effect);
        Run.Note($"    sends {write.Label}");
        await send(write);
        write.HasReturned = true;
        write.IsAcknowledged = !IsInTransaction || Run.Author == Author.Next;
    }
}
