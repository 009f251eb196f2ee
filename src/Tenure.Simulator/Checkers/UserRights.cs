using Tenure.Raft;
using Tenure.Simulator.Clients;
using Tenure.Simulator.Histories;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks the responses that users get without the log. Each must have been right at one moment, by the keys and the
/// permissions of that moment. For most calls that is a moment of the call. A serializable read or a renewal may use one
/// that is an election timeout older, and a serializable read at a member without a leader any since the member's start.
/// </summary>
internal sealed class UserRights(ReferenceStore reference)
{
    public const string Name = "user-rights";

    /// <summary>For each request, its right responses in their order. Null is a refusal.</summary>
    private readonly Dictionary<UserRequest, List<Period>> _history =
        UserClient.Requests.ToDictionary(request => request, _ => new List<Period> { new(0) });

    private readonly Dictionary<UserRequested, (TimeSpan At, TimeSpan MemberStarted)> _open = [];
    private readonly Dictionary<NodeId, TimeSpan> _started = [];

    /// <summary>Until when each member had no leader; the highest value while that lasts.</summary>
    private readonly Dictionary<NodeId, TimeSpan> _leaderlessUntil = [];

    private bool _hasRules;
    private bool _trustsClocks = true;

    public Violation? Observe(TimeSpan at, Observation observation)
    {
        switch (observation)
        {
            case NodeStarted started:
                (_started[started.Node], _leaderlessUntil[started.Node]) = (at, TimeSpan.MaxValue);
                break;
            case RoleChanged changed when changed.Leader == NodeId.None:
                _leaderlessUntil[changed.Node] = TimeSpan.MaxValue;
                break;
            case RoleChanged changed when _leaderlessUntil.GetValueOrDefault(changed.Node) > at:
                _leaderlessUntil[changed.Node] = at;
                break;
            case ClocksLeftTheBound:
                _trustsClocks = false;
                break;
            case UserRequested question:
                _open[question] = (at, _started.GetValueOrDefault(question.Member));
                break;
            case UserGotResponse responded:
                return CheckResponse(responded.Question, responded.Response);
        }

        return null;
    }

    /// <summary>The store has applied a command, which may have changed the right responses.</summary>
    public void Applied(Command? command, TimeSpan at)
    {
        // Users begin with the rules, and most runs have none.
        if (!(_hasRules |= command is AccessCommand)) return;
        foreach ((UserRequest request, List<Period> periods) in _history)
        {
            long? response = ResponseTo(request);
            if (response == periods[^1].Response) continue;
            periods[^1] = periods[^1] with { Until = at };
            periods.Add(new Period(response));
        }
    }

    private Violation? CheckResponse(UserRequested question, long? response)
    {
        if (!_open.Remove(question, out (TimeSpan At, TimeSpan MemberStarted) requested)) return null;
        TimeSpan recent = _trustsClocks && requested.At - question.ElectionTimeout > requested.MemberStarted
            ? requested.At - question.ElectionTimeout
            : requested.MemberStarted;
        TimeSpan oldest = question.Request.Kind switch
        {
            UserRequestKind.SerializableRead when _leaderlessUntil.GetValueOrDefault(question.Member) >= requested.At =>
                requested.MemberStarted,
            UserRequestKind.SerializableRead or UserRequestKind.Renewal when response is not null => recent,
            _ => requested.At,
        };
        long?[] right =
            [.. _history[question.Request].Where(period => period.Until >= oldest).Select(period => period.Response).Distinct()];
        return right.Contains(response) ? null : new Violation(
            Name, $"{question.Client} got {Text(response)} for {question.Request} at member {question.Member}, but "
                + $"should get {string.Join(" or ", right.Select(Text))}");
    }

    private static string Text(long? response) => response is null ? "a refusal" : $"revision {response}";

    private long? ResponseTo(UserRequest request) => request.Kind switch
    {
        // A renewal needs the same rights as the end of the lease, and a change of members the same as one of the rules.
        UserRequestKind.Renewal => reference.Allows(UserClient.Caller, new LeaseRevokeCommand(new LeaseId(UserClient.Lease))) ? 0 : null,
        UserRequestKind.MemberChange => reference.Allows(UserClient.Caller, new AccessCommand(AccessAction.Disable)) ? 0 : null,
        UserRequestKind.Count => reference.Read(UserClient.Caller, request.Key) is { } revision ? Math.Sign(revision) : null,
        _ => reference.Read(UserClient.Caller, request.Key),
    };

    private sealed record Period(long? Response)
    {
        public TimeSpan Until { get; init; } = TimeSpan.MaxValue;
    }
}
