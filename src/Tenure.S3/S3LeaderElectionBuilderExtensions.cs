using Amazon.S3;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Holds elections in Amazon S3, or in a store with the same API.</summary>
public static class S3LeaderElectionBuilderExtensions
{
    /// <summary>Holds the election in this bucket, with the <see cref="IAmazonS3"/> of the host's services.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="bucket">The bucket, which must exist.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseS3(
        this LeaderElectionBuilder builder, string bucket, Action<S3Options>? configure = null) =>
        builder.UseS3(services => services.GetRequiredService<IAmazonS3>(), bucket, configure);

    /// <summary>Holds the election in this bucket, with this client.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="client">The client. The election does not dispose of it.</param>
    /// <param name="bucket">The bucket, which must exist.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseS3(
        this LeaderElectionBuilder builder, IAmazonS3 client, string bucket, Action<S3Options>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        return builder.UseS3(_ => client, bucket, configure);
    }

    /// <summary>Holds the election in this bucket, with the client that a function returns.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="clientFactory">Called once with the host's services. The election does
    /// not dispose of the result.</param>
    /// <param name="bucket">The bucket, which must exist.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseS3(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, IAmazonS3> clientFactory,
        string bucket,
        Action<S3Options>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(clientFactory);
        S3Election.ThrowIfNotBucket(bucket);
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) => new UnownedClient(clientFactory(services)));
        return builder.UseRecords(
            (services, options, record) => S3Election.Open(
                services.GetRequiredKeyedService<UnownedClient>(builder.Name).Value, bucket, options, record),
            configure);
    }

    /// <summary>Keeps the container from disposing of the client.</summary>
    private sealed record UnownedClient(IAmazonS3 Value);
}
