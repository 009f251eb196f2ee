using Tenure.Tests.Local;

namespace Tenure.Tests.Fences;

/// <summary>Changes that the file system refuses after the fence has committed them.</summary>
public sealed class RefusedFileTests : IDisposable
{
    private static readonly byte[] Text = "text"u8.ToArray();

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_refused_change_blocks_no_later_leader_and_never_lands(bool appends, bool isLeftPending)
    {
        FencedDirectory next = await ProvisionAsync();
        FencedDirectory first = FencedDirectory.Create(_folder.FullName, null, step =>
        {
            if (step != FenceStep.Committed) return;
            Directory.CreateDirectory(_folder["status"]);
            if (isLeftPending) throw new IOException("The writer leaves the change pending, as earlier versions did.");
        });
        Exception? refusal = await Record.ExceptionAsync(
            () => appends ? first.AppendAsync("status", Text, Token(2)) : first.WriteAsync("status", Text, Token(2)));
        (refusal is IOException or UnauthorizedAccessException).ShouldBeTrue($"{refusal}");

        await Should.ThrowAsync<FenceRefusedException>(next.WriteAsync("other", Text, Token(1)));
        Directory.Delete(_folder["status"]);
        await FencedDirectory.Open(_folder.FullName).WriteAsync("other", Text, Token(3));

        File.Exists(_folder["status"]).ShouldBeFalse();
        (await File.ReadAllBytesAsync(_folder[".fence/refused"])).ShouldBe(Text);
    }

    [Theory]
    [InlineData(2, "text")]
    [InlineData(4, "texttext")]
    public async Task A_failed_append_is_removed_unless_it_is_complete(int written, string expected)
    {
        FencedDirectory next = await ProvisionAsync();
        await next.AppendAsync("log", Text, Token(1));
        CountedFiles files = new() { FailsAppendAfter = written };
        FencedDirectory full = FencedDirectory.On(files, _folder.FullName, new(), ElectionRuntime.Of(null));

        await Should.ThrowAsync<IOException>(full.AppendAsync("log", Text, Token(1)));
        await next.RaiseAsync(Token(2));

        (await File.ReadAllTextAsync(_folder["log"])).ShouldBe(expected);
    }

    [SkippableFact]
    public async Task An_append_through_a_symbolic_link_goes_to_the_end_of_its_target()
    {
        Skip.If(OperatingSystem.IsWindows(), "A symbolic link needs a privilege there.");
        FencedDirectory directory = await ProvisionAsync();
        File.CreateSymbolicLink(_folder["log"], _folder["target"]);
        await File.WriteAllBytesAsync(_folder["target"], Text);

        await directory.AppendAsync("log", Text, Token(1));

        (await File.ReadAllTextAsync(_folder["target"])).ShouldBe("texttext");
    }

    private static FencingToken Token(long number) => FencingToken.Create("report", number, "worker");

    private Task<FencedDirectory> ProvisionAsync() => FencedDirectory.ProvisionAsync(_folder.FullName, "report");
}
