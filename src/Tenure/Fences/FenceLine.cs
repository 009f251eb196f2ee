using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Tenure;

/// <summary>
/// The first line of what a fence stores: its state as JSON. The format comes first, so that later versions can change
/// the rest.
/// </summary>
internal interface IFenceLine
{
    int Format { get; }
}

/// <summary>Reads the first line of a fence.</summary>
internal static class FenceLine
{
    /// <summary>The format that this version writes, and the only one that it reads.</summary>
    public const int CurrentFormat = 1;

    /// <summary>Reads a line, and makes the state from it. Returns null and the problem if no fence has written the line.</summary>
    public static TState? Read<TLine, TState>(
        ReadOnlySpan<byte> json, JsonTypeInfo<TLine> type, Func<TLine, TState> state, out string problem)
        where TLine : class, IFenceLine
        where TState : class
    {
        try
        {
            TLine? line = JsonSerializer.Deserialize(json, type);
            problem = line is null ? "it has no content" : $"it has format {line.Format}, but this version knows only {CurrentFormat}";
            return line is { Format: CurrentFormat } ? state(line) : null;
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException)
        {
            problem = exception.Message;
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = false,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(FenceRecordText))]
[JsonSerializable(typeof(ManifestLine))]
internal sealed partial class FenceJson : JsonSerializerContext;
