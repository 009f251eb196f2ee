namespace Tenure.Architecture.Tests;

/// <summary>Programs that were written for a release go on working. What each had is in tests/Released.</summary>
public sealed class PromiseTests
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
        Repository.Read($"{Kept}/{release}/events.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Except(LogEvent.All.Select(each => $"{each.Id} {each.Name}"))
            .ShouldBeEmpty();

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
}
