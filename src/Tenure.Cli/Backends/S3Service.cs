using System.CommandLine;
using Amazon.Runtime;
using Amazon.S3;
using Tenure.Cli.Parsing;

namespace Tenure.Cli.Backends;

/// <summary>Elections in a bucket of S3, or of a store with the same API. The SDK finds the credentials.</summary>
internal sealed class S3Service(Option<string[]> endpoints) : RecordService("s3", Bucket, endpoints, KeyPrefix)
{
    private static readonly Option<string?> Bucket = CommonOptions.Value(
        "--bucket", "NAME", "The S3 bucket, which must exist.", CommonOptions.NotEmpty);

    protected override Func<string, IVersionedObject> Records(ParseResult parsed)
    {
        (string bucket, S3Options options) = (BucketName(parsed), Options(parsed));
        AmazonS3Client client = Client(Endpoint(parsed));
        return record => S3Election.Open(client, bucket, options, record);
    }

    protected override IEnumerable<string> Address(ParseResult parsed) =>
        [$"{Endpoint(parsed)?.AbsoluteUri.TrimEnd('/') ?? "s3:/"}/{BucketName(parsed)}/{Options(parsed).Prefix}"];

    private static S3Options Options(ParseResult parsed)
    {
        S3Options options = new();
        SetKeyPrefix(parsed, prefix => options.Prefix = prefix);
        return options;
    }

    private string BucketName(ParseResult parsed)
    {
        string bucket = parsed.GetValue(Bucket) ?? throw new UsageException($"--backend {Name}: set --bucket");
        return bucket.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_')
            ? bucket
            : throw new UsageException("--bucket: it must be a bucket's name, not a URL or a path");
    }

    /// <summary>Returns null for Amazon S3 itself.</summary>
    private Uri? Endpoint(ParseResult parsed)
    {
        string? text = Given(parsed, endpoints) switch
        {
            null => PlaceVariable.Read("AWS_ENDPOINT_URL_S3") ?? PlaceVariable.Read("AWS_ENDPOINT_URL"),
            [var one] => one,
            _ => throw new UsageException($"--endpoints: --backend {Name} takes one URL"),
        };
        if (text is null) return null;
        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", UserInfo: "", Query: "" }
            ? url
            : throw new UsageException($"--backend {Name}: the endpoint must be an http or https URL without a user or query");
    }

    private AmazonS3Client Client(Uri? endpoint)
    {
        try
        {
            // The election retries by itself. The client's retries would turn the cause of a failure into a timeout.
            AmazonS3Config config = new() { MaxErrorRetry = 0 };
            if (endpoint is not null)
            {
                (config.ServiceURL, config.ForcePathStyle) = (endpoint.AbsoluteUri, true);
                config.AuthenticationRegion = Variable("AWS_REGION") ?? "us-east-1";
            }

            return new AmazonS3Client(config);
        }
        catch (AmazonClientException exception)
        {
            throw new UsageException($"--backend {Name}: {exception.Message.Split('\n')[0].TrimEnd('.')}; check AWS_REGION");
        }
    }
}
