namespace Tenure;

/// <summary>The scope of a partition is its group's name, a slash and its own name. Both names may contain slashes.</summary>
internal static class GroupScope
{
    public static string Of(string group, string partition) => $"{group}/{partition}";

    /// <summary>Returns null if the scope is not that of a partition of the group.</summary>
    public static string? PartitionOf(string group, string scope) => Contains(group, scope) ? scope[(group.Length + 1)..] : null;

    public static bool Contains(string group, string scope) =>
        scope.Length > group.Length + 1 && scope[group.Length] == '/' && scope.StartsWith(group, StringComparison.Ordinal)
        && IsWellFormed(scope);

    /// <summary>Returns the names of the groups that could have a partition with this scope, the longest first.</summary>
    public static IEnumerable<string> GroupsOf(string scope)
    {
        for (int slash = scope.LastIndexOf('/'); slash > 0; slash = scope.LastIndexOf('/', slash - 1)) yield return scope[..slash];
    }

    public static void ThrowIfRepeated(IReadOnlyList<FencingToken> tokens)
    {
        ArgumentNullException.ThrowIfNull(tokens);
        HashSet<string> scopes = new(tokens.Count);
        foreach (FencingToken token in tokens)
        {
            ArgumentNullException.ThrowIfNull(token, nameof(tokens));
            if (!scopes.Add(token.Scope))
                throw new ArgumentException($"A batch may have one token for '{token.Scope}', but this one has more.", nameof(tokens));
        }
    }

    /// <summary><see cref="Of"/>, for a name that a caller has passed.</summary>
    /// <exception cref="ArgumentException">The text cannot name a partition.</exception>
    public static string OfChecked(string group, string partition)
    {
        ArgumentException.ThrowIfNullOrEmpty(partition);
        string scope = Of(group, partition);
        return FencingToken.IsName(scope) && Contains(group, scope)
            ? scope
            : throw new ArgumentException(
                $"A partition of '{group}' cannot have this name: it is too long, or has a control character or invalid UTF-16.",
                nameof(partition));
    }

    /// <summary>Logs the refusal of a token that is not for a partition of the group, and returns it.</summary>
    public static FenceRefusedException RefuseForeign(string fence, string group, FencingToken token)
    {
        FenceStatus status = new(group, Highest: null);
        return FenceRefusedException.By(
            fence,
            FenceProblem.WrongScope,
            token,
            status,
            $"The fence is for the partitions of the group '{group}' and refuses the token {token}.");
    }

    /// <summary>
    /// Whether the text has no half of a surrogate pair. A store would replace half a surrogate pair, so that two names could share a
    /// fence.
    /// </summary>
    private static bool IsWellFormed(string text)
    {
        for (int index = 0; index < text.Length; index++)
        {
            if (char.IsSurrogatePair(text, index)) index++;
            else if (char.IsSurrogate(text[index])) return false;
        }

        return true;
    }
}
