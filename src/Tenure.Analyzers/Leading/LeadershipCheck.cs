using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Tenure.Analyzers;

/// <summary>Understands conditions that check whether this process leads.</summary>
internal static class LeadershipCheck
{
    private static readonly Regex LeaderName = new(
        "^_?(is|am|has|are)?(I|We|The)?(Leader|Leading|Leadership|Master|Primary)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);

    /// <summary>What a program knows if the condition has this result.</summary>
    public static LeaderState After(IOperation condition, bool result) => condition.Plain() switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } not => After(not.Operand, !result),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalAnd } both => result ? Either(both, result) : LeaderState.Unknown,
        IBinaryOperation { OperatorKind: BinaryOperatorKind.ConditionalOr } either => result ? LeaderState.Unknown : Either(either, result),
        var check => Leads(check) is { } leads ? (leads == result ? LeaderState.Checked : LeaderState.Over) : LeaderState.Unknown,
    };

    private static LeaderState Either(IBinaryOperation conditions, bool result) =>
        After(conditions.LeftOperand, result) is var left and not LeaderState.Unknown ? left : After(conditions.RightOperand, result);

    /// <summary>
    /// Whether the program leads if the condition is true; null if the condition checks something else.
    /// </summary>
    private static bool? Leads(IOperation check) => check switch
    {
        IIsPatternOperation { Value: var value, Pattern: var pattern } when IsSign(value) is { } sign => IsNull(pattern) != sign,
        IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals, LeftOperand: var left, RightOperand: var right }
            when right.IsNull() => !IsSign(left),
        IBinaryOperation { OperatorKind: BinaryOperatorKind.NotEquals, LeftOperand: var left, RightOperand: var right }
            when right.IsNull() => IsSign(left),
        IBinaryOperation comparison => Compares(comparison),
        IPropertyReferenceOperation { Property.Name: "IsCancellationRequested", Instance: { } signal } when signal.IsLost() => false,
        IMemberReferenceOperation or IInvocationOperation => IsLeader(check.Named()!) ? true : null,
        _ => null,
    };

    /// <summary>
    /// Whether the program leads if the value is not null. A leadership says so, and the reason of a loss says the
    /// opposite.
    /// </summary>
    private static bool? IsSign(IOperation value) => value.Plain() switch
    {
        { Type: var type } when type.IsLeadership() => true,
        IPropertyReferenceOperation { Property: { Name: "LossReason", ContainingType: var type } } when type.IsLeadership() => false,
        _ => null,
    };

    private static bool IsNull(IPatternOperation pattern) => pattern switch
    {
        INegatedPatternOperation not => !IsNull(not.Pattern),
        IConstantPatternOperation constant => constant.Value.IsNull(),
        _ => false,
    };

    private static bool? Compares(IBinaryOperation comparison)
    {
        bool left = HasRemaining(comparison.LeftOperand);
        if (!left && !HasRemaining(comparison.RightOperand)) return null;
        return comparison.OperatorKind switch
        {
            BinaryOperatorKind.GreaterThan or BinaryOperatorKind.GreaterThanOrEqual => left,
            BinaryOperatorKind.LessThan or BinaryOperatorKind.LessThanOrEqual => !left,
            BinaryOperatorKind.NotEquals => true,
            BinaryOperatorKind.Equals => false,
            _ => null,
        };
    }

    private static bool HasRemaining(IOperation value) => value.DescendantsAndSelf().Any(part =>
        part is IPropertyReferenceOperation { Property: { Name: "Remaining", ContainingType: var type } } && type.IsLeadership());

    /// <summary>
    /// Whether the name says that it reports who leads, and it is a member of a class that has a leadership.
    /// </summary>
    private static bool IsLeader(ISymbol member) =>
        LeaderName.IsMatch(member.Name)
            && member.ContainingType.GetMembers().Any(other => other is IFieldSymbol field && field.Type.IsLeadership());
}
