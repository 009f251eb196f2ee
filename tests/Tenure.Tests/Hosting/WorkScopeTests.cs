using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Tenure.Tests.Hosting;

/// <summary>A work's scope creates some services itself, so it is compared with the container on seeded registrations.</summary>
public sealed class WorkScopeTests
{
    private static readonly object?[] Keys = [null, null, "key", KeyedService.AnyKey];

    private static readonly Type[] Leaves = [typeof(Plain<>), typeof(WithProvider<>), typeof(WithScopes<>)];

    private static readonly Type[] Branches =
        [typeof(WithList<>), typeof(WithKeys<>), typeof(WithChoice<>), typeof(WithDefaults<>), typeof(Plain<>)];

    private interface ILeaf<T>;

    private interface IBranch<T>;

    [Fact]
    public async Task It_resolves_the_same_objects_as_the_container_but_with_the_leadership()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("work", new InMemoryElections());
        await using Leadership leadership = await election.CampaignAsync();
        for (int seed = 0; seed < TestRun.Choose(200, 5000); seed++)
        {
            await using ServiceProvider host = Register(new Random(seed)).BuildServiceProvider();
            List<Part> ofWork = [], ofRequest = [];

            string actual = Describe(HostedElection.Find(host, "work")!.WorkServices.CreateScope(new RunContext(leadership)), ofWork);

            actual.ShouldBe(Describe(host.CreateScope(), ofRequest), $"seed {seed}");
            foreach (Part part in ofWork)
            {
                bool isShared = ofRequest.Contains(part);
                (part.Creator, part.IsDisposed).ShouldBe((isShared ? null : leadership, !isShared), $"seed {seed}");
                foreach (IServiceProvider provider in part.Arguments.OfType<IServiceProvider>())
                    (provider is WorkScope).ShouldBe(!isShared, $"seed {seed}");
            }
        }
    }

    [Fact]
    public async Task A_cycle_gets_the_containers_error()
    {
        TaskCompletionSource<Exception?> error = new();
        using var host = await TestHost.StartAsync(election => election
            .WithFence(_ => new MemoryFence("work"))
            .RunWhileLeader(async (services, _, _) => error.TrySetResult(Record.Exception(services.GetRequiredService<Cycle>)))
            .Services.AddScoped<Cycle>());

        (await error.Task.WaitAsync(Eventually.Deadline)).ShouldNotBeNull().Message.ShouldContain("circular dependency");
    }

    [Fact]
    public async Task A_host_does_not_start_if_it_cannot_create_a_service_per_leadership()
    {
        using var host = TestHost.Build(election =>
            election.CreatePerLeadership<Part>().RunWhileLeader(TestHost.IdleAsync).Services.AddSingleton(new Part()));

        (await Should.ThrowAsync<OptionsValidationException>(host.StartAsync())).Message
            .ShouldStartWith("Election 'work': CreatePerLeadership cannot create a Part.");
    }

    private static IServiceCollection Register(Random random)
    {
        IServiceCollection services = new ServiceCollection();
        services.AddLeaderElection("work").UseInMemory().WithFence(_ => new MemoryFence("work"));
        for (int count = random.Next(2, 10); count > 0; count--)
        {
            (Type open, Type[] classes) = random.Next(2) == 0 ? (typeof(ILeaf<>), Leaves) : (typeof(IBranch<>), Branches);
            (Type implementation, object? key) = (classes[random.Next(classes.Length)], Keys[random.Next(Keys.Length)]);
            (Type closed, ServiceLifetime lifetime) = (open.MakeGenericType(typeof(string)), (ServiceLifetime)random.Next(3));
            // With a closed type for any key and an open one for a certain key, the container's choice depends on earlier requests.
            services.Add((key == KeyedService.AnyKey ? 0 : random.Next(3)) switch
            {
                0 => new ServiceDescriptor(open, key, implementation, lifetime),
                1 => new ServiceDescriptor(closed, key, implementation.MakeGenericType(typeof(string)), lifetime),
                _ => new ServiceDescriptor(closed, key, (provider, given) => new Part<string>(provider, given), lifetime),
            });
        }

        return services;
    }

    /// <summary>Resolves each service twice, and numbers the objects, so that the text shows which are the same.</summary>
    private static string Describe(IServiceScope scope, List<Part> parts)
    {
        using (scope)
        {
            Type[] types = [typeof(IBranch<string>), typeof(IEnumerable<IBranch<string>>), typeof(ILeaf<string>)];
            return string.Join('\n', types.Concat(types).SelectMany(type =>
                ((string?[])[null, "key", "other"]).Select(key => Text(scope.ServiceProvider.GetKeyedService(type, key)))))
                + Text(scope.ServiceProvider.GetKeyedServices<IBranch<string>>(KeyedService.AnyKey));
        }

        string Text(object? value)
        {
            if (value is IEnumerable<object?> list) return $"[{string.Join(", ", list.Select(Text))}]";
            if (value is not Part part) return value is IServiceProvider ? "provider" : $"{value}";
            if (!parts.Contains(part)) parts.Add(part);
            return $"{part.GetType().Name}#{parts.IndexOf(part)}{Text(part.Arguments)}";
        }
    }

    private class Part(params object?[] arguments) : IDisposable
    {
        public object?[] Arguments => arguments;

        public Leadership? Creator { get; } = Leadership.Current;

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    private class Part<T>(params object?[] arguments) : Part(arguments), ILeaf<T>, IBranch<T>;

    private sealed class Plain<T>() : Part<T>;

    private sealed class WithProvider<T>(IServiceProvider provider) : Part<T>(provider);

    private sealed class WithScopes<T>(IServiceScopeFactory scopes, [ServiceKey] string? key = null) : Part<T>(scopes, key);

    private sealed class WithList<T>(IEnumerable<ILeaf<T>> leaves) : Part<T>(leaves);

    private sealed class WithKeys<T>([FromKeyedServices("key")] ILeaf<T>? named = null, [FromKeyedServices] ILeaf<T>? inherited = null)
        : Part<T>(named, inherited);

    private sealed class WithDefaults<T>(ILeaf<T>? leaf = null, DayOfWeek? day = DayOfWeek.Friday, TimeSpan time = default)
        : Part<T>(leaf, day, time);

    private sealed class WithChoice<T> : Part<T>
    {
        public WithChoice(IServiceProvider provider)
            : base(provider)
        {
        }

        public WithChoice(IServiceProvider provider, ILeaf<T> leaf)
            : base(provider, leaf)
        {
        }
    }

    private sealed class Cycle(IServiceProvider provider, Cycle cycle) : Part(provider, cycle);
}
