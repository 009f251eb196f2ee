using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>The code of one type, and what the rules need to know about it.</summary>
internal sealed class TypeCode
{
    private readonly Lazy<Flows> _flows;
    private readonly Lazy<Dependents> _tokens;

    public TypeCode(IReadOnlyCollection<Body> bodies, Registrations registrations)
    {
        Bodies = bodies;
        Registrations = registrations;
        Leader = new LeaderCode(bodies, registrations);
        _flows = new Lazy<Flows>(() => new Flows(bodies));
        _tokens = new Lazy<Dependents>(() => new Dependents(Flows, IsToken, withParts: true, LeavesConnection));
    }

    public IReadOnlyCollection<Body> Bodies { get; }

    public Registrations Registrations { get; }

    public LeaderCode Leader { get; }

    public Flows Flows => _flows.Value;

    /// <summary>
    /// Whether the fencing token takes part in the call. It does so too if the call's context is fenced, or if another
    /// call gets the token and runs this one, as in <c>fence.Write(token, () => File.Delete(file))</c>.
    /// </summary>
    public bool HasToken(IOperation call)
    {
        if (Contexts.IsRegistered(call, this) || UsesFencedConnection(call) || TokensAt(call).Include(call)) return true;
        IOperation? function = null;
        foreach (IOperation outer in call.Ancestors())
        {
            if (outer is IAnonymousFunctionOperation) function = outer;
            if (function is not null && outer is IInvocationOperation runner && Fences(runner, function, call)) return true;
        }

        return false;
    }

    /// <summary>The container's connections have the types of the framework. Those of a driver are not fenced.</summary>
    private bool UsesFencedConnection(IOperation write)
    {
        return Registrations.FencesConnections(write, Bodies.First().Owner.ContainingType)
            && WriteKind.Of(write) is SqlWrites && !Contexts.Own(((IInvocationOperation)write).TargetMethod)
            && !new Dependents(Flows, IsOfDriver, withParts: true).Include(write);

        static bool IsOfDriver(IOperation part) =>
            (part.Type.IsA("System.Data", "IDbConnection") || part.Type.IsA("System.Data.Common", "DbDataSource"))
            && part.Type!.ContainingNamespace.ToDisplayString() is not ("System.Data" or "System.Data.Common");
    }

    /// <summary>A database's transaction fences only what is sent on its connection.</summary>
    private bool Fences(IInvocationOperation runner, IOperation function, IOperation call)
    {
        if (!Contexts.RunsTransaction(runner.TargetMethod))
            return !FencedTransactions.Runs(runner)
                && runner.Arguments.Any(argument => !argument.Descendants().Contains(function) && _tokens.Value.Include(argument));

        ITypeSymbol? context = Contexts.Of(runner)?.Type;
        return WriteKind.Of(call) is SqlWrites or BulkWrites
            && new Dependents(Flows, IsThatContext, withParts: true, LeavesConnection).Include(call);

        bool IsThatContext(IOperation part) => context is null || SymbolEqualityComparer.Default.Equals(part.Type, context);
    }

    /// <summary>A fenced transaction gives its connection the token only while it is open.</summary>
    private Dependents TokensAt(IOperation place) => FencedTransactions.ClosedAt(place, this) is { Length: > 0 } closed
        ? new Dependents(Flows, IsToken, withParts: true, flow => LeavesConnection(flow)
            || (FencedTransactions.IsTemporary(flow)
                && closed.Contains(Flows.Owners(flow.Variable).Last(), SymbolEqualityComparer.Default)))
        : _tokens.Value;

    /// <summary>Neither the rows that a fenced connection has read, nor a new connection with its settings, are fenced.</summary>
    private static bool LeavesConnection(Flow flow) => flow.Member is null && flow.Values[0].Plain() switch
    {
        IObjectCreationOperation made => made.Type.IsA("System.Data", "IDbConnection"),
        IInvocationOperation call => FencedTransactions.Runs(call) || Resources.ReturnsRows(call.TargetMethod),
        _ => false,
    };

    /// <summary>A leadership that other code gets brings its token along.</summary>
    private static bool IsToken(IOperation operation) => operation.Type.IsFencingToken() ? !operation.IsNull() : operation.IsGivenAway();
}
