namespace Tenure.Platforms.Tests;

/// <summary>The machine of the tests itself, for a replica beside one on another system.</summary>
public sealed class Linux : Machine
{
    public override string[] CommandOf(string assembly) => ["dotnet", assembly];

    protected override Task<string[]> PrepareAsync(string[] variables) => Task.FromResult<string[]>(["env", .. variables]);
}
