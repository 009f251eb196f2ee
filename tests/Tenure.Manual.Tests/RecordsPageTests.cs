using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Tenure.Manual.Tests;

/// <summary>Uses records as docs/reference/leader-work.md describes, with its example unchanged.</summary>
public sealed class RecordsPageTests
{
    [SkippableFact]
    public async Task The_next_leader_continues_at_the_checkpoint()
    {
        await using PostgresServer server = await PostgresServer.StartAsync();
        await RunAsync(server.ConnectionString, ["provision"], new Feed(0));

        foreach (int last in (int[])[3, 5])
        {
            Feed feed = new(last);
            await RunAsync(server.ConnectionString, [], feed);

            feed.Imported.ShouldBe(last == 3 ? [0, 1, 2] : [3, 4]);
        }
    }

    [Fact]
    public async Task A_change_is_written_and_followed()
    {
        using LeaderElection election = LeaderElection.CreateInMemory("import", new InMemoryElections());
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        CancellationToken cancellationToken = deadline.Token;

        IVersionedObject record = election.OpenRecord("paused");
        VersionedContent? seen = await record.ReadAsync(cancellationToken);   // null: it does not exist
        string? version = await record.TryWriteAsync("yes"u8.ToArray(), seen?.Version, cancellationToken);
        await record.WaitForChangeAsync(seen?.Version, cancellationToken);    // on any replica

        (await record.ReadAsync(cancellationToken))!.Version.ShouldBe(version.ShouldNotBeNull());
    }

    private static async Task RunAsync(string connectionString, string[] args, Feed feed)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(feed);

        builder.Services.AddLeaderElection("import")
            .UsePostgres(connectionString)
            .WithFence<FencedObject>()
            .RunWhileLeader<Import>();
        builder.Services.AddSingleton(services =>
            new FencedObject(services.GetRequiredService<ILeaderElection>().OpenRecord("checkpoint")));

        using IHost app = builder.Build();
        if (args is ["provision"])   // once, by hand: dotnet run provision
        {
            ILeaderElection election = app.Services.GetRequiredService<ILeaderElection>();
            await FencedObject.ProvisionAsync(election.OpenRecord("checkpoint"), election.Name);
            return;
        }

        await app.StartAsync();
        await feed.Exhausted.Task.WaitAsync(Eventually.Deadline);
        await app.StopAsync();
    }

#pragma warning disable IDE0040 // On the page, the class is not nested.
    sealed class Import(FencedObject checkpoint, Feed feed) : ILeaderWork
    {
        public async Task RunAsync(Leadership leadership, CancellationToken lost)
        {
            string? position = await checkpoint.ReadAsync(lost) is { } saved ? Encoding.UTF8.GetString(saved) : null;
            while (true)
            {
                position = await feed.ImportPageAsync(after: position, lost);
                await checkpoint.WriteAsync(Encoding.UTF8.GetBytes(position), leadership.Token, lost);
            }
        }
    }

    /// <summary>A stand-in for the application's source of data, with a number of pages.</summary>
    private sealed class Feed(int pages)
    {
        public List<int> Imported { get; } = [];

        public TaskCompletionSource Exhausted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<string> ImportPageAsync(string? after, CancellationToken cancellationToken)
        {
            int page = after is null ? 0 : int.Parse(after) + 1;
            if (page == pages && Exhausted.TrySetResult()) await Task.Delay(Timeout.Infinite, cancellationToken);
            Imported.Add(page);
            return $"{page}";
        }
    }
}
