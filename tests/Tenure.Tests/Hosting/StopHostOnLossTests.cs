using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Tests.Hosting;

[Collection(nameof(Environment.ExitCode))]
public sealed class StopHostOnLossTests : IDisposable
{
    private readonly InMemoryElections _elections = new();
    private readonly TaskCompletionSource _ends = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _starts;

    public void Dispose() => Environment.ExitCode = 0;

    [Theory]
    [InlineData("lost")]
    [InlineData("failed")]
    [InlineData("stepped down")]
    public async Task The_host_stops_even_if_its_work_ignores_the_cancellation_and_never_leads_again(string end)
    {
        using IHost host = await StartAsync();
        CancellationToken stopping = host.Get<IHostApplicationLifetime>().ApplicationStopping;

        if (end == "lost") _elections.Depose("work");
        if (end == "failed") _ends.SetException(new IOException("The disk is full."));
        if (end == "stepped down") _ = host.Get<ILeaderStatus>().StepDownAsync();

        await Eventually.IsTrueAsync("the host stops", () => stopping.IsCancellationRequested);
        Environment.ExitCode.ShouldBe(1);
        _ends.TrySetResult();
        await host.StopAsync();
        _starts.ShouldBe(1);
    }

    [Fact]
    public async Task A_host_that_is_taken_out_stops_only_when_it_is_put_back()
    {
        using IHost host = await StartAsync();
        CancellationToken stopping = host.Get<IHostApplicationLifetime>().ApplicationStopping;
        _ends.SetResult();

        await host.Get<TenureReplica>().TakeOutAsync().WaitAsync(Eventually.Deadline);
        Environment.ExitCode.ShouldBe(0);
        host.Get<TenureReplica>().PutBack();

        await Eventually.IsTrueAsync("the host stops", () => stopping.IsCancellationRequested);
        await host.StopAsync();
        _starts.ShouldBe(1);
    }

    [Fact]
    public async Task A_usual_stop_keeps_its_exit_code()
    {
        using IHost host = await StartAsync();
        _ends.SetResult();

        await host.StopAsync();

        Environment.ExitCode.ShouldBe(0);
    }

    private async Task<IHost> StartAsync()
    {
        IHost host = await TestHost.StartAsync(election =>
        {
            election.Services.AddSingleton(_elections);
            election.StopHostOnLoss().RunWhileLeader((_, _) =>
            {
                Interlocked.Increment(ref _starts);
                return _ends.Task;
            });
        });
        await Eventually.IsTrueAsync("it works", () => Volatile.Read(ref _starts) == 1);
        return host;
    }
}
