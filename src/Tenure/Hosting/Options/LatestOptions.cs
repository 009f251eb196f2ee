using Microsoft.Extensions.Options;

namespace Tenure;

/// <summary>
/// Evaluates the options of a backend anew, so that it can pick up credentials that have changed. The
/// options monitor would return its cached value: a lambda that reads the configuration has no change token.
/// </summary>
internal sealed class LatestOptions<TOptions>(string election, IOptionsFactory<TOptions> factory, TOptions first)
    where TOptions : class
{
    private volatile TOptions _valid = first;

    public TOptions Get()
    {
        try
        {
            return _valid = factory.Create(election);
        }
        catch (Exception)
        {
            // The configuration is half written, or has a mistake. The credentials that we have may still work.
            return _valid;
        }
    }
}
