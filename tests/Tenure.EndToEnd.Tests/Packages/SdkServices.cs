namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>A service from each of the SDK's templates with all of Tenure's libraries, and the servers that they use.</summary>
public sealed class SdkServices : IAsyncLifetime
{
    private readonly Lazy<Task> _prepared;
    private readonly PortLease _redisPort = PortLease.Take();
    private Newcomer? _user;
    private TenureCluster? _tenure;
    private PostgresServer? _postgres;
    private ChildProcess? _redis;

    public SdkServices() => _prepared = new(PrepareAsync);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (IAsyncDisposable? server in new IAsyncDisposable?[] { _redis, _postgres, _tenure })
            await (server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _redisPort.Dispose();
        _user?.Dispose();
    }

    internal async Task<SdkReplica> StartAsync(string template)
    {
        await _prepared.Value;
        string project = SdkTemplate.All.Single(each => each.Name == template).Project;
        return new SdkReplica(_user![$"work/{project}"], new(_user.Environment)
        {
            ["Etcd"] = _tenure!.Members[0].ClientUrl,
            ["Postgres"] = _postgres!.ConnectionString,
            ["Redis"] = $"127.0.0.1:{_redisPort.Number}",
        });
    }

    private async Task PrepareAsync()
    {
        string redis = Installed.Program("redis-server", "redis-server");
        _user = await Newcomer.ArriveAsync();
        await BuildAsync(_user);
        _redis = ChildProcess.Start(
            redis, ["--bind", "127.0.0.1", "--port", $"{_redisPort.Number}", "--appendonly", "yes", "--dir", _user["."]]);
        _postgres = await PostgresServer.StartAsync();
        _tenure = await TenureCluster.StartAsync(new ClusterOptions(1));
    }

    /// <summary>One solution has all projects, because most of a small build's time goes into starting the SDK.</summary>
    private static async Task BuildAsync(Newcomer user)
    {
        await user.TypeAsync("work", string.Join('\n', SdkTemplate.All.Select(template =>
            $"dotnet new {template.Name} --output {template.Project} --no-restore --no-update-check")));
        Dictionary<string, string> libraries = (await Package.BuildAllAsync())
            .Where(package => package.IsLibrary)
            .ToDictionary(package => package.Id, package => package.Version);
        foreach (SdkTemplate template in SdkTemplate.All) template.AddTo(user[$"work/{template.Project}"], libraries);

        string projects = string.Concat(SdkTemplate.All.Select(each => $"<Project Path='{each.Project}/{each.Project}.csproj' />"));
        await File.WriteAllTextAsync(user["work/all.slnx"], $"<Solution>{projects}</Solution>");
        // NU1608 is a version outside the range that another package accepts. The SDK reports a downgrade as an error.
        await user.TypeAsync("work", $"""
            dotnet build -maxCpuCount:1 -warnAsError:NU1608 -p:RunAnalyzers=false -p:CompressionEnabled=false \
                -p:RestoreAdditionalProjectSources='{Package.Folder}'
            """);
    }
}
