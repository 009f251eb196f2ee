using System.Xml;
using System.Xml.Linq;

namespace Tenure.TestRunner;

/// <summary>Reads the report of <c>dotnet test --logger trx</c>.</summary>
internal static class TrxReport
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    public static IEnumerable<TestResult> Read(string project, string file)
    {
        try
        {
            return Read(project, XDocument.Load(file));
        }
        catch (XmlException exception)
        {
            return [TestResult.Aborted(project, $"{file} is damaged: {exception.Message}")];
        }
    }

    private static IEnumerable<TestResult> Read(string project, XDocument report)
    {
        Dictionary<string, XElement> methods = report.Descendants(Trx + "UnitTest")
            .ToDictionary(test => Text(test, "id"), test => test.Element(Trx + "TestMethod")!);
        return
            from result in report.Descendants(Trx + "UnitTestResult")
            let method = methods[Text(result, "testId")]
            select new TestResult(
                project, Text(method, "className"), Text(method, "name"), Text(result, "testName"), OutcomeOf(result))
            {
                Duration = TimeSpan.TryParse(Text(result, "duration"), out TimeSpan duration) ? duration : default,
                Message = result.Descendants(Trx + "Message").FirstOrDefault()?.Value ?? "",
                StackTrace = result.Descendants(Trx + "StackTrace").FirstOrDefault()?.Value ?? "",
            };
    }

    private static Outcome OutcomeOf(XElement result) => Text(result, "outcome") switch
    {
        "Passed" => Outcome.Passed,
        "NotExecuted" => Outcome.Skipped,
        _ => Outcome.Failed,
    };

    private static string Text(XElement element, string attribute) => element.Attribute(attribute)?.Value ?? "";
}
