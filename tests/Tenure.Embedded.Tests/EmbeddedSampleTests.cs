namespace Tenure.Embedded.Tests;

[Trait("Category", "All")]
public sealed class EmbeddedSampleTests : SampleSuite, IDisposable
{
    private readonly NodeSet _set = new();

    protected override string Sample => "EmbeddedWorker";

    protected override IReadOnlyList<string[]> Workers =>
        [.. NodeSet.Names.Select(name => (string[])["--name", name, "--data", Path.Combine(_set.Folder, name)])];

    public void Dispose() => _set.Dispose();

    protected override Task<string[]> ArgumentsAsync() =>
        Task.FromResult<string[]>([.. _set.Peers.SelectMany(peer => (string[])[$"--{peer.Key}", peer.Value])]);
}
