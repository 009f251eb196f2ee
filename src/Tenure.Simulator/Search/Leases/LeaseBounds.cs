namespace Tenure.Simulator.Search.Leases;

/// <summary>
/// The limits of the search. Everything else is unlimited. Messages arrive in any order or never, but none arrives
/// twice, as on a connection.
/// </summary>
/// <param name="Steps">How many steps of <see cref="LeaseClocks.Step"/> pass. Within a step, events may happen in any
/// order.</param>
/// <param name="Late">How many messages may be on their way when time passes. They may take any number of steps.</param>
/// <param name="Pauses">How many times a candidate's process is paused, for any time. Otherwise it reads its clock
/// in every step, as the grantor does.</param>
/// <param name="Campaigns">How many campaigns the two candidates start together.</param>
/// <param name="Resignations">How many times a candidate resigns.</param>
/// <param name="Failovers">How many times another member of the cluster becomes the grantor.</param>
internal sealed record LeaseBounds(int Steps, int Late, int Pauses, int Campaigns, int Resignations, int Failovers)
{
    public override string ToString() =>
        $"2 candidates, {Steps} steps of a tenth of the lease, {Late} delayed messages at a time, {Pauses} pauses, "
        + $"{Campaigns} campaigns, {Resignations} resignations, {Failovers} failovers, clocks at both ends of their bound";
}
