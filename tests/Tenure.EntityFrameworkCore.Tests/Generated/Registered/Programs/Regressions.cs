namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>Programs that have shown a bug. Unlike seeds, they survive a change of the grammar.</summary>
internal static class Regressions
{
    public static Plan[] All { get; } =
    [
        // A rollback must know of Dapper on a context's connection, both in its own transaction and in a handler's.
        Atomic(Engine.MariaDb, Use(Way.Office, 1, In(Ending.Rollback, Use(Way.DataSource, 2, Insert(2)), Insert(4)))),
        Atomic(Engine.MariaDb, Use(Way.Office, 1, In(Ending.Rollback, Insert(2), Use(Way.Branch, 2, In(Ending.Commit, Insert(4)))))),

        // A full pool disposes of a context that it has reset before.
        Atomic(Engine.MariaDb, Nested(), Nested(), Use(Way.DbConnection, 1, Insert(4))),
        Atomic(Engine.MariaDb, Nested(), Nested()) with { Kind = Kind.Job },
        Atomic(Engine.Postgres, Nested(), Nested()) with { Kind = Kind.Job },

        Atomic(Engine.Sqlite, Use(Way.Office, 1, Leaves.CloseConnection()), Use(Way.DbConnection, 1, Insert(2))),

        // A caught error must not go unnoticed: neither in a callback, nor beside another connection's transaction.
        Atomic(Engine.Postgres, Blocks.Use(Way.DbConnection, Site.Callback, 1, isInjected: false, [CatchBadInsert()])),
        Atomic(Engine.Postgres, Use(Way.Office, 1, In(Ending.Commit, Use(Way.DbConnection, 2, CatchBadInsert()), Leaves.Query(4, false)))),

        // EF Core wraps the repetition of a refusal that was caught.
        Atomic(Engine.Postgres, Use(Way.Office, 1,
            Blocks.Catch([In(Ending.Rollback, Use(Way.DbConnection, 2, Insert(2)))]), Leaves.WriteToVault(4))),

        // Dapper cancels a command whose reader has failed. What the driver sends for that is no write of the job.
        Atomic(Engine.MariaDb, Use(Way.DbConnection, 1,
            Blocks.Catch([Leaves.DapperReturning(2, isBad: true, isSync: true, isScalar: false)]))),

        // The host knows only the default database. The successor's context has to raise the fence in the tenant's.
        OwnOptionsAfterTakeover(Engine.Postgres),
        OwnOptionsAfterTakeover(Engine.MariaDb),
        OwnOptionsAfterTakeover(Engine.Sqlite),
    ];

    private static Plan OwnOptionsAfterTakeover(Engine engine)
    {
        Step handler = Blocks.Use(Way.Branch, Site.SingletonBus, 1, isInjected: false, [Mishaps.Takeover(), Leaves.ForeignContext(2)]);
        Plan plan = new(Seed: 0, new(engine, Wiring.Tenants, Retries: false), Kind.TenantJob) { SuccessorRunsFirst = true };
        return plan with { Root = plan.Root with { Body = [handler] } };
    }

    private static Plan Atomic(Engine engine, params Step[] body)
    {
        Plan plan = new(Seed: 0, new(engine, Wiring.Pooled, Retries: false), Kind.AtomicJob);
        return plan with { Root = plan.Root with { Body = body } };
    }

    private static Step Nested(int depth = Books.PoolSize + 1) =>
        depth == 0 ? Leaves.Query(2, isSync: false) : Use(Way.Office, 1, Leaves.ExecuteUpdate(isSync: false), Nested(depth - 1));

    private static Step Use(Way way, int book, params Step[] body) => Blocks.Use(way, Site.OwnScope, book, isInjected: false, body);

    private static Step In(Ending ending, params Step[] body) => Blocks.Transaction(ending, hasStrategy: false, isSync: false, body);

    private static Step CatchBadInsert() => Blocks.Catch([Leaves.DapperInsert(2, count: 1, isBad: true, isSync: false)]);

    private static Step Insert(int label) => Leaves.DapperInsert(label, count: 1, isBad: false, isSync: false);
}
