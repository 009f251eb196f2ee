using System.CommandLine;
using Tenure.Cli.Parsing;
using Tenure.Redis;

namespace Tenure.Cli.Backends;

/// <summary>Elections on Redis or Valkey.</summary>
internal sealed class RedisService() : RecordService("redis", Connection, KeyPrefix, WaitIfMissing)
{
    private static readonly Option<string?> WaitIfMissing = CommonOptions.Checked(
        "--wait-if-missing",
        "true|false",
        "Whether to wait for one lease if the election's key is missing in Redis; by default true.",
        text => bool.TryParse(text, out _),
        "it must be true or false");

    public override bool Recognizes(string connection) => RedisConnectionString.IsUrl(connection);

    protected override RecordElectionOptions StoreOptions(ParseResult parsed) => Read(parsed);

    protected override Func<string, IVersionedObject> Records(ParseResult parsed)
    {
        RedisElectionOptions redis = Read(parsed);
        RedisConnection connection = new(redis.ConnectionString!);
        return name => redis.Open(connection, name);
    }

    protected override IEnumerable<string> Address(ParseResult parsed)
    {
        RedisElectionOptions redis = Read(parsed);
        return [.. RedisConnectionString.Address(redis.ConnectionString!), $"key prefix '{redis.KeyPrefix}'"];
    }

    private RedisElectionOptions Read(ParseResult parsed)
    {
        RedisElectionOptions redis = new() { ConnectionString = ConnectionString(parsed) };
        if (RedisConnectionString.Problem(redis.ConnectionString) is { } problem)
        {
            string source = parsed.GetValue(Connection) is null ? ConnectionVariable : Connection.Name;
            throw new UsageException($"--backend {Name}: {source}: {problem}");
        }

        redis.KeyPrefix = parsed.GetValue(KeyPrefix) ?? redis.KeyPrefix;
        if (parsed.GetValue(WaitIfMissing) is { } waits) redis.WaitIfMissing = bool.Parse(waits);
        return redis;
    }
}
