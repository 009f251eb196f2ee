using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Tenure.Consul;

/// <summary>A response from Consul that the caller can use: a success, "not found", or a conflict.</summary>
/// <param name="Status">The HTTP status: 200, 404 or 409.</param>
/// <param name="Index">The index of Consul's state, which comes with a read.</param>
/// <param name="Body">The JSON, unless the status is 404.</param>
/// <param name="Errors">Creates the error if the response turns out to be wrong.</param>
internal sealed record ConsulResponse(HttpStatusCode Status, ulong? Index, byte[] Body, ConsulErrors Errors)
{
    public bool IsFound => Status != HttpStatusCode.NotFound;

    public T Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(Body, type) ?? throw Errors.NotConsul("the response is null");
        }
        catch (JsonException exception)
        {
            throw Errors.NotConsul(exception.Message);
        }
    }
}
