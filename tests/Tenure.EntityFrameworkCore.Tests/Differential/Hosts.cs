using System.Data.Common;
using Autofac.Extensions.DependencyInjection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Tenure.EntityFrameworkCore.Tests.Generated;

namespace Tenure.EntityFrameworkCore.Tests.Differential;

/// <summary>Three hosts with the same services: one without Tenure, one whose works a test runs, and a leader with an endpoint.</summary>
internal sealed class Hosts(Site site, Setup setup, int number) : IAsyncDisposable
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly List<IHost> _started = [];
    private IHost _without = null!;
    private IHost _tested = null!;
    private WebApplication _routed = null!;
    private Run _run = null!;

    private WorkTester Tester => _tested.Services.GetRequiredService<WorkTester>();

    public async Task StartAsync()
    {
        // AddTenure adds such a connection if there is none.
        _without = await StartAsync(Build(services =>
            services.TryAddTransient<DbConnection>(scope => scope.GetService<DbDataSource>()?.CreateConnection() ?? site.Connect())));
        _tested = await StartAsync(Build(services => services.AddWorkTester().AddTenure<Store>($"store{number}")
            .AddJob<Code>(NameOf(Mode.Job), Schedule.Never, (code, _) => _run.CallAsync(code))
            .AddAtomicJob<Code>(NameOf(Mode.AtomicJob), Schedule.Never, (code, _) => _run.CallAsync(code))
            .RunWhileLeader<Code>(NameOf(Mode.LeaderWork), (code, _) => _run.CallAsync(code))));
        _routed = await StartAsync(BuildLeader());

        // The leader must have raised its fence before the first use.
        await Eventually.IsTrueAsync("the leader serves a request", async _ =>
        {
            _run = new(new Use("nothing", _ => Task.FromResult("")));
            return await Record.ExceptionAsync(RouteAsync) is null;
        });
    }

    /// <summary>Runs a use, and then restores the tables.</summary>
    /// <param name="use">The code.</param>
    /// <param name="mode">Null for the host without Tenure.</param>
    public async Task<Outcome> RunAsync(Use use, Mode? mode)
    {
        Run run = _run = new(use);
        Exception? error = await Record.ExceptionAsync(() => mode switch
        {
            null => RequestAsync(_without),
            Mode.Request => RequestAsync(_tested),
            Mode.RoutedRequest => RouteAsync(),
            Mode.LeaderWork => Tester.RunLeaderWorkAsync(NameOf(Mode.LeaderWork)),
            _ => Tester.RunJobAsync(NameOf(mode.Value)),
        });
        return new(run.Value, error, await site.TakeRowsAsync(setup));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _started)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }
    }

    private string NameOf(Mode mode) => $"{mode}{number}";

    private async Task<T> StartAsync<T>(T host)
        where T : IHost
    {
        _started.Add(host);
        await host.StartAsync();
        return host;
    }

    private IHost Build(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        if (setup.HasAutofac) builder.ConfigureContainer(new AutofacServiceProviderFactory());
        setup.Register(builder.Services, site);
        add(builder.Services);
        return builder.Build();
    }

    private WebApplication BuildLeader()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        if (setup.HasAutofac) builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory());
        setup.Register(builder.Services.AddRoutingCore().UseInMemoryElections(), site);
        builder.Services.AddTenure<Store>($"web{number}")
            .RunWhileLeader<Code>(NameOf(Mode.RoutedRequest), (_, _) => Task.CompletedTask)
            .ConfigureElections(election => election.Configure(options => Candidates.Configure(options, number, isSuccessor: false)))
            .AddLeaderElection(NameOf(Mode.RoutedRequest), election => election.ServeLeaderEndpoints());
        WebApplication app = builder.Build();
        app.Use((HttpContext context, RequestDelegate next) =>
        {
            // These callbacks run in reverse order, so this one follows the disposal of the request's services.
            Run run = _run;
            context.Response.OnCompleted(async () => run.RequestEnded.TrySetResult());
            return run.Endpoint = next(context);
        });
        app.MapPost("/", ServeAsync).RequireLeader();
        return app;

        Task ServeAsync(HttpContext context) => _run.CallAsync(new Code(context.RequestServices));
    }

    private async Task RequestAsync(IHost host)
    {
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        await _run.CallAsync(new Code(scope.ServiceProvider));
    }

    private async Task RouteAsync()
    {
        using HttpResponseMessage response = await Http.PostAsync(new Uri(_routed.Urls.Single()), content: null);
        await _run.RequestEnded.Task;
        if (_run.Endpoint is { } endpoint) await endpoint;
        response.EnsureSuccessStatusCode();
    }

    private sealed class Run(Use use)
    {
        public string? Value { get; private set; }

        public Task? Endpoint { get; set; }

        public TaskCompletionSource RequestEnded { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task CallAsync(Code code) => Value = await use.Run(code);
    }
}
