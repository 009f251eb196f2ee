using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>The code of one type, and what the rules ask about it.</summary>
internal sealed class TypeCode
{
    private readonly Lazy<Flows> _flows;
    private readonly Lazy<Dependents> _tokens;

    public TypeCode(IReadOnlyCollection<Body> bodies)
    {
        Bodies = bodies;
        Leader = new LeaderCode(bodies);
        _flows = new Lazy<Flows>(() => new Flows(bodies));
        _tokens = new Lazy<Dependents>(() => new Dependents(Flows, IsToken, withParts: true));
    }

    public IReadOnlyCollection<Body> Bodies { get; }

    public LeaderCode Leader { get; }

    public Flows Flows => _flows.Value;

    /// <summary>
    /// Whether the fencing token takes part in the call. It does so too if another call gets the token and runs this
    /// one, as in <c>fence.Write(token, () => File.Delete(file))</c>.
    /// </summary>
    public bool HasToken(IOperation call)
    {
        if (TokensAt(call).Include(call)) return true;
        IOperation? function = null;
        for (IOperation? outer = call.Parent; outer is not null; outer = outer.Parent)
        {
            if (outer is IAnonymousFunctionOperation) function = outer;
            if (function is null || outer is not IInvocationOperation runner) continue;
            if (runner.Arguments.Any(argument => !argument.Descendants().Contains(function) && _tokens.Value.Include(argument))) return true;
        }

        return false;
    }

    /// <summary>A fenced transaction gives its connection the token only while it is open.</summary>
    private Dependents TokensAt(IOperation place) => FencedTransactions.ClosedAt(place) is { Length: > 0 } closed
        ? new Dependents(Flows, IsToken, withParts: true, flow => flow.Member == FencedTransactions.Begin && closed.Contains(flow.Variable, SymbolEqualityComparer.Default))
        : _tokens.Value;

    /// <summary>A leadership that other code gets brings its token along.</summary>
    private static bool IsToken(IOperation operation) => operation.Type.IsFencingToken() ? !operation.IsNull() : operation.IsGivenAway();
}
