namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>A generated application.</summary>
/// <param name="Seed">Determines everything else.</param>
/// <param name="Setup">Its registrations.</param>
/// <param name="Route">Begins with the work's dependency. Requests and the first read use it.</param>
/// <param name="Places">Where the work goes.</param>
/// <param name="FirstRead">How the next run reads each place, before it does anything else.</param>
/// <param name="Work">The program.</param>
internal sealed record Application(int Seed, Setup Setup, Route Route, IReadOnlyList<Place> Places, Read FirstRead, Step Work)
{
    /// <summary>Whether the work's dependency, if it is the application's own service, is registered with a factory.</summary>
    public required bool HasServiceFactory { get; init; }

    public override string ToString() => string.Join('\n',
    [
        $"Seed {Seed}: {Setup}, HasServiceFactory = {HasServiceFactory}",
        $"The next run first reads {FirstRead.Text}, through {Route}.",
        .. Work.Lines,
    ]);
}

/// <summary>A way to read the labels of the committed writes.</summary>
internal sealed record Read(string Text, Func<Frame, Task<List<string>>> RunAsync);
