using Tenure.Node;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Mapping;
using Tenure.Server.Responses;
using Tenure.Server.Maintenance;
using Tenure.Store;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;

namespace Tenure.Server.Services;

/// <summary>
/// Sends commands to the log. A command that is wrong regardless of the store's state is refused here, before it costs
/// the cluster anything.
/// </summary>
internal sealed class Proposals(IClusterNode node, SpaceQuota? quota = null, ServerLimits? limits = null, KvResponses? responses = null)
{
    /// <summary>A command is costly if every member has to visit more keys than this to apply it.</summary>
    private const int MaxCheapCost = ScanRunner.MaxInlineCost;

    /// <summary>Costly commands take turns, so that the loop never has to apply many of them without a pause.</summary>
    private readonly SemaphoreSlim _costlyTurn = new(1);

    private readonly ServerLimits _limits = limits ?? new ServerLimits();

    /// <summary>Sends a command through the log, and returns the result from this member's store.</summary>
    /// <param name="length">The length of the client's request in bytes.</param>
    public async ValueTask<GrpcReply<TResult>> RunAsync<TResult>(Command command, int length, CancellationToken cancellationToken)
        where TResult : CommandResult
    {
        if (Refuse(command, length) is { } refusal) return refusal;
        if (responses is not null && command is TransactionCommand transaction && transaction.CountReads() > 1
            && await responses.RefuseAsync(node.Root, transaction, cancellationToken) is { } tooLong) return tooLong;

        using SpaceQuota.Reservation? space = quota is null
            ? default(SpaceQuota.Reservation)
            : await quota.ReserveAsync(command, node, cancellationToken);
        if (space is null) return EtcdErrors.NoSpace;
        bool isCostly = command is DeleteRangeCommand or TransactionCommand && node.Root.ApplyCost(command, MaxCheapCost) > MaxCheapCost;
        if (isCostly) await _costlyTurn.WaitAsync(cancellationToken);
        try
        {
            if (quota is not null && await quota.RefuseDeletionsAsync(command, cancellationToken) is { } tooMany) return tooMany;
            // The command is applied even if its client gives up, so its turn must last until then.
            return Expect<TResult>(await node.ProposeAsync(command, isCostly ? CancellationToken.None : cancellationToken));
        }
        finally
        {
            if (isCostly) _costlyTurn.Release();
        }
    }

    /// <summary>Does the same for a small command that the server itself has created.</summary>
    public ValueTask<GrpcReply<TResult>> RunAsync<TResult>(Command command, CancellationToken cancellationToken)
        where TResult : CommandResult =>
        RunAsync<TResult>(command, length: 0, cancellationToken);

    /// <summary>Converts the result to the expected type, or to a failure if the store has refused the command.</summary>
    public static GrpcReply<TResult> Expect<TResult>(CommandResult result)
        where TResult : CommandResult =>
        result switch
        {
            TResult expected => expected,
            CommandFailure failure => Failures.ToStatus(failure.Error),
            _ => throw new InvariantException($"The store returned a {result.GetType().Name}, but a {typeof(TResult).Name} was expected."),
        };

    /// <summary>
    /// Executes a transaction that only reads. In the log, it would hold up the loop of every member, and again after each
    /// restart.
    /// </summary>
    public async ValueTask<GrpcReply<TransactionResult>> ReadAsync(
        TransactionCommand transaction, int length, bool isSerializable, CancellationToken cancellationToken)
    {
        if (Refuse(transaction, length) is { } refusal) return refusal;
        StoreRoot root = await (isSerializable ? node.ReadLocalAsync(transaction, cancellationToken) : node.ReadAsync(cancellationToken));
        CommandResult result = await ReadAsync(root, transaction, cancellationToken);

        // The client may have its revision from a response that the leader has decided for this member.
        if (isSerializable && result is CommandFailure { Error: StoreError.FutureRevision })
            result = await ReadAsync(await node.ReadOrFallBackAsync(cancellationToken), transaction, cancellationToken);
        return Expect<TransactionResult>(result);
    }

    private ValueTask<CommandResult> ReadAsync(StoreRoot root, TransactionCommand transaction, CancellationToken cancellationToken)
    {
        bool isCostly = root.ApplyCost(transaction, MaxCheapCost) > MaxCheapCost;
        return (responses?.Scans ?? ScanRunner.Inline).RunAsync(isCostly, () => root.Read(transaction), cancellationToken);
    }

    private GrpcStatus? Refuse(Command command, int length)
    {
        if (CommandRules.Check(command, _limits.Operations) is { } error) return Failures.ToStatus(error);
        if (length > _limits.RequestLength) return EtcdErrors.RequestTooLarge;
        return command is TransactionCommand transaction && transaction.CountReads() > _limits.Reads ? EtcdErrors.TooManyOperations : null;
    }
}
