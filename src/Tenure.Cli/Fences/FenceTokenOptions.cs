using System.CommandLine;
using Tenure.Cli.Backends;
using Tenure.Cli.Parsing;
using Tenure.Cli.Processes;

namespace Tenure.Cli.Fences;

/// <summary>The options that say with which token a command writes. `tenure run` sets a variable for each of them.</summary>
internal sealed class FenceTokenOptions
{
    private readonly Option<TokenText?> _token = new("--token")
    {
        Description = "The token's number, or the whole token such as election#42@holder; by default $TENURE_TOKEN.",
        HelpName = "N",
        DefaultValueFactory = result => ElectionService.Variable("TENURE_TOKEN") is { } text ? Parse(text, result.AddError) : null,
        CustomParser = result => Parse(CommonOptions.Text(result), result.AddError),
    };

    private readonly Option<string?> _scope = Name("--scope", "The token's election; by default $TENURE_SCOPE, or the fence's election.");
    private readonly Option<string?> _holder = Name("--holder", "The token's holder; by default $TENURE_HOLDER, or the user's name.");

    public IEnumerable<Option> All => [_token, _scope, _holder];

    /// <summary>Reads the options. The result returns the token for a directory, whose election counts if the user named none.</summary>
    public Func<FencedDirectory, CancellationToken, Task<FencingToken>> Read(ParseResult parsed)
    {
        TokenText text = parsed.GetValue(_token) ?? throw new UsageException("set --token or $TENURE_TOKEN");
        string? scope = parsed.GetValue(_scope) ?? ElectionService.Variable("TENURE_SCOPE");
        string holder = parsed.GetValue(_holder) ?? ElectionService.Variable("TENURE_HOLDER") ?? Posix.UserName;
        return async (directory, cancellationToken) =>
            text.Whole ?? FencingToken.Create(scope ?? (await directory.GetStatusAsync(cancellationToken)).Scope, text.Number, holder);
    }

    private static Option<string?> Name(string name, string description) =>
        CommonOptions.Value(name, "NAME", description, CommonOptions.Name);

    private static TokenText? Parse(string text, Action<string> complain)
    {
        if (TokenText.TryParse(text, out TokenText? token)) return token;
        complain($"--token '{text}': it must be a whole number above zero, or a whole token such as election#42@holder");
        return null;
    }
}
