namespace Tenure.Sql.Tests;

internal static class JobTokens
{
    /// <summary>Returns the token of a set's job.</summary>
    public static FencingToken Create(string registration, string job, long number) =>
        Create(new TokenOrigin(registration), job, number);

    /// <summary>Returns the token of a set's job whose raise waits for those of others.</summary>
    public static FencingToken InBurst(string set, string job, long number) =>
        Create(new TokenOrigin(set) { IsInBurst = true }, job, number);

    private static FencingToken Create(TokenOrigin origin, string job, long number)
    {
        FencingToken token = FencingToken.Create(job, number, "a");
        token.SetOrigin(origin);
        return token;
    }
}
