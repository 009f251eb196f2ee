using Tenure.Node;
using Tenure.Simulator.Histories;
using Tenure.Simulator.Hosts;
using Tenure.Store;

namespace Tenure.Simulator.Clients;

/// <summary>Converts requests of a history into calls, and replies into responses of a history.</summary>
internal static class KeyValueCalls
{
    /// <summary>A single get reads from a root. Everything else goes through the log.</summary>
    public static NodeCall ToCall(KeyValueRequest request) => request switch
    {
        { Conditions: [], Then: [{ Kind: KeyStepKind.Get } get] } =>
            new ReadCall(new RangeQuery(Texts.Range(get.Key)), IsLinearizable: true),
        { Conditions: [], Then: [var step] } => new ProposeCall(ToOperation(step)),
        _ => new ProposeCall(new TransactionCommand(
            [.. request.Conditions.Select(condition => new Comparison(
                Texts.Range(condition.Key), ComparisonTarget.Version, ComparisonOperator.Equal, condition.Version, Bytes.Empty))],
            [.. request.Then.Select(ToOperation)],
            [.. request.Otherwise.Select(ToOperation)])),
    };

    public static KeyValueResponse ToResponse(CommandResult result) => result switch
    {
        TransactionResult transaction =>
            new KeyValueResponse(transaction.Succeeded, transaction.Revision.Value, [.. transaction.Results.Select(ToStep)]),
        CommandFailure refusal => new KeyValueResponse(false, refusal.Revision.Value, []) { IsRefused = true },
        _ => new KeyValueResponse(true, result.Revision.Value, [ToStep(result)]),
    };

    /// <summary>Whether the reply says that nothing happened, for a reason that is not in the keys.</summary>
    public static bool SaysNothingHappened(NodeReply? reply) =>
        reply is RefusedReply or FailureReply { Failure: NodeFailure.TooManyRequests or NodeFailure.Unavailable }
            or CommandReply { Result: CommandFailure { Error: StoreError.NoSpace } };

    private static Operation ToOperation(KeyStep step) => step.Kind switch
    {
        KeyStepKind.Get => new RangeQuery(Texts.Range(step.Key)),
        KeyStepKind.Put => new PutCommand(Texts.Key(step.Key), Texts.Key(step.Value)) { Lease = new LeaseId(step.Lease) },
        _ => new DeleteRangeCommand(Texts.Range(step.Key)),
    };

    private static StepResponse ToStep(CommandResult result) => result switch
    {
        RangeResult { KeyValues: [var found] } => new StepResponse(View(found)),
        DeleteRangeResult delete => new StepResponse(null, delete.Deleted),
        _ => new StepResponse(null),
    };

    private static KeyView View(KeyValue found) =>
        new(found.Value.ToString(), found.CreateRevision.Value, found.ModRevision.Value, found.Version, found.Lease.Value);
}
