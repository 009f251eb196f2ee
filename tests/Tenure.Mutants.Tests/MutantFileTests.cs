using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Tests;

public sealed class MutantFileTests
{
    private const string Head = """
        name: timid
        group: election
        does: A candidate never
            dares.
        breaks: progress
        seen: here
        """;

    private const string Change = """
        file: src/Tenure.Raft/Candidate.cs
        --- text
            dare();
        --- replacement
            wait();
        --- end
        """;

    [Fact]
    public void A_file_says_what_its_mutant_does()
    {
        Mutant mutant = MutantFile.Parse("timid", $"{Head}\n\n{Change}\n");
        mutant.Does.ShouldBe("A candidate never dares.");
        mutant.Finder.ShouldBe(new SimulatorFinder());
        mutant.Project.ShouldBe("src/Tenure.Raft");
        mutant.ApplyTo("src/Tenure.Raft/Candidate.cs", "    dare();\n").ShouldBe("    wait();\n");
    }

    [Theory]
    [InlineData("")]
    [InlineData("finder: simulator audits\nseed: 3")]
    [InlineData("finder: simulator groups\nseed: 3")]
    public void A_recorded_seed_replaces_the_last(string lines) =>
        MutantFile.Parse("timid", MutantFile.WithSeed($"{Head}\n{lines}\n{Change}", 17)).Seed.ShouldBe(17UL);

    [Theory]
    [InlineData("simulator", typeof(SimulatorFinder))]
    [InlineData("search raft", typeof(SearchFinder))]
    [InlineData("crash-points", typeof(CrashPointsFinder))]
    [InlineData("tests Tenure.Tests Fence", typeof(TestsFinder))]
    public void It_names_the_proof_that_finds_it(string text, Type finder) =>
        MutantFile.Parse("timid", $"{Head}\nfinder: {text}\n{Change}").Finder.ShouldBeOfType(finder);

    [Theory]
    [InlineData("other", "its name is 'timid'")]
    [InlineData("timid", "there is no finder 'hope'", "finder: hope")]
    [InlineData("timid", "there is no finder 'search hope'", "finder: search hope")]
    [InlineData("timid", "its seed '-1' is not a number", "seed: -1")]
    [InlineData("timid", "line 7: 'colour: red' is not a line that such a file can have", "colour: red")]
    [InlineData("timid", "line 7: it ends with a carriage return", "checker: lines\r")]
    [InlineData("timid", "'\uFFFD[31m' is not a line that such a file can have", "\u001b[31m")]
    public void What_does_not_parse_is_said_in_one_line(string name, string complaint, string line = "") =>
        Should.Throw<BadInputException>(() => MutantFile.Parse(name, $"{Head}\n{line}\n{Change}")).Message.ShouldContain(complaint);

    [Fact]
    public void A_change_without_an_end_is_refused() =>
        Should.Throw<BadInputException>(() => MutantFile.Parse("timid", $"{Head}\n{Change.Replace("--- end", "")}"))
            .Message.ShouldBe("mutant timid: line 10: '--- end' is missing after it");

    [Fact]
    public void Only_the_product_is_changed() =>
        Should.Throw<BadInputException>(() => MutantFile.Parse("timid", $"{Head}\n{Change.Replace("src/", "tests/")}"))
            .Message.ShouldBe("mutant timid: its file 'tests/Tenure.Raft/Candidate.cs' is not below src/");

    [Fact]
    public void A_mutant_that_changes_nothing_is_refused() =>
        Should.Throw<BadInputException>(() => MutantFile.Parse("timid", Head)).Message.ShouldContain("it changes nothing");

    [Theory]
    [InlineData("nothing of the kind", 0)]
    [InlineData("    dare();\n    dare();\n", 2)]
    public void A_text_that_does_not_occur_there_once_is_refused(string source, int count) =>
        Should.Throw<BadInputException>(
            () => MutantFile.Parse("timid", $"{Head}\n{Change}").ApplyTo("src/Tenure.Raft/Candidate.cs", source))
            .Message.ShouldStartWith($"mutant timid: its text occurs {count} times in src/");
}
