using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>
/// Finds the code of one type that runs with a leadership in hand. The search goes from a place outwards, through the
/// blocks, functions and callers around it, and ends at the first that says something.
/// </summary>
internal sealed class LeaderCode(IReadOnlyCollection<Body> bodies, Registrations registrations)
{
    private readonly Dictionary<ISymbol, LeaderState> _methods = new(SymbolEqualityComparer.Default);

    /// <summary>Whether the operation puts a fence in front of an endpoint.</summary>
    public static bool RequiresToken(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "RequireFencingToken" };

    public LeaderState At(IOperation place, ISymbol owner)
    {
        for (IOperation inner = place; inner.Parent is { } outer; inner = outer)
        {
            if (Inside(outer, inner) is var leaderState and not LeaderState.Unknown) return leaderState;
        }

        return owner is IMethodSymbol method ? In(method) : LeaderState.Unknown;
    }

    private LeaderState Inside(IOperation outer, IOperation inner) => outer switch
    {
        IConditionalOperation choice when inner != choice.Condition =>
            LeadershipCheck.After(choice.Condition, result: inner == choice.WhenTrue),
        // `while (!lost.IsCancellationRequested)` is how one writes such a loop, and no attempt to protect a write.
        IWhileLoopOperation { Condition: { } condition } loop when inner == loop.Body && !condition.MentionsCancellation() =>
            LeadershipCheck.After(condition, result: true),
        IUsingOperation usage when inner == usage.Body && usage.Locals.Any(Symbols.HoldsLeadership) => LeaderState.Leads,
        IBlockOperation block => After(block.Operations.TakeWhile(statement => statement != inner)),
        IAnonymousFunctionOperation { Symbol: var function } when function.Parameters.Any(Symbols.HoldsLeadership) => LeaderState.Leads,
        IAnonymousFunctionOperation endpoint when IgnoresItsToken(endpoint) => LeaderState.Leads,
        IAnonymousFunctionOperation or ILocalFunctionOperation when UsesCurrentToken(outer) => LeaderState.Leads,
        ILocalFunctionOperation { Symbol: var function } => In(function),
        _ => LeaderState.Unknown,
    };

    /// <summary>Whether the lambda is an endpoint that serves only leaders, and makes no use of the request's token.</summary>
    private static bool IgnoresItsToken(IAnonymousFunctionOperation lambda) =>
        lambda.Ancestors().TakeWhile(outer => outer is not IBlockOperation).Any(RequiresToken)
        && !lambda.Descendants().Any(part => part.Type.IsFencingToken() && !Calls.IsPartOfMessage(part));

    private static LeaderState After(IEnumerable<IOperation> statements) =>
        statements.Reverse().Select(After).FirstOrDefault(leaderState => leaderState != LeaderState.Unknown);

    private static LeaderState After(IOperation statement) => statement switch
    {
        IUsingDeclarationOperation declaration => After(declaration.DeclarationGroup),
        IVariableDeclarationGroupOperation group =>
            group.Declarations.SelectMany(declaration => declaration.Declarators).Any(Wins) ? LeaderState.Leads : LeaderState.Unknown,
        IExpressionStatementOperation { Operation: ISimpleAssignmentOperation assignment } when assignment.Target.Type.IsLeadership() =>
            assignment.Value.IsNull() ? LeaderState.Over : LeaderState.Leads,
        IExpressionStatementOperation { Operation: var expression } => Resigns(expression) ? LeaderState.Over : LeaderState.Unknown,
        IConditionalOperation { WhenFalse: null } choice when Leaves(choice.WhenTrue) =>
            LeadershipCheck.After(choice.Condition, result: false),
        _ => LeaderState.Unknown,
    };

    private static bool Wins(IVariableDeclaratorOperation declarator) =>
        declarator.Symbol.HoldsLeadership() && declarator.GetVariableInitializer() is { Value: var value } && !value.IsNull();

    private static bool Resigns(IOperation expression) =>
        expression.Plain() is IInvocationOperation { TargetMethod.Name: "ResignAsync" or "DisposeAsync", Instance.Type: var type }
            && type.IsLeadership();

    private static bool Leaves(IOperation statement) => statement switch
    {
        IBlockOperation block => block.Operations.LastOrDefault() is { } last && Leaves(last),
        IReturnOperation or IBranchOperation => true,
        IExpressionStatementOperation { Operation: IThrowOperation } or IThrowOperation => true,
        _ => false,
    };

    /// <summary>What holds in the whole method.</summary>
    private LeaderState In(IMethodSymbol method)
    {
        if (_methods.TryGetValue(method, out LeaderState known)) return known;
        _methods[method] = LeaderState.Unknown; // Methods that call each other say nothing about each other.
        return _methods[method] = Leads(method) ? LeaderState.Leads : LeaderState.Unknown;
    }

    private bool Leads(IMethodSymbol method) =>
        method.Parameters.Any(Symbols.HoldsLeadership)
        || (method is { IsStatic: false, MethodKind: not MethodKind.Constructor } && BelongsToLeader(method.ContainingType))
        || UsesToken(method)
        || IsLeadersOwn(method);

    /// <summary>Whether each object of the type is made for one leadership: by the host, or because it keeps one.</summary>
    private bool BelongsToLeader(INamedTypeSymbol type) =>
        registrations.RunsWhileLeader(type)
        || type.GetMembers().Any(member => member is IFieldSymbol { IsReadOnly: true, IsStatic: false } && member.HoldsLeadership())
        || type.InstanceConstructors.Any(constructor => constructor.Parameters.Any(Symbols.HoldsLeadership)
            && constructor.DeclaringSyntaxReferences.Any(reference => reference.GetSyntax() is TypeDeclarationSyntax));

    /// <summary>
    /// Whether the method takes the token from a field or property. A method that also wins a leadership does not lead
    /// everywhere.
    /// </summary>
    private bool UsesToken(IMethodSymbol method)
    {
        IOperation[] operations = [.. bodies.Where(body => SymbolEqualityComparer.Default.Equals(body.Owner, method))
            .SelectMany(body => body.Operations)];
        return operations.Any(operation => IsTokenOfMember(operation) && ReaderOfCurrentToken(operation) is null)
            && !operations.Any(operation => operation is ISimpleAssignmentOperation { Target.Type: var type } && type.IsLeadership());
    }

    private static bool UsesCurrentToken(IOperation function) => function.Descendants().Any(part => ReaderOfCurrentToken(part) == function);

    /// <summary>
    /// The lambda or local function in which the operation reads the token of <c>Leadership.Current</c>, or null. It may be one of
    /// many endpoints, so it says nothing about the method that declares it.
    /// </summary>
    private static IOperation? ReaderOfCurrentToken(IOperation operation) =>
        IsTokenOfMember(operation) && operation.ChildOperations.First().Named()!.ContainingType.IsLeadership()
            ? operation.Ancestors().FirstOrDefault(outer => Calls.Function(outer) is not null)
            : null;

    private static bool IsTokenOfMember(IOperation operation) =>
        operation is IPropertyReferenceOperation { Property.Name: "Token", Instance: IMemberReferenceOperation owner }
            && owner.Type.IsLeadership();

    /// <summary>Whether in this type only the leader's code calls the method. Many are public just for their tests.</summary>
    private bool IsLeadersOwn(IMethodSymbol method)
    {
        LeaderState[] callers = [..
            from body in bodies
            where !SymbolEqualityComparer.Default.Equals(body.Owner, method)
            from operation in body.Operations
            where operation is IInvocationOperation or IMethodReferenceOperation
                && SymbolEqualityComparer.Default.Equals(operation.Named(), method)
            select At(operation, body.Owner)];
        return callers.Length > 0 && callers.All(caller => caller is LeaderState.Leads or LeaderState.Checked);
    }
}
