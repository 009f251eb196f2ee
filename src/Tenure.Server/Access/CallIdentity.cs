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

    /// <summary>The user, with its password, in the last rules that accepted the proof.</summary>
    private volatile AccessUser? _accepted;

    /// <summary>Where the call that runs now comes from. It is known only while users are enabled.</summary>
    public static IPAddress Machine => Running.Value?._machine ?? IPAddress.None;

    /// <summary>Returns who makes the call that runs now.</summary>
    public static Caller CallerBy(AccessRules rules) => Running.Value?.Find(rules) ?? Caller.Anonymous;

    /// <summary>
    /// Does the same with rules that are recent enough to decide about the call. Once they have accepted the caller, the
    /// call lasts as long as the password, even if that is set again, which ends the token.
    /// </summary>
    public static Caller AcceptBy(AccessRules rules)
    {
        Caller caller = CallerBy(rules);
        if (Running.Value is { } call && rules.Users.GetValueOrDefault(caller.User) is { } user && user.Since <= caller.KnownAt)
            call._accepted = user;
        return caller;
    }

    /// <summary>From now on, the calling method and all that it calls and awaits act for this caller.</summary>
    public void Enter() => Running.Value = this;

    /// <summary>
    /// Returns the caller. Who has once proven to be a user does not have to do so again in the same call, so a long call
    /// may outlast its token. But the user's rights are looked up each time.
    /// </summary>
    public Caller Find(AccessRules rules)
    {
        if (_proven is { } known) return Renewed(known, rules);
        Caller caller = recognise(rules);
        if (!caller.User.IsEmpty) _proven = caller;
        return caller;
    }

    private Caller Renewed(Caller caller, AccessRules rules)
    {
        if (rules.Users.GetValueOrDefault(caller.User) is not { } user || user.Since <= caller.KnownAt) return caller;
        bool hasSamePassword = !user.Password.Value.IsEmpty && user.Password == _accepted?.Password;
        return hasSamePassword ? caller with { KnownAt = user.Since } : caller;
    }
}
