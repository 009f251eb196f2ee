using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>Restates the error about a missing fence with the methods of this package.</summary>
internal static class MissingFence
{
    public static FenceException Of(DbContext context, SqlFence fence, FenceException cause)
    {
        string kind = fence.IsGroup ? "group" : "election";
        string create = fence.IsGroup ? "CreateGroupFence" : "CreateFence";
        string migration = ModelTables.AreDeclaredIn(context.Model)
            ? $"apply a migration with {(fence.IsGroup ? "Groups" : "Fences")} = [\"{fence.Scope}\"] in HasTenureTables"
            : $"call migrationBuilder.{create}(\"{fence.Scope}\") in a migration and apply it";
        string call = fence.IsGroup
            ? $"SqlFence.ForGroup(\"{fence.Scope}\").ProvisionAsync"
            : $"Database.CreateFenceAsync(\"{fence.Scope}\")";
        return new FenceException(
            cause.Problem,
            $"The database '{context.Database.GetDbConnection().Database}' of {context.GetType().DisplayName()} has no fence for "
            + $"the {kind} '{fence.Scope}'. Create it once: {migration}, or call {call}. {ScriptAdvice.OtherCauses}",
            cause);
    }
}
