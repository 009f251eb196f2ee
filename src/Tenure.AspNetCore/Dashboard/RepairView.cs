using System.Security.Cryptography;
using System.Text;

namespace Tenure.AspNetCore;

/// <summary>The plan of a repair, as the page shows it.</summary>
/// <param name="Plan">Identifies its steps. Any replica may get the request to apply them, and makes the plan again.</param>
/// <param name="Compared">See <see cref="RepairPlan.Compared"/>.</param>
/// <param name="Steps">See <see cref="RepairPlan.Steps"/>.</param>
/// <param name="Omissions">See <see cref="RepairPlan.Omissions"/>.</param>
internal sealed record RepairView(string Plan, int Compared, IReadOnlyList<RepairStep> Steps, IReadOnlyList<string> Omissions)
{
    public static RepairView Of(RepairPlan plan)
    {
        // Tokens and early ticks change by themselves, but no tick may be run or dismissed that the operator has not seen.
        IEnumerable<string> steps = plan.Steps.Select(step =>
            step.Problem == Jobs.JobFinding.EffectsLost ? step.ToString() : $"{step.Name} {step.Problem}");
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', steps)));
        return new(Convert.ToHexStringLower(hash), plan.Compared, plan.Steps, plan.Omissions);
    }
}
