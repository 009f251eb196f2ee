using Microsoft.Extensions.Configuration;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the backends, fences, filters and kinds of work of the package Tenure to an election.</summary>
public static partial class LeaderElectionBuilderExtensions
{
    /// <summary>Keeps the election in this directory of this machine, or by default in the user's own directory.</summary>
    public static LeaderElectionBuilder UseLocal(this LeaderElectionBuilder builder, string? directory = null) =>
        builder.UseLocal(local => local.Directory = directory ?? local.Directory);

    /// <summary>Keeps the election in the directory that the options name.</summary>
    public static LeaderElectionBuilder UseLocal(this LeaderElectionBuilder builder, Action<LocalOptions> configure) =>
        builder.Use(configure, (_, context, local) => local.Connect(context));

    /// <summary>
    /// Keeps the election in the directory that a section of a configuration names. The keys are the properties of
    /// <see cref="LocalOptions"/>. Write durations as 30s or 5m. The host does not start if the section does not exist,
    /// a key is unknown or a value cannot be read.
    /// </summary>
    public static LeaderElectionBuilder UseLocal(this LeaderElectionBuilder builder, IConfiguration configuration) =>
        builder.UseLocal(builder.Read<LocalOptions>(configuration));
}
