using System.Text;

namespace Tenure.Kubernetes.Api;

/// <summary>A response that arrives line by line.</summary>
internal sealed class LineStream(HttpResponseMessage response, Stream content, ApiErrors failure) : IDisposable
{
    private readonly StreamReader _reader = new(content, Encoding.UTF8);

    /// <summary>Returns the next line, or null at the end.</summary>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _reader.ReadLineAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            throw failure.Of(exception);
        }
    }

    public void Dispose()
    {
        _reader.Dispose();
        response.Dispose();
    }
}
