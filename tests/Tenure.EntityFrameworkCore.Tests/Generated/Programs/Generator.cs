using System.Data;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Derives an application from a seed: it expands the <see cref="Grammar"/>, and inserts faults anywhere.</summary>
internal sealed class Generator : SeededChoices
{
    private const int MaxDepth = 5;
    private const int MaxBlocks = 5;

    private readonly Setup _setup;
    private readonly Type _dependency;
    private readonly SortedSet<Place> _places = [];
    private readonly HashSet<Place?> _ticks = [];
    private readonly List<Step> _transactions = [];
    private int _blocks;

    private Generator(int seed)
        : base(seed)
    {
        _setup = NextSetup(EngineOf(seed));
        _dependency = NextService(mayBeContext: !_setup.HasScopedTenant);
    }

    public static Engine EngineOf(int seed) => (Engine)(seed % Enum.GetValues<Engine>().Length);

    public static Application Generate(int seed) => new Generator(seed).NextApplication(seed);

    private Application NextApplication(int seed)
    {
        Step work = new($"work({Route.NameOf(_dependency)})", (frame, step) => step.RunBodyAsync(frame)) { Body = NextBody(new(_setup)) };
        // Faults matter most inside a transaction, and two of them if they are close.
        Step target = _transactions.Count > 0 && !OneIn(3) ? Pick([.. _transactions]) : work;
        foreach (Step fault in Pick<Step[]>([NextTakeover()], [NextLoss()], [NextLoss(), NextTakeover()]))
        {
            // The position after the last step matters only in a transaction, where the commit follows.
            (List<Step> body, int index) = Pick([.. target.Blocks.SelectMany(block => Enumerable
                .Range(0, block.Body.Count + (_transactions.Contains(block) ? 1 : 0)).Select(index => (block.Body, index)))]);
            body.Insert(index, fault);
        }

        return new(seed, _setup, NextRoute(), [.. _places], Pick(Grammar.Reads), work) { HasServiceFactory = OneIn(2) };
    }

    private Setup NextSetup(Engine engine)
    {
        Registration registration = Pick(Enum.GetValues<Registration>());
        // A pool has one set of options for all scopes, and a data source has one connection string.
        Tenancy tenancy = registration switch
        {
            Registration.Pool or Registration.PooledFactory => Pick(Tenancy.None, Tenancy.SetConnectionString),
            Registration.DataSource => Pick(Tenancy.None, Tenancy.ScopedTenant),
            _ => Pick(Enum.GetValues<Tenancy>()),
        };
        return new(engine, Pick([WorkKind.Job, .. Enum.GetValues<WorkKind>()]), registration, tenancy)
        {
            IsGuarded = OneIn(4),
            HasSqlFence = OneIn(2),
            HasRetryStrategy = OneIn(4),
            HasAuditLog = OneIn(6),
            Isolation = Pick(IsolationLevel.Unspecified, IsolationLevel.ReadCommitted, IsolationLevel.RepeatableRead),
        };
    }

    private List<Step> NextBody(Situation at) =>
        [.. Enumerable.Range(0, Random.Next(1, at.HasConnection ? 4 : 3)).Select(_ => NextStep(at with { Depth = at.Depth + 1 }))];

    private Step NextStep(Situation at)
    {
        bool mayNest = at.Depth < MaxDepth && _blocks < MaxBlocks;
        if (at.HasConnection ? mayNest && !at.IsInTransaction && OneIn(10) : !mayNest || OneIn(2)) return NextSource(at);
        Rule rule = NextRule(at, Grammar.Rules.Where(rule => rule.Inside is null ? at.HasConnection : mayNest));
        if (rule.Inside?.Invoke(at) is not { } inside) return rule.ToStep();
        _blocks++;
        if (inside.IsInTick) _ticks.Add(at.Place);
        List<Step> body = NextBody(inside);
        if (inside.Owner == at.Owner) return rule.ToStep() with { Body = body };

        // A transaction without a write would have no effect to judge.
        body.Insert(Random.Next(body.Count + 1), NextRule(inside, Grammar.Writes).ToStep());
        _transactions.Add(rule.ToStep() with { Body = MaybeEnclose(inside, body) });
        return _transactions[^1];
    }

    /// <summary>Without a catch, a program ends at its first fault.</summary>
    private List<Step> MaybeEnclose(Situation at, List<Step> body) =>
        OneIn(3) ? body : [NextRule(at, Grammar.ControlFlow()).ToStep() with { Body = body }];

    private Rule NextRule(Situation at, IEnumerable<Rule> rules) => Pick([.. rules
        .Where(rule => rule.Applies(at))
        .Where(rule => at.IsInTick || rule.Inside?.Invoke(at).IsInTick != true || Limits.MayStoreTheTick(at, _ticks))
        .SelectMany(rule => Enumerable.Repeat(rule, rule.Weight))]);

    private Step NextSource(Situation at)
    {
        Place place = at.Place ?? (_setup.Tenancy == Tenancy.None ? Place.Main : Pick(Server.PlacesOf(_setup.Engine)));
        _places.Add(place);
        _blocks++;
        bool isContext = !_setup.HasSqlFence || !OneIn(4);
        Route route = NextRoute();
        Step source = isContext
            ? new($"with a context of {place} from {route}", (frame, step) => frame.WithContextAsync(route, place, step.RunBodyAsync))
            : new($"with a connection of {place} from a data source", (frame, step) => frame.WithConnectionAsync(place, step.RunBodyAsync));
        Situation inside = at with { Place = place, HasContext = isContext, CanEnlist = isContext && !_setup.HasRetryStrategy };
        return source with { Body = MaybeEnclose(inside, NextBody(inside)) };
    }

    private Route NextRoute()
    {
        List<Type> types = [_dependency];
        bool hasTenant = !_setup.HasScopedTenant;
        while (Route.Innermost(types[^1]) is var last && (last == typeof(IServiceProvider) || last == typeof(IServiceScopeFactory)))
        {
            hasTenant |= last == typeof(IServiceScopeFactory);
            types.Add(NextService(mayBeContext: hasTenant));
        }

        return new(types);
    }

    private Type NextService(bool mayBeContext)
    {
        if (OneIn(4)) return Pick(typeof(Scoped<>), typeof(Transient<>)).MakeGenericType(NextService(mayBeContext));
        if (!mayBeContext || OneIn(3)) return Pick(typeof(IServiceScopeFactory), typeof(IServiceProvider));
        bool hasFactory = _setup.Registration is Registration.Factory or Registration.PooledFactory;
        return hasFactory && !OneIn(4) ? typeof(IDbContextFactory<Ledger>) : typeof(Ledger);
    }

    private Step NextTakeover() =>
        _setup.Engine != Engine.Sqlite && OneIn(3) ? Faults.PauseAt(Random.Next(1, 6)) : OneIn(8) ? Faults.Race : Faults.Pause;

    private Step NextLoss() =>
        _setup.Engine == Engine.Sqlite ? Faults.Close : Faults.LossAt(OneIn(2) ? 1 : Random.Next(2, 6), isDelivered: OneIn(2));
}
