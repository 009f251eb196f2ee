using Tenure.Protocols.Schedules;

namespace Tenure.Jobs;

/// <summary>A failure of a run whose message contains no data of the application, such as a command's exit code.</summary>
internal sealed class RunFailedException(string message, bool isInterruption = false) : InvalidOperationException(message)
{
    /// <summary>Whether the run was ended from outside. A command's guard does that before the leadership is lost.</summary>
    public bool IsInterruption => isInterruption;

    /// <summary>Takes the place of a long message in the job's record, where an operator sees it before "Run again".</summary>
    public string? Summary { get; init; }

    /// <summary>The text for the job's record. Anybody can read that, so of other exceptions it has only the type.</summary>
    public static string Describe(Exception failure)
    {
        string text = OneLine.Of(failure is RunFailedException own ? own.Summary ?? own.Message : failure.GetType().DisplayName());
        return text[..Math.Min(text.Length, ScheduleFormat.MaxTextLength)];
    }
}
