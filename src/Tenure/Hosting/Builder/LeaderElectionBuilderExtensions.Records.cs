using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Tenure;
using Tenure.Records;

namespace Microsoft.Extensions.DependencyInjection;

// Puts elections in any store that has versioned records.
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>
    /// Uses a record for the election.
    /// You need this only if you implement <see cref="IVersionedObject"/> for a store that Tenure does not support.
    /// </summary>
    /// <param name="builder">The election.</param>
    /// <param name="records">Gets the host's services and a name, and returns the record with that name, without a
    /// request to the store. Names that differ, also only in case, need different records. If the election's own record
    /// is <see cref="IDisposable"/>, the host disposes of it.</param>
    /// <param name="configure">Sets how the candidate uses the store.</param>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    public static LeaderElectionBuilder UseRecords(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, string, IVersionedObject> records,
        Action<RecordElectionOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(records);
        return builder.UseRecords((services, _, name) => records(services, name), configure);
    }

    /// <summary>
    /// Uses a record for the election, in a store that has options of its own.
    /// You need this only if you implement <see cref="IVersionedObject"/> for a store that Tenure does not support.
    /// </summary>
    /// <typeparam name="TOptions">The store's options. They are named options, with the election's name.</typeparam>
    /// <param name="builder">The election.</param>
    /// <param name="records">Gets the host's services, the options and a name, and returns the record.</param>
    /// <param name="configure">Sets the options.</param>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    public static LeaderElectionBuilder UseRecords<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)] TOptions>(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, TOptions, string, IVersionedObject> records,
        Action<TOptions>? configure = null)
        where TOptions : RecordElectionOptions, new()
    {
        ArgumentNullException.ThrowIfNull(records);
        return builder.Use(configure ?? (_ => { }), (services, context, settings) =>
            RecordLeaseStore.Connect(context, name => records(services, settings, name), settings));
    }

    /// <summary>
    /// Uses a record for the election, with options from a configuration.
    /// You need this only if you implement <see cref="IVersionedObject"/> for a store that Tenure does not support.
    /// </summary>
    /// <param name="builder">The election.</param>
    /// <param name="records">Gets the host's services and a name, and returns the record with that name.</param>
    /// <param name="configuration">A section whose keys are those of <see cref="RecordElectionOptions"/>. The host does
    /// not start if the section does not exist, a key is unknown or a value cannot be read.</param>
    [EditorBrowsable(EditorBrowsableState.Advanced)]
    public static LeaderElectionBuilder UseRecords(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, string, IVersionedObject> records,
        IConfiguration configuration) =>
        builder.UseRecords(records, builder.Read<RecordElectionOptions>(configuration));
}
