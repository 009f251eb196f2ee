namespace Tenure.Raft;

/// <summary>Decides how a leader changes the membership, from its configuration and the progress of its followers (§6).</summary>
internal static class Reconfiguration
{
    /// <summary>
    /// Returns the configuration for this change. Only one change is possible at a time. The next one can begin when
    /// the last one is committed and its joint configuration is no longer in effect.
    /// </summary>
    public static ChangeRefusal TryChange(
        RaftState state, Replication replication, ConfigurationChange change, MonotonicTime now, out Configuration next)
    {
        next = state.Configuration;
        if (!state.IsConfigurationCommitted || state.Configuration.IsJoint) return ChangeRefusal.ChangeUnderWay;

        ChangeRefusal refusal = state.Configuration.TryApply(change, out next);
        bool lags = refusal == ChangeRefusal.None && change is PromoteLearner && !IsAbreast(state, replication, change.Member, now);
        return lags ? ChangeRefusal.LearnerLags : refusal;
    }

    /// <summary>
    /// Returns the next configuration that follows automatically from a committed one, if any. A joint configuration is
    /// left, even if another leader began it. A joining member becomes a voter when it has caught up.
    /// </summary>
    public static Configuration? Next(RaftState state, Replication replication, MonotonicTime now)
    {
        Configuration configuration = state.Configuration;
        if (configuration.IsJoint) return configuration.Leave();

        foreach (ClusterMember member in configuration.Members)
            if (member.Suffrage == Suffrage.Joining && IsAbreast(state, replication, member.Id, now))
                return configuration.With(member with { Suffrage = Suffrage.Incoming });
        return null;
    }

    /// <summary>
    /// Whether a learner can become a voter without slowing the others down: it has caught up, and it responds
    /// (dissertation §4.2.1).
    /// </summary>
    private static bool IsAbreast(RaftState state, Replication replication, NodeId learner, MonotonicTime now) =>
        replication.Find(learner) is { HasCaughtUp: true } progress && now < progress.LastContact + state.Options.ElectionTimeoutMax;
}
