using System.Net;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;

namespace Tenure.Objects.Tests;

/// <summary>The real client, between stand-ins for a credential and for the service.</summary>
public sealed class AzureCredentialTests
{
    [Fact]
    public async Task A_token_that_arrives_after_the_timeout_serves_the_next_request()
    {
        using EmptyContainer service = new();
        LateCredential credential = new();
        BlobContainerClient container = new(
            new Uri("https://127.0.0.1/account/elections"), credential, new() { Transport = new HttpClientTransport(service) });
        using LeaderElection election =
            AzureBlobsElection.Create("report", container, new() { AttemptTimeout = TimeSpan.FromSeconds(1) });
        await Should.ThrowAsync<LeaderElectionException>(election.GetLeaderAsync().AsTask());

        credential.Arrival.SetResult();

        await Eventually.IsTrueAsync(
            "the blob is read", async _ => await Record.ExceptionAsync(async () => await election.GetLeaderAsync(default)) is null);
        credential.Requests.ShouldBe(1);
    }

    private sealed class LateCredential : TokenCredential
    {
        public TaskCompletionSource Arrival { get; } = new();

        public int Requests { get; private set; }

        public override AccessToken GetToken(TokenRequestContext requestContext, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public override async ValueTask<AccessToken> GetTokenAsync(TokenRequestContext requestContext, CancellationToken cancellationToken)
        {
            Requests++;
            await Arrival.Task.WaitAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return new AccessToken("any", DateTimeOffset.UtcNow.AddDays(1));
        }
    }

    private sealed class EmptyContainer : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound) { Headers = { { "x-ms-error-code", "BlobNotFound" } } });
    }
}
