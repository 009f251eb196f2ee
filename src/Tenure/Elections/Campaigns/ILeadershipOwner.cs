namespace Tenure;

/// <summary>What ends a <see cref="Leadership"/>: the candidacy of an election, or the run of a partition.</summary>
internal interface ILeadershipOwner
{
    /// <summary>The deadline has passed, but the leadership has not been ended yet.</summary>
    void Wake();

    /// <inheritdoc cref="Leadership.HandOver"/>
    void HandOver();

    /// <summary>The work has made no progress for this time.</summary>
    void Stall(TimeSpan timeout);

    /// <summary>Ends a leadership, whether it still lasts or is already lost. It is called once.</summary>
    Task ResignAsync(Leadership leadership);
}
