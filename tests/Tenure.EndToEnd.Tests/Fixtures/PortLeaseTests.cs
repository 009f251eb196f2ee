namespace Tenure.EndToEnd.Tests.Fixtures;

public sealed class PortLeaseTests
{
    [Fact]
    public void Ports_that_are_leased_at_the_same_time_differ()
    {
        PortLease[] leases = [.. Enumerable.Range(0, 100).Select(_ => PortLease.Take())];
        leases.Select(lease => lease.Number).ShouldBeUnique();
        Array.ForEach(leases, lease => lease.Dispose());
    }

    [Fact]
    public async Task A_leased_port_is_free_only_after_its_release()
    {
        using PortLease lease = PortLease.Take();

        Task<PortLease> next = PortLease.TakeAsync(lease.Number);
        next.IsCompleted.ShouldBeFalse();

        lease.Dispose();
        using PortLease taken = await next;
    }
}
