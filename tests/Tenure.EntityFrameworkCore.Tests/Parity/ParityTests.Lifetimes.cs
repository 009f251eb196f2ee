using Autofac.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Tenure.EntityFrameworkCore.Tests.Parity;

// Lifetimes of services. A trace shows the creation of an object as +, its resolution as =, and its disposal as -.
public sealed partial class ParityTests
{
    public static TheoryData<string> LifetimeNames => [.. Lifetimes.Rows.Keys];

    [Theory]
    [MemberData(nameof(LifetimeNames))]
    public Task A_service_lives_in_fenced_work_as_in_a_plain_host(string name) => CompareHostsAsync(Lifetimes.Rows[name]);

    /// <summary>The work's scope creates what has a context or a factory, and the container the rest. So most rows have both.</summary>
    private static class Lifetimes
    {
        public static readonly Dictionary<string, HostingRow> Rows = new()
        {
            ["singleton"] = Row(all => all.AddSingleton<Leaf>().AddScoped<Writer<Leaf>>(), Get<Writer<Leaf>>, Get<Leaf>),
            ["instance"] = Row(all => all.AddSingleton(new Leaf(new())).AddScoped<Writer<Leaf>>(), Get<Writer<Leaf>>, Get<Leaf>),
            ["scoped"] = Row(all => all.AddScoped<Leaf>().AddScoped<Writer<Leaf>>(), Get<Writer<Leaf>>, Get<Leaf>, Get<Writer<Leaf>>),
            ["transient"] = Row(all => all.AddTransient<Leaf>().AddTransient<Writer<Leaf>>(), Get<Writer<Leaf>>, Get<Writer<Leaf>>),
            ["keyed"] = Row(
                all => all.AddKeyedScoped<Part, Leaf>("a").AddKeyedScoped<Part, Writer<Shop>>(KeyedService.AnyKey),
                Keyed("b"), Keyed("a"), Keyed("c"), Keyed("b")),
            ["open generic"] = Row(
                all => all.AddScoped<Leaf>().AddScoped(typeof(Writer<>)).AddTransient(typeof(User<>)),
                Get<User<Writer<Leaf>>>, Get<User<Leaf>>, Get<Writer<Leaf>>),
            ["enumerable"] = Row(
                all => all.AddScoped<Part, Writer<Shop>>().AddTransient<Part, Leaf>().AddScoped<Part, Leaf>(), List, Get<Part>, List),
            ["enumerable that ends with a singleton"] = Row(all => all.AddScoped<Part, Writer<Shop>>().AddSingleton<Part, Leaf>(), List),
            ["enumerable that begins with a singleton"] =
                Row(all => all.AddSingleton<Part, Leaf>().AddScoped<Part, Writer<Shop>>(), List) with
                {
                    Difference = new(
                        "Only the whole list reaches the singleton, so the other services are created once more.",
                        "+leaf1, +writer1, +writer2, =leaf1 writer2, -writer2, -writer1, "
                        + "+writer3, =leaf1 writer3, -writer3, done, -leaf1"),
                },
            ["forwarding"] = Row(
                all => all.AddScoped<Leaf>().AddScoped<Part>(Get<Leaf>).AddScoped<User<Leaf>>(), Get<Part>, Get<User<Leaf>>) with
            {
                Difference = DisposedTwice,
            },
            ["transient forwarding"] = Row(
                all => all.AddScoped<Leaf>().AddTransient<Part>(Get<Leaf>).AddTransient<User<Leaf>>(), Get<Part>, Get<User<Leaf>>) with
            {
                Difference = DisposedTwice,
            },
            ["forwarding to a singleton"] = Row(all => all.AddSingleton<Leaf>().AddScoped<Part>(Get<Leaf>), Get<Part>),
            ["decorated"] = Row(all => all.AddScoped<Part, Leaf>().Decorate<Part, Writer<Part>>(), Get<Part>, Get<Part>),
            ["a factory that returns null"] = Row(all => all.AddScoped<Part>(_ => null!), scope => scope.GetService<Part>(), Get<Part>),
            ["a missing dependency"] = Row(all => all.AddScoped<Writer<Leaf>>(), Get<Writer<Leaf>>),
            ["the scope's provider"] = Row(
                all => all.AddScoped<Leaf>(), Get<Leaf>, scope => Get<Leaf>(Get<IServiceProvider>(scope)),
                scope => Get<IServiceProvider>(scope) == scope, scope => Get<IServiceProviderIsService>(scope).IsService(typeof(Leaf))),
            ["options"] = Row(
                all => all.AddScoped<Leaf>().AddOptions<List<Part>>().Configure<Leaf>((parts, leaf) => parts.Add(leaf)),
                scope => Get<IOptionsSnapshot<List<Part>>>(scope).Value.Single(), Get<Leaf>),
            ["a typed HttpClient"] = Row(all => all.AddHttpClient<Writer<HttpClient>>(), Get<Writer<HttpClient>>),
            ["both kinds of disposal"] = Row(
                all => all.AddScoped<Flushing>().AddScoped<Part>(scope => new Flushing(Get<ServiceTrace>(scope))),
                Get<Part>, Get<Flushing>),
            ["only asynchronous disposal"] = Row(
                all => all.AddScoped(scope => new OnlyAsync(Get<ServiceTrace>(scope))).AddScoped<Leaf>(), Get<OnlyAsync>, Get<Leaf>),
            ["a disposal that throws"] = Row(all => all.AddScoped<Writer<Shop>>().AddScoped<Broken>(), Get<Writer<Shop>>, Get<Broken>),
            ["Autofac"] = WithAutofac(Row(
                all => all.AddScoped<Leaf>().AddKeyedScoped<Part, Writer<Leaf>>("a"),
                Keyed("a"), scope => scope.GetKeyedService<Part>("b"), scope => scope.GetService<Leaf>(),
                scope => Autofac.ResolutionExtensions.Resolve<Leaf>(scope.GetAutofacRoot()))),
        };

        private static TraceDifference DisposedTwice => new(
            "The work's scope cannot know that the container also disposes of what a factory returns.",
            "+leaf1, =leaf1, +user1>leaf1, =user1>leaf1, -user1>leaf1, -leaf1, -leaf1, "
            + "+leaf2, =leaf2, +user2>leaf2, =user2>leaf2, -user2>leaf2, -leaf2, -leaf2, done");

        private static T Get<T>(IServiceProvider scope)
            where T : notnull => scope.GetRequiredService<T>();

        private static Func<IServiceProvider, object?> Keyed(string key) => scope => scope.GetRequiredKeyedService<Part>(key);

        private static string List(IServiceProvider scope) => string.Join(' ', scope.GetServices<Part>());

        private static HostingRow WithAutofac(HostingRow row) => row with { Register = host => row.Register(host.UseAutofac()) };

        private static HostingRow Row(Action<IServiceCollection> register, params Func<IServiceProvider, object?>[] requests) =>
            new(host => host.Run<Resolver>(all => register(all.AddSingleton(requests).AddHostedService<Resolver>())), Until: "done");

        /// <summary>Makes the requests in two scopes, one for each kind of disposal.</summary>
        private sealed class Resolver(IServiceProvider services, ServiceTrace trace, Func<IServiceProvider, object?>[] requests)
            : BackgroundService
        {
            protected override async Task ExecuteAsync(CancellationToken stoppingToken)
            {
                Add(await Record.ExceptionAsync(async () =>
                {
                    await using AsyncServiceScope scope = services.CreateAsyncScope();
                    Resolve(scope);
                }));
                Add(Record.Exception(() =>
                {
                    using IServiceScope scope = services.CreateScope();
                    Resolve(scope);
                }));
                trace.Add("done");
            }

            private void Resolve(IServiceScope scope)
            {
                foreach (Func<IServiceProvider, object?> request in requests) trace.Add($"={request(scope.ServiceProvider)}");
            }

            private void Add(Exception? exception)
            {
                if (exception is not null) trace.Add(exception.GetType().Name);
            }
        }

        private class Part : IDisposable
        {
            private readonly string _name;

            protected Part(ServiceTrace trace, string kind, params object?[] dependencies)
            {
                Trace = trace;
                _name = string.Join('>', [trace.Identify(kind), .. dependencies.OfType<Part>().Select(part => part._name)]);
                trace.Add($"+{this}");
            }

            protected ServiceTrace Trace { get; }

            public void Dispose() => Trace.Add($"-{this}");

            public sealed override string ToString() => _name;
        }

        private sealed class Leaf(ServiceTrace trace) : Part(trace, "leaf");

        private sealed class User<T>(ServiceTrace trace, T used) : Part(trace, "user", used);

        private sealed class Writer<T>(ServiceTrace trace, Shop shop, T used) : Part(trace, "writer", shop, used);

        private sealed class Flushing(ServiceTrace trace) : Part(trace, "flushing"), IAsyncDisposable
        {
            public async ValueTask DisposeAsync()
            {
                await Task.Yield();
                Trace.Add($"-{this} asynchronously");
            }
        }

        private sealed class OnlyAsync(ServiceTrace trace) : IAsyncDisposable
        {
            public async ValueTask DisposeAsync() => await trace.AddAsync("-asynchronously");
        }

        private sealed class Broken : IDisposable
        {
            public void Dispose() => throw new FormatException();

            public override string ToString() => "broken";
        }
    }
}
