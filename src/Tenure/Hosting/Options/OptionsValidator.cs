using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Checks one election's options against their table, and against the rest of the host.</summary>
internal sealed class OptionsValidator<TOptions>(string election, Func<TOptions, IEnumerable<string>> problemsInHost)
    : IValidateOptions<TOptions>
    where TOptions : class, IOptionTable
{
    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        if (name != election) return ValidateOptionsResult.Skip;
        BrokenOptionsException.ThrowIfAny(election, options, [.. options.Problems(), .. problemsInHost(options)]);
        return ValidateOptionsResult.Success;
    }
}
