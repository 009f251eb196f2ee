using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Tests.Application;

/// <summary>A fence outside SQL, for one job or work of an application.</summary>
public sealed class OtherFenceTests : IAsyncLifetime
{
    private readonly Shop _shop = new();
    private readonly MemoryFence _fence = new("report");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.DisposeAsync().AsTask();

    [Fact]
    public async Task A_job_s_fence_is_raised_before_each_of_its_runs_and_for_no_other_job()
    {
        List<FencingToken> raised = [];
        await _shop.StartAsync(tenure => tenure
            .WithFence("report", _ => _fence)
            .AddJob<Shop>("report", "@hourly", (_, _) => NoteAsync())
            .AddJob<Shop>("cleanup", "@hourly", Shop.RecordAsync));

        await _shop.AdvanceAsync(hours: 2);

        raised.Count.ShouldBe(2);
        _shop.Ticks.ShouldBe(["cleanup 01:00", "cleanup 02:00"]);
        (await Should.ThrowAsync<LeaderElectionException>(() => _shop.Jobs.GetJob("report").RenameAsync("summary")))
            .Message.ShouldContain("fence outside SQL");

        Task NoteAsync()
        {
            if (_fence.Status.Highest?.Number == Leadership.Current!.Token.Number) raised.Add(Leadership.Current.Token);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_work_s_fence_is_raised_before_it_starts()
    {
        TaskCompletionSource<bool> isRaised = new();
        await _shop.StartAsync(tenure => tenure.WithFence("report", _ => _fence).RunWhileLeader<Shop>(
            "report", (_, _) => Task.FromResult(isRaised.TrySetResult(_fence.Status.Highest?.Number == Leadership.Current!.Token.Number))));

        (await isRaised.Task.WaitAsync(Eventually.Deadline)).ShouldBeTrue();
    }

    [Fact]
    public async Task A_fenced_directory_with_a_job_s_name_is_raised_too()
    {
        using TempFolder folder = new();
        await FencedDirectory.ProvisionAsync(folder["tenure"], "report");
        await _shop.StartHostAsync(services => services.AddFencedDirectory(folder["tenure"])
            .AddTenure("shop").WithoutDatabase(election => election.UseInMemory()).AddJob<Shop>("report", "@hourly", Shop.RecordAsync));

        await _shop.AdvanceAsync(hours: 1);

        (await _shop.Services.GetRequiredService<FencedDirectory>().GetStatusAsync()).Highest.ShouldNotBeNull().Scope.ShouldBe("report");
    }

    [Fact]
    public async Task The_fence_refuses_a_former_leader_s_job()
    {
        ServiceCollection services = new();
        services.AddWorkTester().AddSingleton(_fence).AddTenure("shop").WithoutDatabase(election => election.UseLocal())
            .WithFence<MemoryFence>("report")
            .AddJob<MemoryFence>("report", "@daily", (fence, token) => fence.RaiseAsync(Leadership.Current!.Token, token));
        await using ServiceProvider provider = services.BuildServiceProvider();
        WorkTester tester = provider.GetRequiredService<WorkTester>();
        await tester.RunJobAsync("report");

        tester.IsFormerLeader = true;

        await Should.ThrowAsync<FenceRefusedException>(() => tester.RunJobAsync("report"));
    }

    [Theory]
    [InlineData("reprot", "names 'reprot', which is no job or work")]
    [InlineData("cleanup", "its fence is for the election 'report'")]
    [InlineData("bill", "each of its tenants has tokens of its own")]
    [InlineData("report", "cannot be renamed")]
    [InlineData("shop", "Give it to one job")]
    [InlineData("imports", "each partition has its own")]
    public async Task A_fence_that_could_not_serve_keeps_the_host_from_starting(string name, string words) =>
        (await Should.ThrowAsync<Exception>(() => _shop.StartAsync(tenure => tenure
            .WithFence(name, _ => _fence)
            .UseTenants<Shop>((_, _) => Task.FromResult<string[]>(["acme"]))
            .RunForEachTenant<Shop>("imports", (_, _, _) => Task.CompletedTask)
            .AddTenantJob<Shop>("bill", "@daily", Shop.RecordAsync)
            .AddJob<Shop>("cleanup", "@daily", Shop.RecordAsync)
            .AddJob<Shop>("report", "@daily", Shop.RecordAsync, job => job.FormerName = "summary")))).Message.ShouldContain(words);
}
