// A replicated log. Each member stores it on its own disk, and no confirmed entry is lost while one in-sync replica is left.
// Start three members, each in a terminal of its own, and write to any of them. docs/reference/groups.md explains the rules.
//
//     dotnet run -- --name a --urls http://127.0.0.1:5001         and b on port 5002, c on port 5003
//     curl -X POST 'http://127.0.0.1:5001/logs/orders?text=first'
//     curl http://127.0.0.1:5002/logs/orders

using Tenure;

const int Partitions = 4;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddFilter("Yarp", LogLevel.Error);
string name = builder.Configuration["name"] ?? "a";
Uri address = new(builder.Configuration["urls"] ?? "http://localhost:5000");
TimeSpan lease = TimeSpan.FromSeconds(builder.Configuration.GetValue("lease", 10));

using Replica replica = new($"{name}.log");
builder.Services.AddSingleton(replica);
// A follower that is slower than this leaves the in-sync set.
builder.Services.AddSingleton(new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = lease / 2 });
builder.Services.AddSingleton<Owner>();
builder.Services
    .AddLeaderElection("log", options => (options.CandidateId, options.Address, options.LeaseDuration) = (name, address, lease))
    .UseLocal(builder.Configuration["directory"] ?? new LocalOptions().Directory)
    .RunForEachPartition<Owner>(Partitions, group => (group.HasReplicas, group.ReplicaId) = (true, replica.Id))
    .ServeOwnerEndpoints();
WebApplication app = builder.Build();

// For clients. A read waits for the followers too, so a former owner cannot return an outdated log.
RouteGroupBuilder logs = app.MapGroup("/logs/{key}").RequireOwner("key");
logs.MapPost("", async (string key, string text, Owner owner) => (await owner.ConfirmAsync(key, text)).Status);
logs.MapGet("/status", async (string key, Owner owner) => (await owner.ConfirmAsync(key, text: null)).Status);
logs.MapGet("", async (string key, Owner owner) =>
{
    (Status status, int length) = await owner.ConfirmAsync(key, text: null);
    return replica.Read(status.Partition, from: 0, length, Leadership.Current!.Token.Number).Entries
        .Where(entry => entry.Key == key).Select(entry => entry.Text);
});

// For owners. After a crash, another replica has this address, and it must not confirm anything for the former one.
app.MapPost("/replicas/{id}", (Guid id, Batch batch) =>
    id != replica.Id ? Results.NotFound()
    : replica.TryStore(batch) is { } next ? Results.Ok(next)
    : Results.StatusCode(StatusCodes.Status412PreconditionFailed));

// For an operator who must choose an owner: the number of entries in each partition.
app.MapGet("/lengths", () => Enumerable.Range(0, Partitions).Select(replica.LengthOf));

await app.RunAsync();
replica.MarkCleanStop();
