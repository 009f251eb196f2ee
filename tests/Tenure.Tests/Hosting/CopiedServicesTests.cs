using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Hosting;

/// <summary>Test fixtures and modules copy, merge and edit collections. A host runs what its own one has.</summary>
public sealed class CopiedServicesTests
{
    private readonly ServiceCollection _services = new();

    [Fact]
    public async Task A_job_that_is_added_to_one_copy_is_not_in_another()
    {
        AddJob(_services, "report");
        AddJob(new ServiceCollection().Add(_services), "other");
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.Add(_services).UseInMemoryElections();
        using IHost host = builder.Build();
        await host.StartAsync();

        await Should.NotThrowAsync(() => host.Services.AdvanceJobsAsync(TimeSpan.Zero, _ => { }));
    }

    [Fact]
    public void Merged_collections_have_the_elections_of_both()
    {
        ServiceCollection module = new();
        AddJob(_services, "report");
        AddJob(module, "other");

        RegistrationsOf(_services.Add(module)).Select(each => each.Name).ShouldBe(["report", "other"]);
    }

    [Fact]
    public void An_election_that_is_added_again_in_a_copy_stays_as_it_was_in_the_original()
    {
        _services.AddLeaderElection("work").RunWhileLeader(TestHost.IdleAsync);

        new ServiceCollection().Add(_services).RemoveAllKeyed<ILeaderElection>("work").AddLeaderElection("work")
            .RunWhileLeader(TestHost.IdleAsync)
            .WithFence<MemoryFence>()
            .CreatePerLeadership<LineLog>();

        Registration original = RegistrationsOf(_services).Single();
        original.Workload.ShouldBeOfType<LeaderWorkload>().Works.ShouldHaveSingleItem();
        original.HasFence.ShouldBeFalse();
        original.PerLeadership.ShouldBeEmpty();
    }

    [Fact]
    public void A_group_that_is_added_again_replaces_the_removed_one()
    {
        _services.AddLeaderElection("orders").JoinGroup();
        _services.RemoveAll<IHostedService>().RemoveAllKeyed<ILeaderElection>("orders");

        LeaderElectionBuilder again = _services.AddLeaderElection("orders").ObserveGroup();

        RegistrationsOf(_services).Single().Workload!.Leads.ShouldBeFalse();
        Should.Throw<InvalidOperationException>(again.JoinGroup);
    }

    [Fact]
    public async Task Work_that_is_added_again_runs_although_the_hosted_services_were_removed()
    {
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        using IHost host = await TestHost.StartAsync(election => election.RunWhileLeader(TestHost.IdleAsync).Services
            .RemoveAll<IHostedService>().RemoveAllKeyed<ILeaderElection>("work")
            .AddLeaderElection("work").RunWhileLeader((_, _) => Task.FromResult(started.TrySetResult())));

        host.Services.GetServices<IHostedService>().OfType<WorkloadService>().ShouldHaveSingleItem();
        await started.Task.WaitAsync(Eventually.Deadline);
    }

    [Fact]
    public void A_host_that_was_built_accepts_no_fence_and_no_work()
    {
        LeaderElectionBuilder? kept = null;
        using IHost host = TestHost.Build(election => kept = election.RunWhileLeader(TestHost.IdleAsync));

        Should.Throw<InvalidOperationException>(kept!.WithFence<MemoryFence>);
        Should.Throw<InvalidOperationException>(() => kept.RunWhileLeader(TestHost.IdleAsync));
    }

    private static void AddJob(IServiceCollection services, string name) => services.AddTenure(name)
        .WithoutDatabase(election => election.UseInMemory())
        .AddJob<IServiceProvider>($"{name}-job", "@daily", (_, _) => Task.CompletedTask);

    private static IReadOnlyList<Registration> RegistrationsOf(IServiceCollection services)
    {
        using ServiceProvider provider = services.BuildServiceProvider();
        return Registration.AllIn(provider);
    }
}
