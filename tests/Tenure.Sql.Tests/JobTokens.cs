namespace Tenure.Sql.Tests;

internal static class JobTokens
{
    /// <summary>Returns the token of a job that is registered under another name, and whose leaderships last for many ticks.</summary>
    public static FencingToken Create(string registration, string job, long number)
    {
        FencingToken token = FencingToken.Create(job, number, "a");
        token.SetOrigin(new TokenOrigin(registration, LeadsPerRun: false));
        return token;
    }
}
