using Azure.Storage.Blobs;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Holds elections in Azure Blob Storage.</summary>
public static class AzureBlobsLeaderElectionBuilderExtensions
{
    /// <summary>Holds the election in a blob of the <see cref="BlobContainerClient"/> in the host's services.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="connectionName">The client's key; by default, the client without a key is used.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseAzureBlobs(
        this LeaderElectionBuilder builder, string? connectionName = null, Action<AzureBlobsOptions>? configure = null) =>
        builder.UseAzureBlobs(
            services => services.GetKeyedService<BlobContainerClient>(connectionName) ?? throw new InvalidOperationException(
                $"Election '{builder.Name}': the host has no {nameof(BlobContainerClient)} {Describe(connectionName)}; "
                + "register one, or pass a client to UseAzureBlobs."),
            configure);

    /// <summary>Holds the election in a blob of this container.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="container">The container, which must exist.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseAzureBlobs(
        this LeaderElectionBuilder builder, BlobContainerClient container, Action<AzureBlobsOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(container);
        return builder.UseAzureBlobs(_ => container, configure);
    }

    /// <summary>Holds the election in a blob of the container that a function returns.</summary>
    /// <param name="builder">The election.</param>
    /// <param name="containerFactory">Called once with the host's services.</param>
    /// <param name="configure">Sets the prefix, the polling interval and the timeout.</param>
    public static LeaderElectionBuilder UseAzureBlobs(
        this LeaderElectionBuilder builder,
        Func<IServiceProvider, BlobContainerClient> containerFactory,
        Action<AzureBlobsOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(containerFactory);
        builder.Services.AddKeyedSingleton(builder.Name, (services, _) => new Container(containerFactory(services)));
        return builder.UseRecords(
            (services, options, record) => AzureBlobsElection.Open(
                services.GetRequiredKeyedService<Container>(builder.Name).Client, options, record),
            configure);
    }

    /// <summary>A connection string that is given by mistake contains the account's key.</summary>
    private static string Describe(string? key) => key switch
    {
        null => "without a key",
        _ when key.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_') => $"with the key '{key}'",
        _ => "with the given key",
    };

    /// <summary>Keeps the client apart from the application's keyed services.</summary>
    private sealed record Container(BlobContainerClient Client);
}
