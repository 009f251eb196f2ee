using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tenure.Certificates;

/// <summary>Verifies the signature of one certificate with the key of another, whatever their key identifiers say.</summary>
internal static class Signatures
{
    private const string RsaPss = "1.2.840.113549.1.1.10";
    private const string Ed25519 = "1.3.101.112";

    private static readonly Dictionary<string, (bool IsRsa, HashAlgorithmName Hash)> Algorithms = new()
    {
        ["1.2.840.113549.1.1.11"] = (true, HashAlgorithmName.SHA256),
        ["1.2.840.113549.1.1.12"] = (true, HashAlgorithmName.SHA384),
        ["1.2.840.113549.1.1.13"] = (true, HashAlgorithmName.SHA512),
        ["1.2.840.10045.4.3.2"] = (false, HashAlgorithmName.SHA256),
        ["1.2.840.10045.4.3.3"] = (false, HashAlgorithmName.SHA384),
        ["1.2.840.10045.4.3.4"] = (false, HashAlgorithmName.SHA512),
    };

    /// <summary>Whether Go accepts the algorithm that the certificate was signed with. It refuses SHA-1 and MD5.</summary>
    public static bool HasAcceptedAlgorithm(X509Certificate2 certificate) =>
        certificate.SignatureAlgorithm.Value is { } algorithm && (algorithm is RsaPss or Ed25519 || Algorithms.ContainsKey(algorithm));

    public static bool IsSignedBy(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        try
        {
            return Algorithms.TryGetValue(certificate.SignatureAlgorithm.Value ?? "", out (bool IsRsa, HashAlgorithmName Hash) algorithm)
                ? Verify(certificate, issuer, algorithm.IsRsa, algorithm.Hash)
                : HasAcceptedAlgorithm(certificate) && VerifyOnPlatform(certificate, issuer);
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException or PlatformNotSupportedException)
        {
            return false;
        }
    }

    private static bool Verify(X509Certificate2 certificate, X509Certificate2 issuer, bool isRsa, HashAlgorithmName hash)
    {
        // RFC 5280, section 4.1: the signed part, the algorithm, the signature.
        AsnReader parts = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.DER).ReadSequence();
        ReadOnlySpan<byte> signed = parts.ReadEncodedValue().Span;
        parts.ReadEncodedValue();
        byte[] signature = parts.ReadBitString(out _);
        if (isRsa)
        {
            using RSA? rsa = issuer.GetRSAPublicKey();
            return rsa is not null && rsa.VerifyData(signed, signature, hash, RSASignaturePadding.Pkcs1);
        }

        using ECDsa? ecdsa = issuer.PublicKey.GetECDsaPublicKey();
        return ecdsa is not null && ecdsa.VerifyData(signed, signature, hash, DSASignatureFormat.Rfc3279DerSequence);
    }

    /// <summary>The framework has no API for Ed25519, but the platform may verify it in a chain of these two certificates.</summary>
    private static bool VerifyOnPlatform(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        const X509ChainStatusFlags Unrelated = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;
        using X509Chain chain = new() { ChainPolicy = CertificateChains.Policy(trusted: []) };
        chain.ChainPolicy.ExtraStore.Add(issuer);
        chain.Build(certificate);
        bool isSigned = chain.ChainElements is [_, var second]
            && second.Certificate.RawDataMemory.Span.SequenceEqual(issuer.RawDataMemory.Span)
            && chain.ChainStatus.All(status => (status.Status & ~Unrelated) == 0);
        foreach (X509ChainElement element in chain.ChainElements) element.Certificate.Dispose();
        return isSigned;
    }
}
