namespace Tenure;

/// <summary>The state of a fence.</summary>
/// <param name="Scope">The election whose tokens the fence accepts.</param>
/// <param name="Highest">The highest token that the fence has accepted, or null if it has not accepted any.</param>
public sealed record FenceStatus(string Scope, FencingToken? Highest)
{
    /// <summary>
    /// The rule of all fences: the token belongs to the fence's election, and its number is higher than the highest so
    /// far, or equal and from the same holder.
    /// </summary>
    public bool Accepts(FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        return Refusal(token) is null;
    }

    /// <summary>
    /// Applies <see cref="Accepts"/> in a fence of your own. A refusal appears in the log and the metrics of the token's
    /// election. Check the token, store it and write in one atomic step.
    /// </summary>
    /// <exception cref="FenceRefusedException">A fence in this state refuses the token.</exception>
    public void ThrowIfRefused(FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(token);
        if (Refusal(token) is { } problem) throw FenceRefusedException.By("custom", problem, token, this);
    }

    /// <summary>Returns null if the fence accepts the token, and otherwise the reason for the refusal.</summary>
    internal FenceProblem? Refusal(FencingToken token)
    {
        if (token.Scope != Scope) return FenceProblem.WrongScope;
        if (Highest is null || token.Number > Highest.Number) return null;
        if (token.Number < Highest.Number) return FenceProblem.StaleToken;
        return token.Holder == Highest.Holder ? null : FenceProblem.HeldByAnother;
    }
}
