using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Testing.Elections;

/// <summary>A host in this process that runs scheduled jobs on etcd or <c>tenure serve</c>. Each tick has one attempt.</summary>
public sealed class EtcdJobs : IAsyncDisposable
{
    private readonly IHost _host;

    private EtcdJobs(IHost host) => _host = host;

    /// <summary>Returns when each job has its record.</summary>
    public static async Task<EtcdJobs> StartAsync(string endpoints, params (string Name, string Expression, Func<Task> Work)[] jobs)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        TenureBuilder application = builder.Services.AddTenure("worker")
            .WithoutDatabase(election => election.UseEtcd(endpoints.Split(',')).Configure(options => options.CandidateId = "worker-1"));
        foreach ((string name, string expression, Func<Task> work) in jobs)
            application.AddJob<IServiceProvider>(name, expression, (_, _) => work(), job => job.Attempts = 1);

        EtcdJobs started = new(builder.Build());
        await started._host.StartAsync();
        foreach ((string name, _, _) in jobs) await Eventually.HasAsync($"the job {name}", started[name].GetStatusAsync);
        return started;
    }

    /// <summary>The job with this name.</summary>
    public ScheduledJob this[string name] => _host.Services.GetRequiredKeyedService<ScheduledJob>(name);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
