using System.Diagnostics.CodeAnalysis;

namespace Tenure;

/// <summary>Runs the later filters, and then creates and runs the work. Call it at most once.</summary>
/// <param name="context">The context that the filter has received.</param>
[SuppressMessage("Naming", "CA1711", Justification = "It is named like ASP.NET Core's EndpointFilterDelegate.")]
public delegate Task RunFilterDelegate(RunFilterContext context);

/// <summary>Code around each run of a job, of a partition's or tenant's work, or of leader work: see <c>AddRunFilter</c>.</summary>
public interface IRunFilter
{
    /// <summary>Is called in the run's scope, before the work and its services are created.</summary>
    /// <param name="context">Describes the run.</param>
    /// <param name="next">Throws the work's exception. The run then fails even if the filter catches it.</param>
    [SuppressMessage("Naming", "CA1716", Justification = "The parameter is named like that of ASP.NET Core's IEndpointFilter.")]
    Task InvokeAsync(RunFilterContext context, RunFilterDelegate next);
}
