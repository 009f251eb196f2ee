namespace Tenure;

/// <summary>Whether a candidate leads before others; see <see cref="LeaderElectionOptions.Preference"/>.</summary>
public enum Preference
{
    /// <summary>The candidate never asks others to hand over, and never hands over itself.</summary>
    None,

    /// <summary>
    /// The candidate leads whenever it can. While it waits, a standby that leads hands over to it. A preferred
    /// candidate never hands over itself, not even to another preferred one.
    /// </summary>
    Preferred,

    /// <summary>The candidate leads only while no preferred candidate waits.</summary>
    Standby,
}
