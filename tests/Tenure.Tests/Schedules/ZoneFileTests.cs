using System.Diagnostics;
using System.Globalization;
using Tenure.Jobs;

namespace Tenure.Tests.Schedules;

/// <summary>Compiles the system's zones with zic, and compares their offsets with those of zdump.</summary>
public sealed class ZoneFileTests
{
    private const string Zic = "/usr/sbin/zic";
    private const string Source = "/usr/share/zoneinfo/tzdata.zi";

    [SkippableFact]
    public void Slim_files_with_unusual_rules_have_the_offsets_of_zdump() => Compare("slim", path =>
        Path.GetFileName(path) is "Jerusalem" or "Cairo" or "Santiago" or "Nuuk" or "Dublin" or "Lord_Howe" or "Chatham");

    [SkippableTheory]
    [Trait("Category", "Long")]
    [InlineData("slim")]
    [InlineData("fat")]
    public void All_zones_have_the_offsets_of_zdump(string size) => Compare(size, _ => true);

    [SkippableFact]
    public void A_truncated_file_is_left_to_the_runtime()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "This needs zone files.");
        byte[] file = File.ReadAllBytes("/usr/share/zoneinfo/Asia/Jerusalem");

        ZoneFile.Parse(file).ShouldNotBeNull();
        for (int length = 0; length < file.Length; length += 7) ZoneFile.Parse(file.AsSpan(0, length)).ShouldBeNull();
    }

    private static void Compare(string size, Func<string, bool> isChosen)
    {
        Skip.IfNot(File.Exists(Zic) && File.Exists(Source), "This needs zic and the source of the zones.");
        using TempFolder folder = new(inMemory: true);
        Run(Zic, "-b", size, "-d", folder.FullName, Source);
        int compared = 0;
        foreach (string path in Directory.GetFiles(folder.FullName, "*", SearchOption.AllDirectories).Where(isChosen))
        {
            Func<long, long> offsetAt = ZoneFile.Parse(File.ReadAllBytes(path)) ?? WithoutRule(path);
            foreach (string line in Run("zdump", "-V", "-c", "2025,2045", path))
            {
                string[] words = line[path.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
                DateTimeOffset instant = DateTimeOffset.ParseExact(
                    string.Join(' ', words[1..5]), "MMM d HH:mm:ss yyyy", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
                $"gmtoff={offsetAt(instant.ToUnixTimeMilliseconds()) / 1000}".ShouldBe(words[^1], line);
                compared++;
            }
        }

        compared.ShouldBeGreaterThan(100);

        Func<long, long> WithoutRule(string path) =>
            ZoneFile.OffsetsOf(TimeZoneInfo.FindSystemTimeZoneById(Path.GetRelativePath(folder.FullName, path)));
    }

    private static string[] Run(string program, params string[] arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        process.ExitCode.ShouldBe(0);
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
