using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Tenure.Jobs;

namespace Tenure.EntityFrameworkCore;

/// <summary>Reports a command of a work that writes without a fence, or outside the transaction of its tick or seed.</summary>
internal sealed class WriteCheck(DbCommand command, CommandEventData eventData, Action report, Action? onRead)
{
    /// <summary>Returns null for a command that is protected, only reads, or belongs to no work.</summary>
    /// <param name="command">It is about to run.</param>
    /// <param name="eventData">Its context and its source.</param>
    /// <param name="leader">Null if the context is not fenced here.</param>
    public static WriteCheck? For(DbCommand command, CommandEventData eventData, LeaderContext? leader)
    {
        if (eventData.Context is not { } context) return null;
        ContextState? state = ContextState.Find(context);
        if (state?.Participant is not null) return ForAtomicRun(command, eventData, state.Participant);
        if (ContextState.RunOf(context) is not { Token: var token, Effect: var effect }) return null;
        if (eventData.CommandSource is CommandSource.SaveChanges) UnsavedChanges.OnSaving(context);
        if (RunFlow.IsExempt || state?.IsUnfenced == true) return null;
        TickAttempt? attempt = effect as TickAttempt;
        RetryCheck.OnUsed(context, attempt);
        if (leader is not null && effect is null) return null;

        CheckedTransaction? transaction = CheckedTransaction.Find(command.Connection!, command.Transaction);
        // Npgsql's next transaction on the connection is the same object.
        bool hasTick = transaction?.Claim is not null && state?.Claim?.IsCurrent != false;
        bool isProtected = hasTick || state?.StartingTransaction is not null || FencedTransaction.On(command.Connection!) is not null;
        if (isProtected && effect is not null && eventData.CommandSource is not CommandSource.LinqQuery
            && Writes.SaysWrite(command, eventData))
            effect.Features.Get<UncommittedWrites>().OnWrite(command.Connection!);
        if (isProtected) return null;
        string name = context.GetType().DisplayName();
        bool missesWrites = eventData.CommandSource is CommandSource.LinqQuery or CommandSource.FromSqlQuery
            && effect?.Features.Find<UncommittedWrites>()?.AreHiddenFrom(command.Connection!) == true;
        Action? onRead = missesWrites ? () => WarnOfRead(token, attempt?.Declaration ?? token.Scope, name) : null;
        if (AtomicTransaction.Of(effect) is { IsOpen: true } open)
            onRead = () => open.Outside.OnRead(command.Connection!, Writes.CodeOf(command, context));
        if (!Writes.MayWrite(command, eventData))
        {
            onRead?.Invoke();
            return null;
        }

        if (AtomicTransaction.Of(effect) is { HasCommitted: false } atomic)
            return new(command, eventData, () => atomic.OnWriteBeside($"a {name}"), onRead);
        bool hasCondition = command.CommandText.Contains($"'{token}'", StringComparison.Ordinal)
            && command.CommandText.Contains($"'{Uri.EscapeDataString(token.Scope)}'", StringComparison.Ordinal);
        if (leader is null && transaction is null && !hasCondition && SessionFence.On(command.Connection!) is null)
        {
            WorkServices? host = WorkServices.Of(token);
            return host is null ? null : new(command, eventData, () => WarnOfUnfenced(name, host), onRead);
        }

        return effect is null ? null : new(command, eventData, ReportBeside, onRead);

        void ReportBeside()
        {
            // A former leader must see its refusal.
            leader?.ThrowIfCannotWrite();
            effect.OnWriteBeside(name);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        CallerContext.Leave();
        if (await WritesAsync(cancellationToken)) report();
        else onRead?.Invoke();
    }

    /// <summary>The context's connection checks all else. SQLite ignores the statements that protect a rebuilt table's children.</summary>
    private static WriteCheck? ForAtomicRun(DbCommand command, CommandEventData eventData, Participant participant) =>
        eventData.CommandSource == CommandSource.Migrations && Writes.MayWrite(command, eventData)
        && (participant.Connection.Atomic ?? AtomicTransaction.Of(participant.Connection.Run?.Effect)) is { } atomic
            ? throw atomic.Refuse("change the schema with a migration")
            : null;

    /// <summary>Warns once of a read that misses the writes of the work's transaction.</summary>
    private static void WarnOfRead(FencingToken token, string work, string context) => WorkServices.Of(token)?.Unprotected.Warn(
        (typeof(UncommittedWrites), work, context),
        $"'{work}' reads with an instance of {context} outside its transaction, and so misses what it has written there. Let that "
        + "context join with SetDbConnection and UseTransaction, or use AddAtomicJob, where all scopes join. If the query needs none "
        + "of these writes, run it in ExecuteUnfencedAsync");

    private static void WarnOfUnfenced(string name, WorkServices host) => host.Unprotected.Warn(
        (typeof(DbContext), name),
        $"its work writes with an instance of {name} that is not fenced, so a former leader's write can land. "
        + "Tenure fences it if its connection string names the same server and database, with the same spelling. Behind a pooler "
        + "or in a TransactionScope, it must also come from AddDbContext. For another "
        + $"database, add FenceDbContext<{name}>() to the election. If the write needs no fence, use ExecuteUnfencedAsync");

    /// <summary>
    /// Whether the command writes, by its text or by a function that it calls. The fence takes a doubtful command for a write, but a read
    /// must be neither reported nor refused.
    /// </summary>
    private async Task<bool> WritesAsync(CancellationToken cancellationToken)
    {
        // A range of keys is meant to outlast a rollback.
        if (eventData.CommandSource is CommandSource.ValueGenerator) return false;
        if (Writes.SaysWrite(command, eventData)) return true;
        DbContext context = eventData.Context!;
        string[] calls = [.. QueryText.UncommonCalls(command.CommandText)];
        if (calls.Length == 0) return false;
        ContextState state = ContextState.Find(context) ?? ContextState.Create(context, context.ContextId);
        state.WritingFunctions ??= await ReadWritingFunctionsAsync(context, cancellationToken);
        return calls.Any(state.WritingFunctions.Contains);
    }

    private async Task<HashSet<string>> ReadWritingFunctionsAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (Providers.Find(context) is not { } provider) return [];
        bool needsOther = provider.CatalogTakesSnapshot && command.Transaction is not null;
        await using DbConnection? other = needsOther ? (command.Connection as ICloneable)?.Clone() as DbConnection : null;
        if (other is not null) await other.OpenAsync(cancellationToken);
        return await StoredFunctions.ReadWritersAsync(
            provider, other ?? command.Connection!, other is null ? command.Transaction : null, cancellationToken);
    }
}
