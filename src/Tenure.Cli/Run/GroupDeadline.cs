namespace Tenure.Cli.Run;

/// <summary>Times that the campaigning process and the guard both use.</summary>
internal static class GroupDeadline
{
    /// <summary>How often the guard gets a new deadline.</summary>
    public static readonly TimeSpan ExtendEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long before the deadline the group is killed. This leaves time for the signal to arrive, and for a late
    /// timer.
    /// </summary>
    public static readonly TimeSpan KillMargin = TimeSpan.FromMilliseconds(150);

    /// <summary>
    /// How long we wait for a former leader's command before we notify the user. After a crash, the command ends within
    /// milliseconds.
    /// </summary>
    public static readonly TimeSpan SayAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How often the lease is renewed: ten times in its duration. A service or a network may fail for seven tenths of
    /// the lease without any effect on the command. The last renewal was up to a tenth earlier, and the command is
    /// asked to end a little more than a tenth before the lease is over.
    /// </summary>
    public static TimeSpan RenewEvery(TimeSpan lease) => lease / 10;

    /// <summary>How long before the deadline the group is asked to end.</summary>
    public static TimeSpan Grace(TimeSpan lease) => (lease / 10) + KillMargin;

    /// <summary>While a renewal is late, a guard would end its command at once, and that would count as a failed run.</summary>
    public static async Task WaitForRenewalAsync(
        Leadership leadership, TimeSpan lease, TimeProvider time, CancellationToken cancellationToken)
    {
        while (leadership.Remaining <= Grace(lease)) await Task.Delay(ExtendEvery, time, cancellationToken);
    }
}
