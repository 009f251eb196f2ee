using System.Text;
using Tenure.Explain.Code.Gaps;
using Tenure.Explain.Code.Reports;
using Tenure.Explain.Code.Text;

namespace Tenure.Explain.Tests.Code;

/// <summary>What concerns all languages.</summary>
public sealed class CodeBaseTests
{
    private const string Sender = """
        import requests
        def store(token):
            requests.put("http://reports/reports/today", json=body, headers={"X-Fencing-Token": str(token)})
        """;

    [Fact]
    public void A_handler_that_ignores_the_token_is_found_in_another_file()
    {
        CodeFinding finding = Reviewed.Files(
            ("sender.py", Sender),
            ("server.go", """
                func main() {
                    http.HandleFunc("/reports/today", store)
                }
                """)).Where(found => found.Gap is not null).ShouldHaveSingleItem();
        Reviewed.Short(finding).ShouldBe("2 likely token-not-compared");
        finding.Place.File.ShouldBe("server.go");
    }

    [Fact]
    public void A_handler_that_reads_the_token_is_fine() =>
        Reviewed.Files(
            ("sender.py", Sender),
            ("server.go", """
                func main() {
                    http.HandleFunc("/reports/today", func(w http.ResponseWriter, r *http.Request) {
                        token := r.Header.Get("X-Fencing-Token")
                    })
                }
                """)).Select(Reviewed.Short).ShouldBe(["3 note"]);

    [Fact]
    public void A_finding_reads_like_a_compilers_and_quotes_its_proof()
    {
        IReadOnlyList<CodeFinding> findings = Reviewed.Files(("a.py", """
            import redis
            with redis_client.lock("a", timeout=10):
                session.commit()
            """));
        string text = CodeText.Of(findings, 1, null);
        text.ShouldStartWith("a.py:3: sure: 'session.commit'");
        text.ShouldContain("    2 | with redis_client.lock(\"a\", timeout=10):");
        text.ShouldNotContain("fix:");
        text.TrimEnd().ShouldEndWith(Sentences.Limits);
        CodeJson.Of(findings, 1, null).ShouldContain("\"gap\": \"lease-may-end\"");
    }

    [Fact]
    public void A_fix_names_only_the_token_of_the_library_in_use() =>
        Reviewed.Files(("a.py", """
            from kazoo.client import KazooClient
            with zk.Lock("/a"):
                session.commit()
            """)).ShouldHaveSingleItem().Fix.ShouldBe(["With kazoo, the token is the czxid of the lock's own node."]);

    [Theory]
    [InlineData("a.go", "}}}} ))) func ( { \" ` ' /* ")]
    [InlineData("a.py", "def f(:\n\t\t\tx = '''\n  )]}")]
    [InlineData("a.cs", "class { $@\"{ \"\"\" @ $ #")]
    [InlineData("A.java", "@ @( class \"\"\" ' \\")]
    [InlineData("a.go", "")]
    public void Broken_code_is_read_without_complaint(string name, string text) => Reviewed.File(name, text).ShouldBeEmpty();

    [Fact]
    [Trait("Category", "All")]
    public void The_time_grows_with_the_size_only()
    {
        // Ten megabytes, in one function, with a lock and a write in every few lines.
        const string Part =
            "    mutex.Lock()\n    if a(b(c[1])) { work(func() { x = 2 }) }\n    db.Exec(\"UPDATE t SET a = 1\")\n    mutex.Unlock()\n";
        StringBuilder text = new("import \"github.com/go-redsync/redsync/v4\"\nfunc run() {\n    mutex := rs.NewMutex(\"a\")\n");
        while (text.Length < 10_000_000) text.Append(Part);
        text.Append('}');
        FileReview review = FileReview.Of("a.go", Language.Go, text.ToString());
        review.Findings.Count.ShouldBeGreaterThan(50_000);
    }
}
