using System.Security.Cryptography;
using Tenure.Store;

namespace Tenure.Node.Snapshots;

/// <summary>
/// The format of a backup: a header, the store in pieces as in a snapshot, and a SHA-256 of all that. Zeros in the last
/// piece make the length before the digest a multiple of 512, because etcd's client checks the length to see whether there
/// is a digest. A <see cref="BackupSource"/> may precede the zeros, where earlier versions ignore it.
/// </summary>
internal static class BackupFile
{
    private const int Sector = 512;
    private const string CutShort = "it is truncated";

    /// <summary>Returns the length of a file without a source, up to its digest. It takes as long as writing it.</summary>
    public static long LengthOf(StoreRoot store)
    {
        long length = SnapshotHeader.Size + SnapshotChunk.HeaderSize;
        foreach (ReadOnlyMemory<byte> chunk in store.Chunks()) length += SnapshotChunk.HeaderSize + chunk.Length;
        return (length + Sector - 1) / Sector * Sector;
    }

    /// <summary>Returns the file in parts, and the digest as the last one. Each part is a new array.</summary>
    public static IEnumerable<byte[]> Parts(BackupHeader header, StoreRoot store, BackupSource? source = null)
    {
        using IncrementalHash digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        uint checksum = 0;
        long length = 0;
        yield return Noted(header.ToBytes());
        foreach (ReadOnlyMemory<byte> chunk in store.Chunks()) yield return Noted(Piece(SnapshotChunkKind.Store, chunk.Span));
        byte[] end = source?.ToBytes() ?? [];
        int padding = (int)((Sector - ((length + SnapshotChunk.HeaderSize + end.Length) % Sector)) % Sector);
        yield return Noted(Piece(SnapshotChunkKind.End, [.. end, .. new byte[padding]]));
        yield return digest.GetHashAndReset();

        byte[] Piece(SnapshotChunkKind kind, ReadOnlySpan<byte> payload)
        {
            byte[] piece = new byte[SnapshotChunk.HeaderSize + payload.Length];
            checksum = SnapshotChunk.WriteHeader(piece, kind, payload, checksum);
            payload.CopyTo(piece.AsSpan(SnapshotChunk.HeaderSize));
            return piece;
        }

        byte[] Noted(byte[] part)
        {
            digest.AppendData(part);
            length += part.Length;
            return part;
        }
    }

    /// <summary>Reads a whole backup in one pass. If it is not valid, the fault is part of a sentence.</summary>
    /// <param name="start">The bytes of the header, or fewer if the file ends before.</param>
    /// <param name="rest">What follows them.</param>
    public static Backup? Read(ReadOnlySpan<byte> start, Stream rest, out string? fault)
    {
        fault = CutShort;
        if (start.Length < SnapshotHeader.Size || !BackupHeader.TryRead(start, out BackupHeader header, out fault)) return null;
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(start);
        long length = start.Length;
        try
        {
            PieceReader pieces = new(ReadAndHash, length: null);
            StoreRoot? store = ReadStore(pieces, out fault);
            fault = store is null ? $"it is damaged: {fault}" : null;
            if (store is null) return null;

            byte[] digest = new byte[SHA256.HashSizeInBytes];
            rest.ReadExactly(digest);
            if (!digest.AsSpan().SequenceEqual(hash.GetHashAndReset())) fault = "it is damaged: its content does not match its digest";
            else if (rest.ReadByte() >= 0) fault = "there is more data after its end";
            return fault is null
                ? new Backup(header, store, digest) { Length = length + digest.Length, Source = BackupSource.Read(pieces.End.Span) }
                : null;
        }
        catch (EndOfStreamException)
        {
            fault = CutShort;
            return null;
        }

        void ReadAndHash(long offset, Span<byte> into)
        {
            rest.ReadExactly(into);
            hash.AppendData(into);
            length += into.Length;
        }
    }

    private static StoreRoot? ReadStore(PieceReader pieces, out string? fault)
    {
        var store = new SnapshotReader();
        while (pieces.Next(SnapshotChunkKind.Store) is { Length: > 0 } chunk)
        {
            if (!store.TryAdd(chunk, out fault)) return null;
        }

        fault = pieces.Fault;
        return fault is null && store.TryFinish(out StoreRoot? root, out fault) ? root : null;
    }
}

/// <summary>A backup that was read completely.</summary>
internal sealed record Backup(BackupHeader Header, StoreRoot Store, ReadOnlyMemory<byte> Digest)
{
    /// <summary>The size of its file in bytes.</summary>
    public long Length { get; init; }

    /// <summary>Null if the file does not say where a member's log ended.</summary>
    public BackupSource? Source { get; init; }
}
