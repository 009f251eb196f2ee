namespace Tenure.Sql;

/// <summary>
/// Replaces a connection that elections keep. An open connection stays with its server when the application moves to
/// another, so its candidates would lead beside those that connect later.
/// </summary>
internal static class ConnectionReplacement
{
    /// <summary>The interval if the application may move at any time, and the longest pause after a failure.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>Calls <paramref name="replace"/> after each interval, on a thread that may block.</summary>
    /// <param name="interval">Null if the application keeps its connections for ever.</param>
    /// <param name="replace">Opens the new connection before it gives up the old one, so that no renewal waits for it.</param>
    public static void Start(TimeSpan? interval, Action replace, CancellationToken stopping)
    {
        if (interval is not { } usual) return;
        // The connections belong to no election, so they use no election's clock.
        ElectionRuntime machine = ElectionRuntime.Of(null);
        _ = machine.Run(async () =>
        {
            TimeSpan pause = usual;
            while (await machine.TryDelayAsync(pause, stopping))
            {
                try
                {
                    await machine.RunBlocking(replace);
                    pause = usual;
                }
                catch (Exception)
                {
                    // The old connection keeps working if the server or the pool is full, or the password has changed.
                    pause = usual < RecheckInterval ? usual : RecheckInterval;
                }
            }
        });
    }
}
