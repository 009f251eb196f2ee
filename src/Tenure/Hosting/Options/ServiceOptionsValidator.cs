using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>Checks a service's options for one election when the host starts. It skips the options of other elections.</summary>
internal sealed class ServiceOptionsValidator<TOptions>(string election, bool isGroup, IOptionsMonitor<LeaderElectionOptions> elections)
    : IValidateOptions<TOptions>
    where TOptions : class, IServiceOptions
{
    public ValidateOptionsResult Validate(string? name, TOptions options)
    {
        if (name != election) return ValidateOptionsResult.Skip;
        string[] problems = [.. options.Problems().Concat(ProblemsOfElection(options)).Concat(isGroup ? options.GroupProblems() : [])
            .Select(problem => $"Election '{name}', {TOptions.Service}: {problem}")];
        return problems.Length == 0 ? ValidateOptionsResult.Success : throw new BrokenOptionsException(name, typeof(TOptions), problems);
    }

    /// <summary>
    /// Checks the service's options against the election's. If the election's own options are invalid, their own
    /// validator reports that.
    /// </summary>
    private IEnumerable<string> ProblemsOfElection(TOptions options)
    {
        try
        {
            LeaderElectionOptions candidate = elections.Get(election);
            return options.ProblemsOf(PreferenceElection.LongestName(election, candidate), candidate);
        }
        catch (OptionsValidationException)
        {
            return [];
        }
    }
}
