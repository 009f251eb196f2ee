using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>How values move through the code of one type: which expressions end up in which variables.</summary>
internal sealed class Flows
{
    private readonly List<Flow> _all = [];
    private readonly Dictionary<HashSet<string>, Dependents> _mentioning = [];
    private readonly Dictionary<ISymbol, IOperation> _first = new(SymbolEqualityComparer.Default);

    public Flows(IEnumerable<Body> bodies)
    {
        foreach (Body body in bodies)
        {
            foreach (IOperation operation in body.Operations) Add(operation, body.Owner);
        }
    }

    public IEnumerable<Flow> All => _all;

    /// <summary>The value with which the variable begins; null if that is unknown.</summary>
    public IOperation? First(ISymbol variable) => _first.TryGetValue(variable, out IOperation? value) ? value : null;

    /// <summary>What depends on a name or a text with one of these words.</summary>
    public Dependents Mentioning(HashSet<string> words)
    {
        if (!_mentioning.TryGetValue(words, out Dependents? found))
            _mentioning[words] = found = new Dependents(this, part => part.Has(words), withParts: false);
        return found;
    }

    /// <summary>
    /// The variables that a change of this one changes too: the variable itself, and where its value came from. A
    /// header belongs to its request, and a row to its database context.
    /// </summary>
    public IEnumerable<ISymbol> Owners(ISymbol variable)
    {
        HashSet<ISymbol> seen = new(SymbolEqualityComparer.Default);
        for (ISymbol? owner = variable; owner is not null && seen.Add(owner); owner = Maker(owner)) yield return owner;
    }

    /// <summary>The variable at the beginning of an expression such as <c>command.Parameters.Add(…)</c>.</summary>
    public static ISymbol? Root(IOperation? operation)
    {
        while (operation?.Plain() is { } plain)
        {
            switch (plain)
            {
                case ILocalReferenceOperation or IParameterReferenceOperation: return plain.Named();
                case IMemberReferenceOperation { Instance: null or IInstanceReferenceOperation }: return plain.Named();
                case IMemberReferenceOperation member: operation = member.Instance; break;
                case IInvocationOperation { Instance: not null } call: operation = call.Instance; break;
                case IInvocationOperation { TargetMethod.IsExtensionMethod: true } call: operation = call.Arguments[0].Value; break;
                case IConditionalAccessInstanceOperation: operation = Accessed(plain); break;
                case IConditionalAccessOperation access: operation = access.Operation; break;
                default: return null;
            }
        }

        return null;
    }

    /// <summary>What comes before the question mark in <c>client?.Headers</c>.</summary>
    private static IOperation? Accessed(IOperation instance)
    {
        for (IOperation inner = instance; inner.Parent is { } outer; inner = outer)
        {
            if (outer is IConditionalAccessOperation access && inner == access.WhenNotNull) return access.Operation;
        }

        return null;
    }

    /// <summary>
    /// Where the variable's first value came from. The search ends at a command, because its token is not for the other
    /// commands of the connection, and at a service provider, because what it provides is not its own. For the same reason
    /// it ends at a connection or a context from a data source or a pool.
    /// </summary>
    private ISymbol? Maker(ISymbol variable)
    {
        ISymbol? maker = Root(First(variable));
        ITypeSymbol? type = variable.ValueType();
        bool isProvided = (type.IsA("System.Data", "IDbConnection") || type.IsContext()) && !Resources.IsResource(maker.ValueType());
        return isProvided || Resources.EndsHere(type) || Resources.EndsHere(maker.ValueType()) ? null : maker;
    }

    private void Add(IOperation operation, ISymbol owner)
    {
        switch (operation)
        {
            case IVariableDeclaratorOperation declarator when declarator.GetVariableInitializer() is { } initializer:
                Begin(declarator.Symbol, initializer.Value);
                break;
            case IForEachLoopOperation loop:
                foreach (ILocalSymbol local in loop.Locals) Begin(local, loop.Collection);
                break;
            case IFieldInitializerOperation initializer:
                foreach (IFieldSymbol field in initializer.InitializedFields) Begin(field, initializer.Value);
                break;
            case IPropertyInitializerOperation initializer:
                foreach (IPropertySymbol property in initializer.InitializedProperties) Begin(property, initializer.Value);
                break;
            case IAssignmentOperation assignment:
                Assign(assignment);
                break;
            case IReturnOperation { ReturnedValue: { } value }:
                _all.Add(new Flow([value], (owner as IMethodSymbol)?.AssociatedSymbol ?? owner));
                break;
            case IInvocationOperation call when !Resources.IsTalk(call.TargetMethod):
                Call(call);
                break;
        }
    }

    private void Begin(ISymbol variable, IOperation value)
    {
        _first[variable] = value;
        _all.Add(new Flow([value], variable));
    }

    private void Assign(IAssignmentOperation assignment)
    {
        if (Root(assignment.Target) is not { } root) return;
        // A library's property in an object initializer is a part of that one object, and no variable of this code.
        if (assignment.Parent is IObjectOrCollectionInitializerOperation && root.DeclaringSyntaxReferences.IsEmpty) return;
        bool whole = SymbolEqualityComparer.Default.Equals(assignment.Target.Named(), root);
        _all.Add(new Flow([assignment.Value], root) { Member = whole ? null : assignment.Target.Named()?.Name });
    }

    /// <summary>
    /// A method gets its arguments. It may also put them into the object that it belongs to, and into connections,
    /// requests and the like among the other arguments.
    /// </summary>
    private void Call(IInvocationOperation call)
    {
        IOperation[] values = [.. call.Arguments.Select(argument => argument.Value).Where(value => !IsFunction(value))];
        foreach (IArgumentOperation argument in call.Arguments)
        {
            if (argument.Parameter is { } parameter) _all.Add(new Flow([argument.Value], parameter.OriginalDefinition));
        }

        if (FencedTransactions.Runs(call))
        {
            foreach (IParameterSymbol given in call.Arguments.SelectMany(argument => ParametersOf(argument.Value))
                .Where(given => Resources.IsResource(given.Type)))
                _all.Add(
                    new Flow([.. values.Where(value => value.Type.IsFencingToken())], given.OriginalDefinition) { Member = given.Name });
        }

        // What a write sends belongs to this write, and not to the next one on the same connection. Whoever requests a
        // token, as a fence does, uses it at once and does not keep it for others.
        if (WriteKind.Of(call) is not null || Resources.LeavesUnfenced(call.TargetMethod)) return;
        bool isFence = call.TargetMethod.Parameters.Any(parameter => parameter.Type.IsFencingToken())
            && !Resources.IsResource(call.Instance?.Type);
        IOperation? receiver = isFence ? null : call.Instance;
        IEnumerable<IOperation?> changed = values.Where(value => Resources.IsResource(value.Plain().Type)).Prepend(receiver);
        foreach (ISymbol variable in changed.Select(Root).OfType<ISymbol>())
            _all.Add(new Flow(values, variable) { Member = call.TargetMethod.Name });
    }

    /// <summary>The parameters of a lambda or a method group, also if a variable has it.</summary>
    private ImmutableArray<IParameterSymbol> ParametersOf(IOperation function) =>
        ((function.Named() is { } variable ? First(variable) : function)?.Plain() as IDelegateCreationOperation)?.Target switch
        {
            IAnonymousFunctionOperation lambda => lambda.Symbol.Parameters,
            IMethodReferenceOperation group => group.Method.Parameters,
            _ => [],
        };

    private static bool IsFunction(IOperation value) => value.Plain() is IDelegateCreationOperation or IAnonymousFunctionOperation;
}
