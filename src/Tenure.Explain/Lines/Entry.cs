namespace Tenure.Explain.Lines;

/// <summary>One message of a log, without the wrappers that other programs put around it.</summary>
/// <param name="Line">The line that has the message.</param>
/// <param name="Stamp">When it was written, as far as the line shows.</param>
/// <param name="Speaker">Who wrote it, if a wrapper names a pod, a container or a host.</param>
/// <param name="Message">The text behind the time.</param>
/// <param name="Fields">The values of a structured log, by name in small letters. The text may have others.</param>
internal sealed record Entry(
    LogLine Line, Stamp? Stamp, string? Speaker, string Message, IReadOnlyDictionary<string, string> Fields)
{
    private IReadOnlyDictionary<string, string>? _pairs;

    /// <summary>Returns the first of these fields that the line has, also as <c>name=value</c> in its text.</summary>
    public string? Field(params ReadOnlySpan<string> names)
    {
        foreach (string name in names)
        {
            if (Fields.TryGetValue(name, out string? value) && value.Length > 0) return value;
        }

        _pairs ??= Pairs.In(Message);
        foreach (string name in names)
        {
            if (_pairs.TryGetValue(name, out string? value) && value.Length > 0) return value;
        }

        return null;
    }

    /// <summary>Returns a field of a structured logger, whether it writes JSON or <c>name=value</c>.</summary>
    public string? Value(string name) =>
        (Fields.GetValueOrDefault(name) ?? Pairs.Find(Message, name)) is { Length: > 0 } value and not "null" ? value : null;
}
