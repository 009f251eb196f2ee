namespace Tenure.Architecture.Tests;

/// <summary>Programs that were written for a release go on working. What each had is in tests/Released.</summary>
public sealed partial class PromiseTests
{
    private const string Kept = "tests/Released";

    public static TheoryData<string> Releases =>
        [.. Directory.GetDirectories(Path.Combine(Repository.Root, Kept)).Select(folder => Path.GetFileName(folder))];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_public_member_of_a_release_is_still_there(string release) =>
        Members($"{Kept}/{release}/api").Except(Members("tests/Tenure.Architecture.Tests/Approved")).ShouldBeEmpty();

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_log_event_of_a_release_still_has_its_number_and_its_name(string release) =>
        Repository.Read($"{Kept}/{release}/events.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries).Except(Events()).ShouldBeEmpty();

    [Fact]
    public void The_manual_lists_every_log_event() =>
        EventRow().Matches(Repository.Read("docs/reference/events.md")).Select(row => $"{row.Groups[1]} {row.Groups[2]}")
            .ShouldBe(Events(), ignoreOrder: true);

    [Fact]
    public void The_manual_lists_every_field_of_an_event()
    {
        string ledger = Repository.Read("docs/reference/events.md").Split("\n## ")
            .Single(section => section.StartsWith("The ledger", StringComparison.Ordinal));
        string[] listed = [.. FieldRow().Matches(ledger).SelectMany(row => Field().Matches(row.Groups[1].Value))
            .Select(field => field.Groups[1].Value)];

        Messages().SelectMany(message => Value().Matches(message.Value))
            .Select(value => $"{char.ToLowerInvariant(value.Groups[1].Value[0])}{value.Groups[1].Value[1..]}")
            .Distinct()
            .ShouldBe(listed.Except(["time", "level", "event", "id", "source", "message", "exception"]), ignoreOrder: true);
    }

    /// <summary>Each type, without what it is derived from, and each member with its type's name.</summary>
    private static IEnumerable<string> Members(string folder)
    {
        foreach (string file in Directory.GetFiles(Path.Combine(Repository.Root, folder)))
        {
            string type = "";
            foreach (string line in File.ReadLines(file))
            {
                if (!line.StartsWith(' ')) type = line.Split(" : ")[0].Split(' ')[^1];
                yield return line.StartsWith(' ') ? $"{type}: {line.Trim()}" : type;
            }
        }
    }

    private static IEnumerable<string> Events() => Messages().Select(message => $"{message.Groups[1]} {message.Groups[2]}");

    private static IEnumerable<Match> Messages() =>
        from file in Repository.Files
        where file.StartsWith("src/", StringComparison.Ordinal) && file.EndsWith(".cs", StringComparison.Ordinal)
        from Match message in Message().Matches(Repository.Read(file))
        select message;

    [GeneratedRegex(@"\[LoggerMessage\((\d+),.*?static partial void (\w+)", RegexOptions.Singleline)]
    private static partial Regex Message();

    [GeneratedRegex(@"\{(\w+)(?::\w+)?\}")]
    private static partial Regex Value();

    [GeneratedRegex(@"^\| (`.*?) \|", RegexOptions.Multiline)]
    private static partial Regex FieldRow();

    [GeneratedRegex(@"`(\w+)`")]
    private static partial Regex Field();

    [GeneratedRegex(@"^\| (\d+) \| `(\w+)` \|", RegexOptions.Multiline)]
    private static partial Regex EventRow();
}
