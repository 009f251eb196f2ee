using Tenure.Simulator.Clients;
using Tenure.Simulator.Histories;
using Tenure.Simulator.World;
using Tenure.Store;

namespace Tenure.Simulator.Checkers;

/// <summary>
/// Checks what users hear without the log. A read or a refusal must have been right at one moment between question and
/// answer, by the keys and the permissions of that moment.
/// </summary>
internal sealed class UserRights(ReferenceStore reference)
{
    public const string Name = "user-rights";

    private readonly Dictionary<UserAsked, HashSet<long?>> _rightAnswers = [];

    public Violation? Asked(UserAsked question)
    {
        _rightAnswers[question] = [AnswerTo(question)];
        return null;
    }

    /// <summary>The store has applied a command, so there may be one more right answer to each open question.</summary>
    public void Applied()
    {
        foreach ((UserAsked question, HashSet<long?> answers) in _rightAnswers) answers.Add(AnswerTo(question));
    }

    public Violation? Answered(UserAsked question, long? answer)
    {
        if (!_rightAnswers.Remove(question, out HashSet<long?>? right) || right.Contains(answer)) return null;
        // A member renews a lease by the rules that it knows, and asks for newer ones only before it refuses.
        if (question.Key is null && answer is not null) return null;
        return new Violation(
            Name, $"{question.Client} got {Text(answer)} for {question.Key ?? $"lease {question.Lease:x}"}, but should get {string.Join(" or ", right.Select(Text))}");
    }

    private static string Text(long? answer) => answer is null ? "a refusal" : $"revision {answer}";

    private long? AnswerTo(UserAsked question)
    {
        Caller user = Caller.Certified(question.User);
        // A renewal needs the same rights as the end of the lease.
        if (question.Key is null) return reference.Allows(user, new LeaseRevokeCommand(new LeaseId(question.Lease))) ? 0 : null;
        return reference.Read(user, question.Key);
    }
}
