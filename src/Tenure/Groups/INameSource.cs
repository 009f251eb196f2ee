namespace Tenure;

/// <summary>The changing list of <c>RunForEachName</c>, such as the tenants in a database.</summary>
public interface INameSource
{
    /// <summary>
    /// Returns all names. Each member calls it at its start and once in each <see cref="GroupOptions.NamesInterval"/>. If it
    /// throws, the member keeps the last list. Members may have different lists for a while. If a list has lost over
    /// half of its names, they keep running until further reads confirm that. Added names start meanwhile.
    /// </summary>
    /// <returns>Up to 100,000 case-sensitive names, each with 1 to 128 characters and without control characters.</returns>
    Task<IEnumerable<string>> GetNamesAsync(CancellationToken cancellationToken);
}
