using Tenure.Protocols.Schedules;

namespace Tenure.Tests;

/// <summary>Plans for tests that have no election.</summary>
internal static class UsualPlan
{
    public static SchedulePlan ToPlan(this ScheduleOptions options)
    {
        using LeaderElection candidate = LeaderElection.CreateInMemory("plan", new InMemoryElections());
        return options.ToPlan(candidate);
    }
}
