using System.Diagnostics;
using System.Text;
using Tenure.Contract;

namespace Tenure.Tests.Fences;

/// <summary>A directory keeps what every fence guarantees.</summary>
public sealed class FencedDirectoryContractTests : FenceContract
{
    public const string Verb = "write-to-fenced-directory";

    private readonly TempFolder _folder = new();

    public static Task<int> RunAsync(string path) =>
        FencedWriter.RunAsync(new Resource(FencedDirectory.Create(path, options: null, reached: _ => CrashPoints.Pass())));

    public override Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    protected override Task ProvisionAsync(string scope) => FencedDirectory.ProvisionAsync(_folder[scope], scope);

    protected override Task<IFencedResource> OpenAsync(string scope) =>
        Task.FromResult<IFencedResource>(
            new Resource(FencedDirectory.Open(_folder[scope], new() { LockTimeout = TimeSpan.FromMilliseconds(200) })));

    protected override ProcessStartInfo Writer(string scope) =>
        new("dotnet", ["exec", typeof(FencedDirectoryContractTests).Assembly.Location, Verb, _folder[scope]]);

    private sealed class Resource(FencedDirectory directory) : IFencedResource
    {
        private const string File = "text";

        public Task RaiseAsync(FencingToken token) => directory.RaiseAsync(token);

        public Task WriteAsync(string text, FencingToken token) => directory.WriteAsync(File, Encoding.UTF8.GetBytes(text), token);

        public async Task<string?> ReadAsync()
        {
            try
            {
                return Encoding.UTF8.GetString(await directory.ReadAsync(File));
            }
            catch (FileNotFoundException)
            {
                return null;
            }
        }

        public Task<FenceStatus> GetStatusAsync() => directory.GetStatusAsync();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
