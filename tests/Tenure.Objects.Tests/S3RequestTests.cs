using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Tenure.Objects.Tests;

/// <summary>The headers of a write. A stand-in takes the request, so nothing is sent.</summary>
public sealed class S3RequestTests
{
    [Fact]
    public async Task A_write_to_another_store_takes_one_round_trip_and_has_no_checksum()
    {
        using PortLease port = PortLease.Take();
        StandInHttp http = new();
        AmazonS3Config settings = S3Bucket.Settings(port.Number);
        settings.HttpClientFactory = http;
        using AmazonS3Client client = new(S3Bucket.Credentials, settings);

        (await new VersionedS3Object(client, "bucket", "key").TryWriteAsync(new byte[1], "version", default)).ShouldBeNull();

        http.Request.ShouldContain("If-Match: version");
        http.Request.ShouldNotContain("100-continue");
        http.Request.ShouldNotContain("checksum");
    }

    /// <summary>A bucket with Object Lock demands a checksum.</summary>
    [Fact]
    public async Task A_write_to_Amazon_keeps_its_checksum()
    {
        using StandInAmazon client = new();

        await new VersionedS3Object(client, "bucket", "key").TryWriteAsync(new byte[1], "version", default);

        client.Last!.DisableDefaultChecksumValidation.ShouldNotBe(true);
    }

    private sealed class StandInAmazon() : AmazonS3Client(S3Bucket.Credentials, Amazon.RegionEndpoint.USEast1)
    {
        public PutObjectRequest? Last { get; private set; }

        public override Task<PutObjectResponse> PutObjectAsync(PutObjectRequest request, CancellationToken cancellationToken = default)
        {
            Last = request;
            return Task.FromResult(new PutObjectResponse());
        }
    }

    private sealed class StandInHttp : HttpClientFactory
    {
        public string Request { get; private set; } = "";

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new Handler(this));

        private sealed class Handler(StandInHttp owner) : HttpMessageHandler
        {
            protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
            {
                owner.Request = $"{request.Headers}";
                return Task.FromResult(new HttpResponseMessage(HttpStatusCode.PreconditionFailed)
                {
                    Content = new StringContent("<Error><Code>PreconditionFailed</Code></Error>"),
                });
            }
        }
    }
}
