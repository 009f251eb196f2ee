namespace Tenure.Dashboard.Tests;

/// <summary>This assembly, run by itself: it measures the dashboard, and takes the manual's pictures.</summary>
internal static class Program
{
    public static Task<int> Main(string[] arguments) => arguments switch
    {
        ["measure"] => Measurement.RunAsync(),
        ["measure-application"] => Application.ApplicationMeasurement.RunAsync(),
        ["replica", var connection, var name] => Application.ApplicationMeasurement.ServeAsync(connection, name),
        ["pictures", var folder] => Pictures.TakeAsync(folder),
        _ => Task.FromResult(2),
    };
}
