using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Checks one election's options. The check throws a <see cref="BrokenOptionsException"/>, because the framework would
/// turn a failed result into an exception with a stack trace.
/// </summary>
internal sealed class OptionsValidator<TOptions>(string election, Action<TOptions> throwIfBroken) : IValidateOptions<TOptions>
    where TOptions : class
{
    public string Election => election;

    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        if (name != election) return ValidateOptionsResult.Skip;
        throwIfBroken(options);
        return ValidateOptionsResult.Success;
    }
}
