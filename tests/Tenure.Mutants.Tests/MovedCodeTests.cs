using Tenure.Mutants.Catalog;

namespace Tenure.Mutants.Tests;

public sealed class MovedCodeTests
{
    private static readonly Mutant Mutant =
        new("timid", "", "", "", "", new SimulatorFinder(), null, [new("src/Core/Candidate.cs", "dare();", "wait();")]);

    [Theory]
    [InlineData("src/Core/Candidate.cs", "src/Raft/Candidate.cs")]
    [InlineData("src/Raft/Roles/Candidate.cs", "src/Core/Follower.cs")]
    [InlineData("src/Raft/Campaign.cs")]
    public void A_mutant_finds_its_code_by_the_path_then_by_the_name_of_the_file_then_by_the_text(params string[] files) =>
        Locate(files).Replacements.Single().File.ShouldBe(files[0]);

    [Theory]
    [InlineData("neither in src/Core/Candidate.cs nor in another file")]
    [InlineData("name one of these instead: src/Raft/A.cs, src/Raft/B.cs", "src/Raft/B.cs", "src/Raft/A.cs")]
    public void Code_that_is_gone_or_ambiguous_is_refused(string message, params string[] files) =>
        Should.Throw<BadInputException>(() => Locate(files)).Message.ShouldEndWith(message);

    private static Mutant Locate(string[] filesWithText)
    {
        Dictionary<string, string> files = filesWithText.ToDictionary(file => file, _ => "dare();");
        files["src/Other/Candidate.cs"] = "";
        return new ProductSources(files).Locate(Mutant);
    }
}
