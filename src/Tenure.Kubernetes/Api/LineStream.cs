using System.Text;

namespace Tenure.Kubernetes.Api;

/// <summary>A response that arrives line by line.</summary>
/// <param name="closing">Cancelled when the candidate is disposed of.</param>
internal sealed class LineStream(HttpResponseMessage response, Stream content, ApiErrors errors, CancellationToken closing)
    : IDisposable
{
    private readonly StreamReader _reader = new(content, Encoding.UTF8);

    /// <summary>Returns the next line, or null at the end.</summary>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, closing);
        try
        {
            return await _reader.ReadLineAsync(either.Token);
        }
        catch (OperationCanceledException exception) when (closing.IsCancellationRequested)
        {
            throw errors.Disposed(exception);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            throw errors.Of(exception);
        }
    }

    public void Dispose()
    {
        _reader.Dispose();
        response.Dispose();
    }
}
