using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Tenure.AspNetCore;

/// <summary>This replica's key pair. The private key never leaves the process, and no secret is stored or sent.</summary>
internal sealed class ReplicaKey : IDisposable
{
    private const int IdBytes = 16;

    private readonly Lock _gate = new();
    private ECDiffieHellman? _key;

    public string Public
    {
        get
        {
            lock (_gate) return field ??= Base64Url.EncodeToString(Key.ExportSubjectPublicKeyInfo());
        }
    }

    /// <summary>Many replicas never forward or receive a request.</summary>
    private ECDiffieHellman Key => _key ??= ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);

    public static string IdOf(string publicKey) =>
        Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(publicKey)).AsSpan(0, IdBytes));

    /// <summary>Returns what only this replica and the owner of the other key can compute (ECDH).</summary>
    public byte[] SecretWith(string publicKey)
    {
        using ECDiffieHellman other = ECDiffieHellman.Create();
        other.ImportSubjectPublicKeyInfo(Base64Url.DecodeFromChars(publicKey), out _);
        using ECDiffieHellmanPublicKey imported = other.PublicKey;
        lock (_gate) return Key.DeriveKeyFromHash(imported, HashAlgorithmName.SHA256);
    }

    public void Dispose() => _key?.Dispose();
}
