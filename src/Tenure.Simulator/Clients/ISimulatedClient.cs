namespace Tenure.Simulator.Clients;

/// <summary>A client of the cluster on its own machine.</summary>
internal interface ISimulatedClient
{
    /// <summary>
    /// The longest time without a response. A new leader needs up to three election timeouts, and a client may then
    /// still be waiting for a response that will never come.
    /// </summary>
    static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(3.4);

    string Name { get; }

    /// <summary>
    /// Since when the client has waited for a response that the cluster must give; null if it is not waiting. It repeats
    /// its request, so a healthy cluster responds soon.
    /// </summary>
    TimeSpan? WaitingSince { get; }

    void Start();

    /// <summary>Starts nothing new, and completes what has begun.</summary>
    void Rest();
}
