using Tenure.Explain.Code.Tables;

namespace Tenure.Explain.Code.Gaps;

/// <summary>A call that changes something which other processes see.</summary>
/// <param name="Name">What a reader calls it, such as <c>db.Exec</c>.</param>
/// <param name="OnlyStores">Whether its statement stores the token and does not compare it.</param>
/// <param name="Token">Where the function has a fencing token at hand; -1 if it has none.</param>
internal sealed record Write(int At, string Name, Certainty Certainty, Safety Safety, bool OnlyStores, int Token)
{
    /// <summary>Whether a former leader's write would go through, as far as the code shows.</summary>
    public bool IsOpen => Safety == Safety.None || OnlyStores;
}
