using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>Restates the error about a missing fence with the methods of this package.</summary>
internal static class MissingFence
{
    public static FenceException Of(DbContext context, SqlFence fence, FenceException cause, string advice = "")
    {
        string kind = fence.IsGroup ? "group" : "election";
        string create = fence.IsGroup ? "CreateGroupFence" : "CreateFence";
        string reset = cause.InnerException is null ? $" {TenureTables.ResetAdvice}" : "";
        string list = $"{(fence.IsGroup ? "Groups" : "Fences")} = [\"{fence.Scope}\"]";
        string model = ModelTables.AreDeclaredIn(context.Model)
            ? $"The model's HasTenureTables needs {list} and a migration, because EnsureCreated skips a database that has any table."
            : $"To create {fence.TableName} and all other tables, migrate with modelBuilder.HasTenureTables(new() {{ {list} }}).";
        return new FenceException(
            cause.Problem,
            $"The database '{context.Database.GetDbConnection().Database}' of {context.GetType().Name} has no fence for the {kind} "
            + $"'{fence.Scope}'. Create it once: call migrationBuilder.{create}(\"{fence.Scope}\") in a migration, or "
            + $"Database.{create}Async(\"{fence.Scope}\") after EnsureCreated. {model} "
            + $"If a migration does so, apply it, for example with RunAtStartup.{reset}{advice}",
            cause);
    }
}
