using System.Data;
using System.Reflection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>
/// A host of the application. Each has its own election in memory, so it never learns of its successor, and only the
/// database can refuse it.
/// </summary>
internal sealed class Replica(Trial trial, bool isSuccessor)
{
    private const string JobName = "posting";

    private readonly Setup _setup = trial.Application.Setup;
    private IHost? _host;

    public Trial Trial => trial;

    public IReadOnlyDictionary<Place, Endpoint> Endpoints => isSuccessor ? trial.Lane.Direct : trial.Lane.Relayed;

    public async Task StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(new TrialLog(LogLevel.Warning, (_, _, text) => trial.Note($"log: {text}")));
        builder.Services.AddSingleton(this).AddSingleton<TimeProvider>(new StoppedCalendar(trial.Number)).UseInMemoryElections();
        builder.Services.AddScoped<Tenant>().AddScoped(typeof(Scoped<>)).AddTransient(typeof(Transient<>));
        builder.Services.AddScoped(typeof(ListEntry<>));
        if (trial.Application.HasServiceFactory) AddWithFactory(builder.Services, trial.Application.Route.Types[0]);
        if (_setup.HasAuditLog) builder.Services.AddSingleton<AuditLog>();
        AddContext(builder.Services);
        typeof(Replica).GetMethod(nameof(AddWork), BindingFlags.NonPublic | BindingFlags.Instance)!
            .MakeGenericMethod(trial.Application.Route.Types[0]).Invoke(this, [builder.Services]);
        _host = builder.Build();
        await _host.StartAsync();
        if (_host.Services.GetService<JobSet>()?.GetJob(JobName) is not { } job) return;
        await Eventually.IsTrueAsync("the job exists", async token => await job.GetStatusAsync(token) is not null);
        await job.RunNowAsync();
    }

    public async Task StopAsync()
    {
        using IHost? host = _host;
        if (host?.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested == true)
            await host.StopAsync();
    }

    /// <summary>A context with an open connection is that of an enclosing step, which has chosen the same place.</summary>
    public void ChooseTenant(Ledger context, Place place)
    {
        if (_setup.Tenancy == Tenancy.SetConnectionString && context.Database.GetDbConnection().State != ConnectionState.Open)
            context.Database.SetConnectionString(Endpoints[place].ConnectionString);
    }

    public Task RequestAsync() =>
        _host!.Services.GetService<AuditLog>()?.WriteAsync()
        ?? WriteInScopeAsync(_host.Services.GetRequiredService<IServiceScopeFactory>());

    public Task WriteInScopeAsync(IServiceScopeFactory scopes)
    {
        Place place = trial.Application.Places[0];
        return new Route([typeof(IServiceScopeFactory), .. trial.Application.Route.Types]).UseAsync(scopes, place, async context =>
        {
            ChooseTenant(context, place);
            Write write = trial.Judge.Add(Author.Request, place, Ledger.PlainTable, effect: null);
            await context.SaveAsync(write);
            write.IsAcknowledged = true;
        });
    }

    private static void AddWithFactory(IServiceCollection services, Type type)
    {
        if (!type.IsAssignableTo(typeof(IWrapper))) return;
        ServiceLifetime lifetime = services.Single(each => each.ServiceType == type.GetGenericTypeDefinition()).Lifetime;
        services.Add(new(type, provider => ActivatorUtilities.CreateInstance(provider, type), lifetime));
    }

    private void AddContext(IServiceCollection services) => _ = _setup.Registration switch
    {
        Registration.Pool => services.AddDbContextPool<Ledger>(Configure),
        Registration.PooledFactory => services.AddPooledDbContextFactory<Ledger>(Configure),
        Registration.Factory =>
            services.AddDbContextFactory<Ledger>(Configure, _setup.HasScopedTenant ? ServiceLifetime.Scoped : ServiceLifetime.Singleton),
        _ => services.AddDbContext<Ledger>(Configure),
    };

    private void Configure(IServiceProvider services, DbContextOptionsBuilder options)
    {
        Place? place = _setup.HasScopedTenant ? services.GetRequiredService<Tenant>().Place : null;
        if (place is null && _setup.Tenancy == Tenancy.RequiredTenant) throw new InvalidOperationException("No tenant is set.");
        Endpoint endpoint = Endpoints[place ?? Place.Main];
        object target = _setup.Registration == Registration.DataSource ? endpoint.Source : endpoint.ConnectionString;
        trial.Lane.Server.Configure(TestContext.AllowMany(options), target, _setup.HasRetryStrategy);
    }

    private void AddWork<T>(IServiceCollection services)
        where T : class => _ = _setup.Work switch
        {
            WorkKind.Leader => AddElection(services, Lane.Election).RunWhileLeader<Work<T>>(),
            WorkKind.HostedService =>
                LeaderElectionBuilderExtensions.RunWhileLeader<Work<T>>(AddElection(services, Lane.Election)),
            WorkKind.Group => AddElection(services, Lane.Group).RunForEachPartition<Work<T>>(1, group => group.SettleTime = TimeSpan.Zero),
            _ => (object)services.AddTenure<Ledger>(Lane.Election)
                .ConfigureElections(election => election.Configure(ConfigureCandidate))
                .AddJob<Work<T>>(
                    JobName, "@yearly", (work, tick, _) => work.RunAsync(tick), job => (job.Attempts, job.RetryDelay) = (2, TimeSpan.Zero)),
        };

    private LeaderElectionBuilder AddElection(IServiceCollection services, string name)
    {
        LeaderElectionBuilder election = services.AddLeaderElection(name, ConfigureCandidate).UseInMemory().FenceDbContext<Ledger>();
        return _setup.HasSqlFence ? election.WithSqlFence(_ => Endpoints[Place.Main].Source) : election;
    }

    private void ConfigureCandidate(LeaderElectionOptions options) => Candidates.Configure(options, trial.Number, isSuccessor);
}
