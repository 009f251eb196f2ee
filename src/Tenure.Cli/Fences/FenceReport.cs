using System.Text.Json.Nodes;

namespace Tenure.Cli.Fences;

/// <summary>The state of a fenced directory, as the commands print it.</summary>
/// <param name="Path">The directory.</param>
/// <param name="Scope">The scope in the directory's own record.</param>
/// <param name="Group">The group, if the directory is that of a group.</param>
/// <param name="Highest">The highest token; in a group, that of any partition.</param>
internal sealed record FenceReport(string Path, string Scope, string? Group, FencingToken? Highest)
{
    public string Owners => Group is null ? $"'{Scope}'" : $"the partitions of '{Group}'";

    public static async Task<FenceReport> ReadAsync(FencedDirectory directory, CancellationToken cancellationToken)
    {
        FenceStatus status = await directory.GetStatusAsync(cancellationToken);
        string? group = GroupOf(status);
        if (group is not null)
            status = status with { Highest = await new PartitionDirectories(directory, options: null).FindHighestAsync() };
        return new FenceReport(directory.Path, status.Scope, group, status.Highest);
    }

    /// <summary>Returns null unless this is the state of a group's own fence, which never has a token.</summary>
    public static string? GroupOf(FenceStatus status) =>
        status is { Highest: null, Scope: [_, .., '/'] } && FencingToken.IsName(status.Scope[..^1]) ? status.Scope[..^1] : null;

    public string Describe()
    {
        string subject = Group is null ? $"scope '{Scope}'" : $"group '{Group}'", place = Group is null ? "" : $" of '{Highest?.Scope}'";
        return Highest is null
            ? $"{subject}, no token yet"
            : $"{subject}, highest token {Highest.Number}{place}, held by '{Highest.Holder}'";
    }

    public JsonObject Values()
    {
        JsonObject values = new() { ["directory"] = Path, ["scope"] = Scope, ["highest"] = Highest?.Number, ["holder"] = Highest?.Holder };
        if (Group is not null) values["group"] = Group;
        return values;
    }
}
