using System.Net;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// Who makes the call that runs now. It flows along with the call's own code, so the services do not pass it on, and
/// <see cref="AuthorizingNode"/> finds it.
/// </summary>
/// <param name="recognise">Finds the caller by the present rules.</param>
internal sealed class CallIdentity(IPAddress machine, Func<AccessRules, Caller> recognise)
{
    private static readonly AsyncLocal<CallIdentity?> Running = new();

    private readonly IPAddress _machine = machine;
    private volatile Caller? _proven;

    /// <summary>Where the call that runs now comes from. It is known only while users are enabled.</summary>
    public static IPAddress Machine => Running.Value?._machine ?? IPAddress.None;

    /// <summary>Returns who makes the call that runs now.</summary>
    public static Caller CallerBy(AccessRules rules) => Running.Value?.Find(rules) ?? Caller.Anonymous;

    /// <summary>From now on, the calling method and all that it calls and awaits act for this caller.</summary>
    public void Enter() => Running.Value = this;

    /// <summary>
    /// Returns the caller. Who has once proven to be a user does not have to do so again in the same call, so a long call
    /// may outlast its token. But the user's rights are looked up each time.
    /// </summary>
    public Caller Find(AccessRules rules)
    {
        if (_proven is { } known) return known;
        Caller caller = recognise(rules);
        if (!caller.User.IsEmpty) _proven = caller;
        return caller;
    }
}
