using System.Security.Cryptography;
using Microsoft.Extensions.Logging;

namespace Tenure.Node.Tls;

/// <summary>
/// The content of some files, as they are now. Each use reads them again, because a few kilobytes cost little beside a TLS
/// handshake, and times of files can be the same for two contents. If a new content cannot be used, the old one stays in
/// use, and one warning says so.
/// </summary>
internal sealed class LiveFiles<T>
{
    /// <summary>The largest file. A longer one is refused before it fills the memory.</summary>
    private const int MaxBytes = 16 << 20;

    private readonly string[] _paths;
    private readonly Func<byte[][], T> _parse;
    private readonly string _rule;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private (byte[][] Content, T Value) _known;

    /// <summary>The last problem that was logged.</summary>
    private string? _lastProblem;

    /// <param name="rule">What the files must contain, for messages.</param>
    /// <param name="parse">Throws a <see cref="CryptographicException"/> if the content cannot be used.</param>
    /// <exception cref="TlsFileException">A file cannot be read or used.</exception>
    public LiveFiles(string[] paths, string rule, Func<byte[][], T> parse, ILogger logger)
    {
        (_paths, _rule, _parse, _logger) = (paths, rule, parse, logger);
        _known = Read(default) ?? throw new TlsFileException(_lastProblem!);
    }

    public T Current
    {
        get
        {
            lock (_gate)
            {
                string? before = _lastProblem;
                if (Read(_known) is { } read) (_known, _lastProblem) = (read, null);
                else if (_lastProblem != before) LogMessages.OldFilesKept(_logger, _lastProblem!);
                return _known.Value;
            }
        }
    }

    /// <summary>Returns null if there is a problem.</summary>
    private (byte[][] Content, T Value)? Read((byte[][]? Content, T Value) known)
    {
        try
        {
            byte[][] content = [.. _paths.Select(ReadFile)];
            bool isKnown = known.Content is { } old && old.Zip(content).All(pair => pair.First.AsSpan().SequenceEqual(pair.Second));
            return (content, isKnown ? known.Value : _parse(content));
        }
        catch (Exception exception) when (exception is CryptographicException or IOException or UnauthorizedAccessException)
        {
            string reason = exception.GetBaseException().Message.ReplaceLineEndings(" ").TrimEnd('.');
            _lastProblem = $"{string.Join(" and ", _paths.Select(path => $"'{path}'"))} must hold {_rule}: {reason}";
            return null;
        }
    }

    private static byte[] ReadFile(string path)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        using MemoryStream content = new();
        byte[] part = new byte[16 << 10];
        while (file.Read(part) is var read and > 0)
        {
            content.Write(part, 0, read);
            if (content.Length > MaxBytes) throw new IOException($"'{path}' is larger than {MaxBytes >> 20} MB");
        }

        return content.ToArray();
    }
}
