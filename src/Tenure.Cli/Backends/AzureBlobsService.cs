using System.CommandLine;
using Azure.Storage.Blobs;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>Elections in a container of Azure Blob Storage.</summary>
internal sealed class AzureBlobsService() : RecordService("azure-blobs", Connection, Container, KeyPrefix)
{
    private static readonly Option<string?> Container = CommonOptions.Value(
        "--container", "NAME", "The container in Azure Blob Storage, which must exist.", CommonOptions.NotEmpty);

    /// <summary>The variable of the Azure CLI.</summary>
    protected override string ConnectionVariable => "AZURE_STORAGE_CONNECTION_STRING";

    public override bool Recognizes(string connection) => connection.Split(';')
        .Any(part => part.Split('=')[0] is "AccountName" or "BlobEndpoint" or "UseDevelopmentStorage");

    protected override Func<string, IVersionedObject> Records(ParseResult parsed)
    {
        (BlobContainerClient container, AzureBlobsOptions options) = (Client(parsed), Options(parsed));
        return record => AzureBlobsElection.Open(container, options, record);
    }

    /// <summary>Leaves out the query, which may be a signature.</summary>
    protected override IEnumerable<string> Address(ParseResult parsed)
    {
        Uri container = Client(parsed).Uri;
        return [$"{container.Scheme}://{container.Authority}{container.AbsolutePath}/{Options(parsed).Prefix}"];
    }

    private static AzureBlobsOptions Options(ParseResult parsed)
    {
        AzureBlobsOptions options = new();
        SetKeyPrefix(parsed, prefix => options.Prefix = prefix);
        return options;
    }

    private BlobContainerClient Client(ParseResult parsed)
    {
        string container = parsed.GetValue(Container) ?? throw new UsageException($"--backend {Name}: set --container");
        if (!container.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-'))
            throw new UsageException("--container: a name has only lowercase letters, digits and hyphens");
        try
        {
            // The election retries by itself. The client's retries would turn the cause of a failure into a timeout.
            return new(ConnectionString(parsed), container, new BlobClientOptions { Retry = { MaxRetries = 0 } });
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            // The exception's message may quote a part of the key.
            throw new UsageException(
                $"--backend {Name}: the connection string is not valid; it needs AccountName and AccountKey, or "
                + "BlobEndpoint and SharedAccessSignature");
        }
    }
}
