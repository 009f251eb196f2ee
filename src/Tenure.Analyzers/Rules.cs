using Microsoft.CodeAnalysis;

namespace Tenure.Analyzers;

/// <summary>The rules. Each has a page in docs/rules.</summary>
internal static class Rules
{
    private const string Category = "Fencing";

    public static readonly DiagnosticDescriptor UnfencedWrite = new(
        "TEN0001",
        "Send the fencing token with every write of the leader",
        "'{0}' gets no fencing token, so nothing refuses this write if another process leads by now; "
        + "write through a fence that gets Leadership.Token",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0001"));

    public static readonly DiagnosticDescriptor CheckedWrite = new(
        "TEN0002",
        "Send the fencing token instead of checking the leadership",
        "The leadership can be lost between the check and '{0}', and only a fencing token lets the resource refuse the write",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0002"));

    public static readonly DiagnosticDescriptor ForgottenToken = new(
        "TEN0003",
        "Pass the fencing token on",
        "This method accepts the fencing token '{0}' but does not pass it to '{1}'",
        Category,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0003"));

    public static readonly DiagnosticDescriptor LossIgnored = new(
        "TEN0004",
        "Stop when the leadership is lost",
        "This loop continues when the leadership is lost, because no call in it gets '{0}'",
        Category,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0004"));

    public static readonly DiagnosticDescriptor LossSwallowed = new(
        "TEN0005",
        "Exit the loop when the leadership is lost",
        "This clause also catches the exception that signals the lost leadership, so the loop continues",
        Category,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0005"));

    public static readonly DiagnosticDescriptor RefusalRetried = new(
        "TEN0006",
        "Do not retry a refused write",
        "Handling '{0}' also retries a FenceRefusedException, and the fence refuses this token every time; exclude that exception",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0006"));

    public static readonly DiagnosticDescriptor ConditionAsParameter = new(
        "TEN0007",
        "Do not pass the fence's condition as a parameter",
        "The fence's condition is SQL text, but here it becomes a parameter, so the statement fails or changes no row; "
        + "put it into the text of a raw statement",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0007"));

    public static readonly DiagnosticDescriptor BuilderCallThrows = new(
        "TEN0008",
        "Give each kind of work its own builder",
        "'{0}' always throws after '{1}'; give this work its own AddLeaderElection",
        "Usage",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: RulePages.Address("TEN0008"));
}
