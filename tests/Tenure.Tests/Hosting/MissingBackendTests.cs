using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

/// <summary>Without a backend, each machine would elect a leader.</summary>
public sealed class MissingBackendTests
{
    private const string Refusal = "^Election 'forgotten' has no backend, .*UseLocal";

    private static readonly Dictionary<string, Action<IServiceCollection>> Kinds = new()
    {
        ["no work"] = all => all.AddLeaderElection("forgotten"),
        ["a leader"] = all => all.AddLeaderElection("forgotten").RunWhileLeader(TestHost.IdleAsync),
        ["jobs"] = all => Forgotten(all).AddJob<IServiceProvider>("report", "@daily", (_, _) => Task.CompletedTask),
        ["a group"] = all => all.AddLeaderElection("forgotten").JoinGroup(),
        ["a step"] = all => Forgotten(all).RunAtStartup<IServiceProvider>("seed", (_, _) => Task.CompletedTask),
    };

    public static TheoryData<string> Names => [.. Kinds.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Outside_development_a_host_is_refused_before_its_first_step(string kind)
    {
        bool hasRun = false;
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Staging });
        builder.Services.AddTenure("first").WithoutDatabase(election => election.UseInMemory())
            .RunAtStartup<IServiceProvider>("migrate", (_, _) => Task.FromResult(hasRun = true));
        Kinds[kind](builder.Services);
        using IHost host = builder.Build();

        (await Should.ThrowAsync<Exception>(() => host.StartAsync())).Message.ShouldMatch("forgotten.* has no backend.*UseLocal");
        hasRun.ShouldBeFalse();
    }

    [Fact]
    public async Task A_fence_needs_a_backend_even_in_development()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = Environments.Development });
        builder.Services.AddLeaderElection("forgotten").WithFence(_ => new MemoryFence("forgotten"));
        using IHost host = builder.Build();

        (await Should.ThrowAsync<OptionsValidationException>(() => host.StartAsync())).Message.ShouldMatch(Refusal);
    }

    [Fact]
    public void A_container_without_a_host_is_not_in_development()
    {
        using ServiceProvider provider = new ServiceCollection().AddLeaderElection("forgotten").Services.BuildServiceProvider();

        Should.Throw<OptionsValidationException>(provider.GetRequiredService<ILeaderElection>).Message.ShouldMatch(Refusal);
    }

    private static TenureBuilder Forgotten(IServiceCollection services) => services.AddTenure("forgotten").WithoutDatabase(_ => { });
}
