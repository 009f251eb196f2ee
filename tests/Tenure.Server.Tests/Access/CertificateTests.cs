using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http.Features;
using Tenure.Node.Tls;
using Tenure.Server.Access;
using Tenure.Server.Grpc;
using Tenure.Server.Tests.Grpc;
using Tenure.Store;

namespace Tenure.Server.Tests.Access;

/// <summary>The user in a client's certificate. The connection is a stand-in, because only servers with TLS have such ones.</summary>
public sealed class CertificateTests : UserTest
{
    [Theory]
    [InlineData("CN=ann", "ann")]
    [InlineData("CN=ann,O=Example,C=DE", "ann")]
    [InlineData("O=Example", null)]
    public void The_user_is_the_common_name(string subject, string? name) => CommonName.Of(Certificate(subject)).ShouldBe(name);

    [Theory]
    [InlineData(true, "ann", null)]
    [InlineData(true, "eve", "PermissionDenied")]
    [InlineData(false, "ann", "UserEmpty")]
    public async Task A_certificate_counts_only_where_the_server_has_checked_it(bool isTrusted, string name, string? refusal)
    {
        await AddUsersAsync();
        Callers callers = new(Server.Node, new SimpleTokens(TimeProvider.System, LoginTokens.DefaultLifetime), isTrusted);

        callers.Admit(Call($"CN={name}"));

        StoreError? refused = new AuthorizingNode(Server.Node).Root.Rights.RefuseWrite(KeyRange.Single(Bytes.Utf8("a")));
        refused?.ToString().ShouldBe(refusal);
        refused.HasValue.ShouldBe(refusal is not null);
    }

    private static GrpcCall Call(string subject)
    {
        FeatureCollection features = new();
        features.Set<IHttpRequestFeature>(new HttpRequestFeature());
        features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        features.Set<ITlsConnectionFeature>(new TlsConnectionFeature { ClientCertificate = Certificate(subject) });
        features.Set(StandInClient.Connect());
        return new GrpcCall(features, new GrpcTraffic());
    }

    private static X509Certificate2 Certificate(string subject)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
    }
}
