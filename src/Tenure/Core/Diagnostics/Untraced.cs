using System.Diagnostics;

namespace Tenure;

/// <summary>Keeps renewals and polls out of the application's traces.</summary>
internal static class Untraced
{
    /// <summary>
    /// Client libraries start a span for each request, so without a parent each renewal would be a trace of its own.
    /// Samplers drop the children of a parent that is not sampled.
    /// </summary>
    public static Activity Start() => new Activity("tenure.untraced")
        .SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.None)
        .Start();
}
