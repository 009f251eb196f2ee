using System.Text;
using Tenure.Contract;

namespace Tenure.Objects.Tests;

/// <summary>
/// The manual's way to guard large contents. Each content is an object of its own, with the number of the token in its
/// name. The fenced object names the one that counts.
/// </summary>
internal sealed class LargeContents(IBucket bucket, string scope) : IFencedResource
{
    private readonly FencedObject _fence = new(bucket.Open(NameOf(scope)));
    private FencingToken? _raised;

    /// <summary>A content that the fenced object does not name yet. A former leader tries it again and again.</summary>
    private string? _unnamed;

    public static string NameOf(string scope) => $"{scope}/current";

    public Task RaiseAsync(FencingToken token) => _fence.RaiseAsync(token);

    public async Task WriteAsync(string text, FencingToken token)
    {
        if (token != _raised)
        {
            await _fence.RaiseAsync(token);
            (_raised, _unnamed) = (token, null);
        }

        _unnamed ??= await UploadAsync(text, token);
        await _fence.WriteAsync(Encoding.UTF8.GetBytes(_unnamed), token);
        _unnamed = null;
    }

    public async Task<string> UploadAsync(string text, FencingToken token)
    {
        string name = $"{scope}/{token.Number}/{Guid.NewGuid():n}";
        (await bucket.Open(name).TryWriteAsync(Encoding.UTF8.GetBytes(text), expected: null, default)).ShouldNotBeNull();
        return name;
    }

    public async Task<string?> ReadAsync()
    {
        if (await _fence.ReadAsync() is not { } name) return null;
        VersionedContent? found = await bucket.Open(Encoding.UTF8.GetString(name)).ReadAsync(default);
        return Encoding.UTF8.GetString(found.ShouldNotBeNull("the fenced object names it").Content.Span);
    }

    public Task<FenceStatus> GetStatusAsync() => _fence.GetStatusAsync();

    /// <summary>
    /// Deletes what no reader needs and no writer can still name. The status comes first: otherwise a content could be
    /// named after the read, and become old before the status.
    /// </summary>
    public async Task CleanUpAsync()
    {
        long highest = (await _fence.GetStatusAsync()).Highest?.Number ?? 0;
        string current = Encoding.UTF8.GetString(await _fence.ReadAsync() ?? []);
        foreach (string name in await bucket.ListAsync($"{scope}/"))
        {
            if (name != current && name != NameOf(scope) && long.Parse(name.Split('/')[^2]) < highest) await bucket.DeleteAsync(name);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
