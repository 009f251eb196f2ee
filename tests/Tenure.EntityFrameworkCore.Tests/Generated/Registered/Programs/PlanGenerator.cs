namespace Tenure.EntityFrameworkCore.Tests.Generated.Registered;

/// <summary>Derives a program from a seed. Without Tenure, it has one result and never waits for its own locks.</summary>
internal sealed class PlanGenerator : SeededChoices
{
    private const int MaxDepth = 4;

    private readonly Plan _plan;
    private readonly bool _isSqlite;
    private readonly bool _hasBadItems;
    private readonly bool _hasParallelism;

    /// <summary>Most atomic programs avoid all that the job would refuse, because a refused one shows little.</summary>
    private readonly bool _isSound;

    private bool _writesOnContextsConnection;
    private int _mistakes;
    private int _label;
    private int _book = 1;

    private PlanGenerator(int seed)
        : base(seed)
    {
        Engine engine = JobGenerator.EngineOf(seed);
        Wiring wiring = Pick([Wiring.Scoped, Wiring.Pooled, Wiring.Pooled, .. Enum.GetValues<Wiring>()]);
        if (wiring == Wiring.DataSource && engine != Engine.Postgres) wiring = Wiring.Scoped;
        Kind kind = wiring == Wiring.Tenants || OneIn(6) ? Pick(Kind.TenantJob, Kind.AtomicTenantJob)
            : OneIn(20) ? Kind.Seed : Pick(Kind.Job, Kind.AtomicJob);
        HostSetup setup = new(engine, wiring, Retries: wiring != Wiring.NoContexts && OneIn(3)) { HasAutofac = OneIn(6) };
        _plan = new(seed, setup, kind)
        {
            IsRepeatable = kind is Kind.Job or Kind.TenantJob && OneIn(2),
            OmitsToken = OneIn(2),
            // A leader raises the fence of a tenant's database only when it uses that.
            SuccessorRunsFirst = wiring == Wiring.Tenants || OneIn(2),
        };
        _isSound = _plan.IsAtomic && !OneIn(3);
        (_isSqlite, _hasBadItems, _hasParallelism) = (engine == Engine.Sqlite, OneIn(2), !_isSound && OneIn(4));
        _mistakes = !_isSound && OneIn(2) ? 1 : 0;
    }

    public static Plan Generate(int seed) => new PlanGenerator(seed).NextPlan();

    private Plan NextPlan()
    {
        Spot top = new(Way: null, Book: 1, Depth: 0);
        Step root = _plan.Root with { Body = Repeat(1, 4, () => OneIn(6) ? NextHandlers(top) : MayCatch(top, NextUse)) };
        Plan plan = _plan with { Root = root };
        for (int left = Pick(0, 0, 0, 1, 1, 2); left > 0; left--)
        {
            plan = OneIn(8)
                ? plan with { EarlyFault = _plan.Kind == Kind.Seed ? null : NextFault(holdsLock: false) }
                : plan with { Root = WithFault(plan.Root, holdsLock: plan.IsAtomic) };
        }

        return plan;
    }

    /// <summary>Inserts a fault between two statements of a sequence.</summary>
    private Step WithFault(Step block, bool holdsLock)
    {
        holdsLock |= block.Text.StartsWith("transaction", StringComparison.Ordinal);
        bool isSequence =
            !block.Text.StartsWith("in parallel", StringComparison.Ordinal) && !block.Text.Contains(" of two ", StringComparison.Ordinal);
        Step[] inner = [.. block.Body.Where(step => step.Body.Length > 0)];
        if (inner.Length > 0 && (!isSequence || !OneIn(4)))
        {
            Step chosen = Pick(inner);
            return block with { Body = [.. block.Body.Select(step => step == chosen ? WithFault(step, holdsLock) : step)] };
        }

        int position = Random.Next(block.Body.Length + 1);
        return isSequence ? block with { Body = [.. block.Body[..position], NextFault(holdsLock), .. block.Body[position..]] } : block;
    }

    /// <summary>
    /// SQLite has no network, a paused transaction blocks its next leader, and only the lease fences a context's connection.
    /// </summary>
    private Step NextFault(bool holdsLock)
    {
        int? roundTrip = OneIn(3) ? null : Random.Next(1, 7);
        List<Step> faults = [Mishaps.Transient()];
        if (!_isSqlite) faults.AddRange(Mishaps.Loss(roundTrip, Delivery.LoseRequest), Mishaps.Loss(roundTrip, Delivery.LoseResponse));
        if (_plan.Kind == Kind.Seed) return Pick([.. faults]);
        faults.AddRange(Mishaps.Cancellation(), Mishaps.Deposition());
        if (!_isSqlite) faults.Add(Mishaps.TakeoverAt(roundTrip));
        if (_isSqlite && (holdsLock || _writesOnContextsConnection)) return Pick([.. faults]);
        faults.AddRange(_plan.IsAtomic ? [Mishaps.Takeover()] : [Mishaps.Takeover(), Mishaps.Takeover()]);
        return Pick([.. faults]);
    }

    private Step NextUse(Spot spot)
    {
        // Without the execution context, only a run's own scopes lead to the run, and only in the default container.
        bool isOfBus = !spot.IsInCallback && OneIn(5);
        Way way = NextWay(hasDataSource: !isOfBus && !spot.IsInBus && !_plan.Setup.HasAutofac);
        int book = spot.HasTransaction ? ++_book : spot.Book;

        // A scope has one context of each class, which an outer statement may be using.
        bool mayShareScope = spot.Depth == 0 || way is not (Way.Office or Way.Branch);
        Site site = isOfBus ? Site.SingletonBus
            : mayShareScope && OneIn(2) ? Site.SameScope
            : spot.IsInBus || _plan.Setup.HasAutofac ? Site.OwnScope : Pick(Site.OwnScope, Site.OwnScope, Site.Callback);
        Spot inner = new(way, book, spot.Depth + 1)
        {
            IsCaught = spot.IsCaught,
            IsBesideTransaction = spot.IsLocked,
            IsInCallback = spot.IsInCallback || site == Site.Callback,
            IsInBus = spot.IsInBus || isOfBus,
        };
        return Blocks.Use(way, site, book, isInjected: OneIn(2), NextBody(inner));
    }

    private Way NextWay(bool hasDataSource)
    {
        Way[] connections = _plan.Setup.Wiring == Wiring.Tenants || !hasDataSource
            ? [Way.DbConnection, Way.IDbConnection]
            : [Way.DbConnection, Way.IDbConnection, Way.DataSource];
        if (_plan.Setup.Wiring == Wiring.NoContexts || OneIn(3)) return Pick(connections);
        return Pick(Way.Office, Way.Office, Way.Branch, Way.Factory);
    }

    private Step[] NextBody(Spot spot) => Repeat(1, 3, () => MayCatch(spot, NextStep));

    private Step MayCatch(Spot spot, Func<Spot, Step> next) =>
        OneIn(_hasBadItems ? 3 : 10) ? Blocks.Catch([next(spot with { IsCaught = true })]) : next(spot);

    private Step NextStep(Spot spot)
    {
        if (spot.Depth >= MaxDepth || Random.Next(5) < 3) return NextLeaf(spot);
        Spot inner = spot with { Depth = spot.Depth + 1 };
        bool mayCall = !(_isSqlite && spot.IsLocked) && !(_isSound && spot.MayRollBack) && _book < Books.Count - 4;
        if (mayCall && OneIn(2)) return OneIn(2) ? NextUse(spot) : NextHandlers(spot);
        Ending ending = NextEnding();
        bool mayRollBack = spot.MayRollBack || ending != Ending.Commit || OneIn(3);
        inner = inner with { HasTransaction = true, MayRollBack = mayRollBack, IsCaught = spot.IsCaught && (mayRollBack || !_isSound) };
        return spot.HasTransaction
            ? Blocks.Savepoint($"depth{spot.Depth}", rollsBack: ending != Ending.Commit, NextBody(inner))
            : Blocks.Transaction(ending, hasStrategy: spot.IsContext && (_plan.Setup.Retries || OneIn(4)), OneIn(4), NextBody(inner));
    }

    private Step NextHandlers(Spot spot)
    {
        Spot inner = spot with { Depth = spot.Depth + 1 };
        if (_book >= Books.Count - 4) return spot.Way is null ? NextUse(spot) : NextLeaf(spot);
        if (_hasParallelism)
        {
            int lowest = _book + 1, count = Pick(2, 3);
            _book += count;
            inner = inner with { HasTransaction = false, IsBesideTransaction = spot.IsLocked };
            return Blocks.Parallel(OneIn(2), [.. Enumerable.Range(lowest, count).Select(book => NextUse(inner with { Book = book }))]);
        }

        if (!_isSqlite && OneIn(3))
        {
            Way way = _plan.Setup is { Retries: false, Wiring: not Wiring.NoContexts } && OneIn(2) ? Way.Office : Way.DbConnection;
            Spot crossed = new(way, (_book += 2) - 1, MaxDepth) { HasTransaction = true };
            (Ending first, Ending second) = _isSound ? (Ending.Commit, Ending.Commit) : (NextEnding(), NextEnding());
            return Blocks.Crossed(way, crossed.Book, first, second, Repeat(1, 4, () => NextLeaf(crossed)));
        }

        // An atomic job buffers only the queries of contexts, and only in its execution context.
        bool isBuffered = spot.IsContext && (!spot.IsInCallback || _plan.Setup.Retries);
        if (spot.Way is null || (_isSound && !isBuffered)) return NextUse(spot);
        return Blocks.ForEach(isBuffered, Repeat(1, 2, () => MayCatch(inner, NextUse)));
    }

    private Ending NextEnding() => Pick(Ending.Commit, Ending.Commit, Ending.Commit, Ending.Rollback, Ending.Dispose);

    private Step NextLeaf(Spot spot)
    {
        int label = _label += 2, count = Pick(1, 2);
        bool isSync = OneIn(4), isBad = _hasBadItems && OneIn(spot.IsCaught ? 3 : 40);
        bool wouldAbort = _isSound && _plan.Setup.Engine == Engine.Postgres && !(spot.HasTransaction && spot.MayRollBack);
        if (isBad && (OneIn(3) || wouldAbort))
            return spot.IsContext && OneIn(2) ? Leaves.Save(label, count, isBad, isSync) : Leaves.Throw();
        if (_mistakes > 0 && !spot.IsLocked && OneIn(3)) return NextMistake(spot, label);
        if (!isBad && spot is { IsLocked: false, IsInCallback: false } && OneIn(4)) return NextSideLeaf(label, isSync);
        if (!isBad && OneIn(3))
            return !spot.IsContext ? Leaves.DapperQuery(label, isSync) : OneIn(12) ? Leaves.QueryVault() : Leaves.Query(label, isSync);
        if (!spot.IsContext || (spot.HasTransaction && OneIn(6)))
        {
            if (!isBad && spot is { Way: Way.DataSource, IsLocked: false } && OneIn(4)) return Leaves.SourceCommand(label);
            Step insert = Leaves.DapperInsert(label, count, isBad, isSync);
            Step returning = Leaves.DapperReturning(label, isBad, isSync, OneIn(2));
            return isBad ? Pick(insert, returning) : Pick(insert, insert, returning, returning, Leaves.DapperUpdate());
        }

        Step save = Leaves.Save(label, count, isBad, isSync), raw = Leaves.RawSql(label, isBad, isSync);
        if (isBad) return Pick(save, save, raw);
        if (!_plan.IsRepeatable && OneIn(8)) return Leaves.LeaveUnsaved(label);
        if (!spot.IsLocked && OneIn(4)) return NextWayRound(spot, label);
        return Pick(save, save, raw, Leaves.ChangeTotal(isSync), Leaves.ExecuteUpdate(isSync));
    }

    /// <summary>The ways round a context's interceptors.</summary>
    private Step NextWayRound(Spot spot, int label)
    {
        if (OneIn(3)) return _plan.IsAtomic || spot.IsInCallback ? Leaves.CloseConnection() : Leaves.ForeignContext(label);
        _writesOnContextsConnection = true;
        return Leaves.DapperOnContext(label);
    }

    /// <summary>On SQLite, a write beside an atomic run would wait for that run's lock.</summary>
    private Step NextSideLeaf(int label, bool isSync)
    {
        Outside way = Pick(Enum.GetValues<Outside>());
        if (way == Outside.SourceOfBus && _plan.Setup.Wiring == Wiring.Tenants) way = Outside.DriversSource;
        if ((_isSqlite && _plan.IsAtomic) || OneIn(3)) return SideLeaves.Read(way, Pick(SideLeaves.Queries));
        return _isSound || OneIn(3)
            ? SideLeaves.Suppressed(OneIn(2) ? way : null, label, isContext: _plan.Setup.Wiring != Wiring.NoContexts && OneIn(2))
            : SideLeaves.Write(way, label, hasTransaction: OneIn(3), isSync);
    }

    /// <summary>What an atomic job may have to refuse. A plain job gets only those that the manual promises to fence.</summary>
    private Step NextMistake(Spot spot, int label)
    {
        _mistakes--;
        List<Step> mistakes = [Leaves.Serializable(label)];
        if (!_plan.IsAtomic) return mistakes[0];
        mistakes.AddRange(Leaves.RawTransaction(label), Leaves.Ddl());
        if (!spot.IsContext) return Pick([.. mistakes]);
        mistakes.Add(Leaves.WriteToVault(label));

        // Without the execution context, Tenure sees only what the container has created.
        if (!spot.IsInCallback) mistakes.Add(Leaves.ForeignContext(label));
        if (!_isSqlite && !_plan.Setup.Retries) mistakes.Add(Leaves.Ambient(label));
        return Pick([.. mistakes]);
    }

    private Step[] Repeat(int min, int max, Func<Step> next) => [.. Enumerable.Range(0, Random.Next(min, max + 1)).Select(_ => next())];

    /// <summary>What is known about a position in the program.</summary>
    private sealed record Spot(Way? Way, int Book, int Depth)
    {
        public bool HasTransaction { get; init; }

        public bool IsBesideTransaction { get; init; }

        public bool MayRollBack { get; init; }

        public bool IsInCallback { get; init; }

        public bool IsInBus { get; init; }

        public bool IsCaught { get; init; }

        public bool IsContext => Way is Registered.Way.Office or Registered.Way.Branch or Registered.Way.Factory;

        public bool IsLocked => HasTransaction || IsBesideTransaction;
    }
}
