namespace Tenure;

/// <summary>
/// The host lacks the client or the database that an election is to use. The exception has no stack trace, for the same
/// reason as <see cref="BrokenOptionsException"/>.
/// </summary>
internal sealed class UnknownClientException(string message) : InvalidOperationException(message)
{
    public override string? StackTrace => null;
}
