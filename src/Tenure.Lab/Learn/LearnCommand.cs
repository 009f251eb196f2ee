using System.CommandLine;
using System.Globalization;
using Tenure.Cli;
using Tenure.Cli.Parsing;

namespace Tenure.Lab.Learn;

/// <summary>Asks the questions of the guide (docs/guide), and shows their solutions.</summary>
internal static class LearnCommand
{
    public static Command Create()
    {
        var first = new Argument<int>("QUESTION")
        {
            Description = $"Begin with this question, 1 to {GuidePage.Count}.",
            DefaultValueFactory = _ => 1,
            CustomParser = result =>
            {
                string text = CommonOptions.Text(result);
                if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= 1
                    && number <= GuidePage.Count) return number;
                result.AddError($"question '{text}': it must be a whole number from 1 to {GuidePage.Count}");
                return 1;
            },
        };
        var list = new Option<bool>("--list") { Description = "Only list the questions." };
        var command = new Command(
            "learn",
            "Learn leader election by eleven questions. Each answer comes with a command that shows it.") { first, list };
        command.SetAction((parsed, cancellationToken) => RunAsync(parsed.GetValue(first), parsed.GetValue(list), cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(int first, bool isListWanted, CancellationToken cancellationToken)
    {
        var lessons = new Lessons([.. GuidePage.All.Skip(first - 1)]);
        if (isListWanted) lessons.List();
        else if (Console.IsInputRedirected || Console.IsOutputRedirected) lessons.Print();
        else await lessons.PresentAsync(cancellationToken);
        return ExitCode.Done;
    }
}
