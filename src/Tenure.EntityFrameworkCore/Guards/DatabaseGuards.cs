using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>The guards of a context's model, in its database.</summary>
internal static class DatabaseGuards
{
    private const string Annotation = "Tenure:DeclaredGuards";

    /// <summary>Returns null if the model has no guards.</summary>
    public static DeclaredGuards? Find(DbContext context) => ModelOf(context)?.GetOrAddRuntimeAnnotationValue(
        Annotation, static first => ModelGuards.Of(first!.Model) is [_, ..] tables ? new DeclaredGuards(first, tables) : null, context);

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
        foreach (GuardedTable guarded in ModelGuards.Of(ModelOf(context)))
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
    public static async Task CheckAsync(
        DbContext context, DbConnection connection, SqlFence fence, CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (Find(context) is not { } guards) return;
        if (guards.Provider.FindPoolFix(connection) is string fix)
            throw new UnfitFenceException(FenceProblem.NotProvisioned, $"{guards.Tables} is guarded: {fix}");
        var (problem, hidden) =
            await guards.CompareAsync(connection, transaction: null, needsTables: true, cancellationToken);
        if (problem is not null) throw new UnfitFenceException(FenceProblem.NotProvisioned, problem);
        // The monitor warns of these, and only once.
        if (hidden.Count > 0 && GuardMonitor.Of(fence) is { } monitor)
            await monitor.VisitAsync(context, connection, mayHaveChangedSchema: false, cancellationToken);
    }

    private static IModel? ModelOf(DbContext context)
    {
        try
        {
            return context.Model;
        }
        catch (Exception exception) when (exception is not NotSupportedException)
        {
            // The model may need a tenant. Any other failure repeats in each use of the context.
            return null;
        }
    }

    /// <summary>
    /// Returns advice if this host's configuration keeps a guard's writer from writing; otherwise null. A writer that this host does not
    /// run may belong to another service.
    /// </summary>
    private static string? FindFix(string writer, SqlFence fence, IServiceProvider host)
    {
        Registration? election = Registration.Find(host, writer);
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
