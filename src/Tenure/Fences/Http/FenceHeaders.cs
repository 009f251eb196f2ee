namespace Tenure;

/// <summary>
/// What a client and a fenced service say to each other: the request carries a token, and a refusal carries the fence's
/// state. HTTP sends this as headers, and gRPC as metadata.
/// </summary>
internal static class FenceHeaders
{
    /// <summary>In a request: the leader's token, such as <c>report#42@host-1</c>.</summary>
    public const string Token = FencingToken.HeaderName;

    /// <summary>In a response: the <see cref="FenceProblem"/> for which the request failed.</summary>
    public const string Problem = "Fence-Problem";

    /// <summary>
    /// In a refusal: the highest token that the fence has accepted, or only the election if there is none.
    /// </summary>
    public const string Status = "Fence-Status";

    /// <summary>
    /// Reads the token of a request. A proxy may join two headers to one, with a comma. A token has no comma, because
    /// its names are percent-encoded.
    /// </summary>
    public static FencingToken? ReadToken(string? text) =>
        text?.Contains(',') == false && FencingToken.TryParse(text, out FencingToken? token) ? token : null;

    /// <summary>Describes a failure at the fence, for the response to the request.</summary>
    public static IEnumerable<(string Name, string Value)> Describe(FenceException exception)
    {
        yield return (Problem, exception.Problem.ToString());
        if (exception is FenceRefusedException { Status: var status })
            yield return (Status, status.Highest?.ToString() ?? Uri.EscapeDataString(status.Scope));
    }

    /// <summary>
    /// Reads the failure that <see cref="Describe"/> described. Returns null if the request failed for another reason.
    /// </summary>
    /// <param name="presented">The request's token, if it had one.</param>
    /// <param name="find">Finds a header of the response by its name.</param>
    public static FenceException? ReadFailure(FencingToken? presented, Func<string, string?> find)
    {
        if (!Enum.TryParse(find(Problem), out FenceProblem problem) || !Enum.IsDefined(problem)) return null;
        if (find(Status) is not { } status)
            return new FenceException(problem, $"The service could not check the fencing token ({problem}). The service's log says why.");
        return presented is null ? null : new FenceRefusedException(problem, presented, ReadStatus(status));
    }

    private static FenceStatus ReadStatus(string text) => FencingToken.TryParse(text, out FencingToken? highest)
        ? new FenceStatus(highest.Scope, highest)
        : new FenceStatus(Uri.UnescapeDataString(text), Highest: null);
}
