using Tenure.Contract;

namespace Tenure.Redis.Tests;

public sealed class RedisRecordTests(SharedDeployment shared) : RecordContract, IClassFixture<SharedDeployment>
{
    private readonly List<RedisRecord> _opened = [];

    protected override bool NotifiesOfChanges => true;

    public override Task DisposeAsync()
    {
        foreach (RedisRecord record in _opened) record.Dispose();
        return base.DisposeAsync();
    }

    protected override async Task<IVersionedObject> OpenAsync(string name)
    {
        RedisConnection connection = new((await shared.GetAsync(() => Deployment.SingleAsync(RedisServer.Redis))).ConnectionString);
        _opened.Add(new RedisElectionOptions().Open(connection, name, ownsConnection: true));
        return _opened[^1];
    }

    protected override async Task<bool> TryDeleteAsync(string name) =>
        await (await shared.RedisAsync()).CliAsync("DEL", $"tenure:{name}") == "1";
}
