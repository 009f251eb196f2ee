using Tenure.Contract;

namespace Tenure.Tests.Fences;

/// <summary>A caller may block on a fence's methods under a synchronization context.</summary>
[Trait("Category", "Liveness")]
public sealed class BlockingCallerTests
{
    private static readonly FencingToken Token = FencingToken.Create("work", 1, "a");

    [Fact]
    public async Task A_directory_does_not_need_the_callers_context()
    {
        using TempFolder folder = new();
        FencedDirectory directory = await UnavailableContext.CallAsync(() => FencedDirectory.ProvisionAsync(folder["data"], "work"));

        await UnavailableContext.CallAsync(() => directory.RaiseAsync(Token));
        await UnavailableContext.CallAsync(() => directory.WriteAsync("file", new byte[1], Token));
        await UnavailableContext.CallAsync(() => directory.AppendAsync("file", new byte[1], Token));
        await UnavailableContext.CallAsync(() => directory.ReadAsync("file"));
        await UnavailableContext.CallAsync(() => directory.GetStatusAsync());
    }

    [Fact]
    public async Task An_object_does_not_need_the_callers_context()
    {
        FencedObject fenced = await UnavailableContext.CallAsync(() => FencedObject.ProvisionAsync(new YieldingObject(), "work"));

        await UnavailableContext.CallAsync(() => fenced.RaiseAsync(Token));
        await UnavailableContext.CallAsync(() => fenced.WriteAsync(new byte[1], Token));
        await UnavailableContext.CallAsync(() => fenced.ReadAsync());
        await UnavailableContext.CallAsync(() => fenced.GetStatusAsync());
    }

    [Fact]
    public async Task A_fenced_request_does_not_need_the_callers_context()
    {
        using HttpClient client = new(new FencingTokenHandler(Token, new YieldingHandler()));

        using HttpResponseMessage response =
            await UnavailableContext.CallAsync(() => client.PostAsync(new Uri("http://127.0.0.1/"), content: null));
    }

    /// <summary>A stand-in for a server. It sends nothing, and continues on the current context.</summary>
    private sealed class YieldingHandler : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return new HttpResponseMessage();
        }
    }

    /// <summary>A stand-in for a store, whose calls continue on the current context.</summary>
    private sealed class YieldingObject : IVersionedObject
    {
        private readonly Lock _gate = new();
        private VersionedContent? _stored;

        public string Name => "object";

        public async Task<VersionedContent?> ReadAsync(CancellationToken cancellationToken)
        {
            await Task.Yield();
            return _stored;
        }

        public async Task<string?> TryWriteAsync(ReadOnlyMemory<byte> content, string? expected, CancellationToken cancellationToken)
        {
            await Task.Yield();
            lock (_gate)
                return _stored?.Version == expected ? (_stored = new VersionedContent(content, $"{Guid.NewGuid()}")).Version : null;
        }
    }
}
