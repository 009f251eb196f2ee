using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore;

/// <summary>The guards of a context's model, in its database.</summary>
internal static class DatabaseGuards
{
    public static async Task CreateAsync(DbContext context, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (Providers.IsInMemory(context.Database)) return;
        IReadOnlyList<MigrationCommand> commands = context.GetService<IMigrationsSqlGenerator>()
            .Generate([.. ModelGuards.Of(context.Model).Select(guarded => GuardModelDiffer.Operation(guarded, isRemoved: false))]);
        await context.GetService<IMigrationCommandExecutor>()
            .ExecuteNonQueryAsync(commands, context.GetService<IRelationalConnection>(), cancellationToken);
    }

    /// <summary>Builds the model, which can take longer than the host waits for <see cref="CheckAsync"/>.</summary>
    /// <exception cref="NotSupportedException">The model declares a guard that cannot be enforced.</exception>
    /// <exception cref="UnfitFenceException">The model and the fence disagree about the kind or the table of fences.</exception>
    public static void CheckModel(DbContext context, SqlFence fence, IServiceProvider host)
    {
        foreach (GuardedTable guarded in Declared(context))
        {
            ThrowIfMistaken(guarded, fence);
            foreach (GuardWriter writer in guarded.Rule.Writers)
            {
                if (FindFix(writer.Name, fence, host) is not { } fix) continue;
                throw new UnfitFenceException(
                    FenceProblem.WrongScope,
                    $"The guard of {guarded.Table.DisplayName()} accepts the tokens of '{writer.Name}', but {fix}");
            }
        }
    }

    /// <summary>Checks at startup that the guards exist, but not whom they accept: a migration may be ahead of this replica.</summary>
    /// <exception cref="UnfitFenceException">A guard is missing, or would refuse the fence's writes.</exception>
    public static async Task CheckAsync(DbContext context, DbConnection connection, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (Declared(context) is [var first, ..] && ProviderOf(context).FindPoolFix(connection) is string fix)
            throw new UnfitFenceException(FenceProblem.NotProvisioned, $"{first.Table.DisplayName()} is guarded: {fix}");
        if (await DescribeMissingAsync(context, connection, cancellationToken) is { } problem)
            throw new UnfitFenceException(FenceProblem.NotProvisioned, problem);
    }

    /// <summary>Covers what the start did not see: a tenant's database, or one that was down. The work's own writes are fenced.</summary>
    public static async Task WarnAsync(DbContext context, DbConnection connection, SqlFence fence, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (await DescribeMissingAsync(context, connection, cancellationToken) is { } problem)
            context.GetService<ILoggerFactory>().CreateLogger(WorkServiceLogMessages.Category).TableNotGuarded(fence.Scope, problem);
    }

    private static async Task<string?> DescribeMissingAsync(DbContext context, DbConnection connection, CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach (GuardedTable guarded in Declared(context))
        {
            TableGuard guard = guarded.InSql(context.GetService<ISqlGenerationHelper>());
            bool exists = await ProviderOf(context).Guards.ExistsAsync(connection, guard, cancellationToken);
            if (!exists) missing.Add(guarded.Table.DisplayName());
        }

        if (missing.Count == 0) return null;
        string database = ProviderOf(context).DatabaseName(connection);
        return $"The model of {context.GetType().Name} declares a guard for {string.Join(", ", missing)}, but the database '{database}' "
            + "lacks it. Apply a migration that adds it. If it was dropped or disabled, call Database.CreateGuardsAsync() once.";
    }

    private static SqlProvider ProviderOf(DbContext context) => Providers.ForGuards(context.Database.ProviderName);

    private static List<GuardedTable> Declared(DbContext context)
    {
        try
        {
            return ModelGuards.Of(context.Model);
        }
        catch (Exception exception) when (exception is not NotSupportedException)
        {
            // The model may need a tenant. Any other failure repeats in each use of the context.
            return [];
        }
    }

    /// <summary>A writer that this host does not run may belong to another service.</summary>
    private static string? FindFix(string writer, SqlFence fence, IServiceProvider host)
    {
        Registration? election = Registry.Of(host).Find(writer);
        if (election is null && string.Equals(writer, fence.Scope, StringComparison.OrdinalIgnoreCase))
            return $"the election's name is '{fence.Scope}'. Names are case-sensitive: correct one of them.";
        bool hasUnfencedWork = election?.Workload?.Leads == true && !election.HasFence;
        return hasUnfencedWork ? "that election has no fence. Add FenceDbContext or WithSqlFence to it." : null;
    }

    private static void ThrowIfMistaken(GuardedTable guarded, SqlFence fence)
    {
        List<GuardWriter> named = [.. guarded.Rule.Writers.Where(writer => writer.Name == fence.Scope)];
        if (named.Count == 0 || (named.Any(writer => writer.IsGroup == fence.IsGroup) && guarded.Rule.Fences == fence.TableName)) return;
        throw new UnfitFenceException(
            FenceProblem.WrongScope,
            $"The guard of {guarded.Table.DisplayName()} would refuse every token of '{fence.Scope}'. Declare it with "
            + $"{(fence.IsGroup ? "WrittenOnlyByGroup" : "WrittenOnlyByLeader")}, and with the same options as FenceDbContext.");
    }
}
