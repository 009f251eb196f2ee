using System.IO.Compression;
using System.Text;
using Tenure.Cli.Explain;
using Tenure.Explain.Logs;
using Tenure.Testing;

namespace Tenure.Cli.Tests.Explain;

public sealed class LogOpenerTests : IDisposable
{
    private const string Log = "2026-12-23 12:00:01 node-a became leader epoch=1\r\n2026-12-23 12:00:05 node-b became leader epoch=2";

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_log_may_be_saved_in_any_usual_form()
    {
        byte[] packed = Packed(Encoding.UTF8.GetBytes(Log));
        (string Name, byte[] Content)[] forms =
        [
            ("plain", Encoding.UTF8.GetBytes(Log)), ("marked", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Log)]),
            ("utf-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Log)]),
            ("utf-16-unmarked", Encoding.Unicode.GetBytes(Log)), ("carriage-returns", Encoding.UTF8.GetBytes(Log.Replace("\n", ""))),
            ("utf-16-big", Encoding.BigEndianUnicode.GetBytes(Log)), ("gzip", packed), ("two-gzips", [.. packed, .. Packed("\n"u8)]),
        ];
        foreach ((string name, byte[] content) in forms)
        {
            LogRead read = await ReadAsync(content);
            read.Problems.ShouldBeEmpty(name);
            read.Log!.Events.Count().ShouldBe(2, name);
        }
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("\0\u0001binary\u0002", "is not a text")]
    [InlineData("a letter\nto a friend\n", "has no timestamps")]
    public async Task What_is_no_log_gets_one_line(string content, string problem)
    {
        LogRead read = await ReadAsync(Encoding.UTF8.GetBytes(content));
        read.Log.ShouldBeNull();
        read.Problems.ShouldHaveSingleItem().ShouldContain(problem);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_line_that_is_too_long_is_skipped_and_the_rest_is_read()
    {
        string half = new('x', TestRun.Choose(3, 10) * LogFile.LongestLine);
        LogRead read = await ReadAsync(Encoding.UTF8.GetBytes($"{Log}\n{half}\n12:00:07 node-c became leader epoch=3\n"));
        read.Problems.ShouldHaveSingleItem().ShouldContain("has 1 lines of more than");
        read.Log!.Events.Count().ShouldBe(3);
        read.Log.Events.Last().Line.Number.ShouldBe(4);
    }

    [Fact]
    [Trait("Category", "All")]
    public async Task A_file_of_one_long_line_gets_one_line() =>
        (await ReadAsync(Encoding.UTF8.GetBytes(new string('x', 2 * LogFile.LongestLine))))
            .Problems.ShouldHaveSingleItem();

    [Fact]
    public async Task The_export_of_a_journal_may_have_binary_fields()
    {
        LogRead read = await ReadAsync(Encoding.UTF8.GetBytes(
            "__CURSOR=1\n__REALTIME_TIMESTAMP=1797999309000000\nMESSAGE\n\u0012\0\0\0\0\0\0\0\e[32mbecame leader\n\n"));
        read.Problems.ShouldBeEmpty();
        read.Log!.Events.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task What_came_before_a_broken_part_is_kept()
    {
        byte[] packed = Packed(
            Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 50_000).Select(i => $"2026-12-23 12:00:01 order {i * 7919} paid\n"))));
        packed.AsSpan(packed.Length / 2, 100).Fill(0xFF);
        LogRead read = await ReadAsync(packed);
        read.Problems.ShouldHaveSingleItem().ShouldContain("is truncated after");
        read.Log!.Lines.ShouldBeGreaterThan(1000);
    }

    /// <summary>The decompressor notices this only with a setting of the command's own process.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(12)]
    [Trait("Category", "All")]
    public async Task A_gzip_file_that_is_cut_off_is_explained_with_a_warning(int missingBytes)
    {
        byte[] packed = Packed(Encoding.UTF8.GetBytes($"{Log}\n2026-12-23 12:00:09 order 4711 was paid\n"));
        await File.WriteAllBytesAsync(_folder["app.log.gz"], packed[..^missingBytes]);

        CommandOutput output = await TenureCommand.RunAsync("explain", _folder["app.log.gz"]);

        output.ErrorLines.ShouldHaveSingleItem().ShouldContain("is truncated after");
        output.Text.ShouldContain("node-a (token 1) was followed by node-b (token 2)");
        output.ExitCode.ShouldBe(2);
    }

    [Fact]
    public async Task A_missing_file_is_named() =>
        (await LogOpener.ReadAsync("no-such.log")).Problems.ShouldBe(["there is no file 'no-such.log'"]);

    [Fact]
    public void A_page_replaces_no_log()
    {
        File.WriteAllText(_folder["n1.log"], Log);
        File.WriteAllText(_folder["page.html"], "<!doctype html>\n<html>");

        PageFile.MayReplace(_folder["n1.log"]).ShouldBeFalse();
        PageFile.MayReplace(_folder["page.html"]).ShouldBeTrue();
        PageFile.MayReplace(_folder["new.html"]).ShouldBeTrue();
    }

    public void Dispose() => _folder.Dispose();

    private static byte[] Packed(ReadOnlySpan<byte> content)
    {
        using MemoryStream packed = new();
        using (GZipStream gzip = new(packed, CompressionMode.Compress)) gzip.Write(content);
        return packed.ToArray();
    }

    private async Task<LogRead> ReadAsync(byte[] content)
    {
        string path = _folder["some.log"];
        await File.WriteAllBytesAsync(path, content);
        return await LogOpener.ReadAsync(path);
    }
}
