using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore;

/// <summary>The fences of one context type, one for each election or group. Decides which leadership a context writes for.</summary>
/// <param name="ofElection">Returns null if the election with this name does not fence the type.</param>
internal sealed class ContextFences(Func<string, SqlFence?> ofElection)
{
    private readonly ConditionalWeakTable<FencingToken, VisitedDatabases> _visited = [];

    /// <summary>Whether the host has an application of <c>AddTenure</c>.</summary>
    public bool HasAtomicRuns { get; init; }

    public IInterceptor[] Interceptors => field ??=
    [
        new ConnectionFence(this), new SaveChangesFence(this), new TransactionStart(this), new TransactionFence(this),
        new CommandFence(this),
    ];

    private Predicate<RunContext> Fences => field ??= run => FenceOf(run) is not null;

    /// <summary>Returns null if the context lacks the container's options.</summary>
    public static ContextFences? Of(DbContext context) => InterceptorsOf(context).OfType<CommandFence>().FirstOrDefault()?.Fences;

    /// <summary>Returns null if the context is neither resolved nor used in the work of an election that fences it.</summary>
    public LeaderContext? Find(DbContext? context, bool ignoresSuppression = false)
    {
        if (context is null) return null;
        ContextState? state = ContextState.Find(context);
        if (state is { IsUnfenced: true } or { Participant: not null }) return null;
        RunOrigin origin = state?.Origin ?? default;
        // If a scoped cache saves the run's own context, it also saves the run's changes.
        ignoresSuppression |= origin.Run is not null && RunFlow.Current?.Suppression?.IsOfFramework == true;
        RunContext? run = ignoresSuppression && state is not null ? origin.FindUnsuppressed(Fences) : origin.Find(Fences);
        if (run is null || Providers.IsInMemory(context.Database)) return null;

        state ??= ContextState.Create(context, context.ContextId);
        return new LeaderContext(context, state, this, FenceOf(run)!, run, default(RunOrigin).Find(Fences)?.Leadership);
    }

    /// <summary>Also returns null if the context has been disposed of. A connection can outlive its context.</summary>
    public LeaderContext? FindUnlessDisposed(DbContext context)
    {
        try
        {
            return Find(context);
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    public VisitedDatabases VisitedBy(Leadership leadership) => _visited.GetOrCreateValue(leadership.Token);

    public static IEnumerable<IInterceptor> InterceptorsOf(DbContext context) =>
        context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];

    /// <summary>Returns the classes of the application's interceptors that handle this event, or its asynchronous form.</summary>
    public static IEnumerable<Type> Intercepting<TInterceptor>(DbContext context, string method)
    {
        return InterceptorsOf(context).Where(interceptor => interceptor is TInterceptor).Select(interceptor => interceptor.GetType())
            .Where(type => type.Assembly != typeof(ContextFences).Assembly && (Handles(type, method) || Handles(type, $"{method}Async")));

        static bool Handles(Type type, string name) =>
            type.GetMember(name) is not [var only] || only.DeclaringType!.Assembly != typeof(TInterceptor).Assembly;
    }

    private SqlFence? FenceOf(RunContext run) => SqlFence.FindFor(run.Token, ofElection);
}
