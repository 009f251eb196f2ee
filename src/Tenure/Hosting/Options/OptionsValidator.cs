using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Checks a class of options. The check throws a <see cref="BrokenOptionsException"/>, because the framework would
/// turn a failed result into an exception with a stack trace.
/// </summary>
/// <param name="election">The only name to check, or null for all.</param>
/// <param name="throwIfBroken">Gets the name and its options.</param>
internal sealed class OptionsValidator<TOptions>(string? election, Action<string, TOptions> throwIfBroken)
    : IValidateOptions<TOptions>
    where TOptions : class
{
    public string? Election => election;

    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        if (election is not null && name != election) return ValidateOptionsResult.Skip;
        throwIfBroken(name ?? "", options);
        return ValidateOptionsResult.Success;
    }
}
