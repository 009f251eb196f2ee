using Tenure.Simulator.Histories;

namespace Tenure.Simulator.Checkers.Linearizability;

/// <summary>
/// The order of completed operations by their revisions. Each change has its own revision. An operation without a change
/// comes after the change whose revision it saw.
/// </summary>
internal static class RevisionOrder
{
    public static List<KeyValueOperation> Of(IEnumerable<KeyValueOperation> operations) => [..
        from operation in operations
        where operation.Response is not null
        orderby operation.Response!.Revision, HasChanged(operation) ? 0 : 1, operation.Invoked
        select operation];

    /// <summary>
    /// Returns what contradicts this order, or null. An operation that began after another one had returned must not
    /// take effect before it, and two changes never have the same revision.
    /// </summary>
    public static string? Check(IEnumerable<KeyValueOperation> history)
    {
        // The operation that began last among those that took effect before the present one. Operations without a
        // change that saw the same revision have no order among themselves.
        KeyValueOperation? latest = null;
        KeyValueOperation? latestHere = null;
        KeyValueOperation? previous = null;
        foreach (KeyValueOperation now in Of(history))
        {
            bool isHere = previous?.Response!.Revision == now.Response!.Revision;
            if (isHere && HasChanged(now)) return $"two changes have the same revision: {previous}, and {now}";
            if (!isHere) latest = Later(latest, latestHere);
            if (latest is not null && now.Returned < latest.Invoked)
                return $"{latest} began after this operation had returned, but has no higher revision: {now}";

            if (HasChanged(now)) latest = Later(latest, now);
            else latestHere = Later(latestHere, now);
            previous = now;
        }

        return null;
    }

    private static KeyValueOperation? Later(KeyValueOperation? one, KeyValueOperation? other) =>
        one is null || (other is not null && other.Invoked > one.Invoked) ? other : one;

    public static bool HasChanged(KeyValueOperation operation)
    {
        if (operation.Response!.IsRefused) return false;
        IReadOnlyList<KeyStep> steps = operation.Response!.Succeeded ? operation.Request.Then : operation.Request.Otherwise;
        for (int i = 0; i < steps.Count; i++)
        {
            if (steps[i].Kind == KeyStepKind.Put) return true;
            if (steps[i].Kind is KeyStepKind.Delete or KeyStepKind.EndLease && operation.Response.Steps[i].Deleted > 0) return true;
        }

        return false;
    }
}
