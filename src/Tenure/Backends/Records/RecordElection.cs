using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Tenure.Records;

namespace Tenure;

/// <summary>
/// Elections in any store that has versioned records (<see cref="IVersionedObject"/>), for programs without a service
/// container. With a container, use <c>AddLeaderElection(NAME).UseRecords(...)</c>.
/// </summary>
public static class RecordElection
{
    /// <summary>Creates a candidate. It sends nothing yet.</summary>
    /// <param name="name">The election's name.</param>
    /// <param name="records">Returns the record with a given name, without a request to the store. Names that differ,
    /// also only in case, need different records. If the election's own record is <see cref="IDisposable"/>, it is
    /// disposed of with the candidate.</param>
    /// <param name="recordOptions">How the candidate uses the store.</param>
    /// <param name="options">How the candidate takes part.</param>
    /// <param name="timeProvider">The clock for all deadlines; by default the system's.</param>
    /// <param name="loggerFactory">Receives the library's log messages; by default nothing is logged.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="OptionsValidationException">An option breaks a rule.</exception>
    public static LeaderElection Create(
        string name,
        Func<string, IVersionedObject> records,
        RecordElectionOptions? recordOptions = null,
        LeaderElectionOptions? options = null,
        TimeProvider? timeProvider = null,
        ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(records);
        RecordElectionOptions settings = (recordOptions ?? new RecordElectionOptions()).CopyCommon();
        return LeaderElection.CreateOnService(
            name, settings, context => RecordLeaseStore.Connect(context, records, settings), options, timeProvider, loggerFactory);
    }
}
