using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tenure.Local;

/// <summary>
/// A candidate's claim to an election, in a file that never changes. The file's name is the token's number, so that
/// each number can be claimed only once.
/// </summary>
/// <param name="Election">The election's name. It is checked because some disks do not distinguish upper and lower case
/// in folder names.</param>
/// <param name="Holder">The candidate's name.</param>
/// <param name="Mark">A random mark of this claim, which also names its lease and its liveness socket.</param>
/// <param name="Duration">How long each renewal is valid.</param>
/// <param name="Clock">The clock that measures the end of the lease.</param>
internal sealed record Claim(string Election, string Holder, string Mark, TimeSpan Duration, MachineClock Clock)
{
    private const int CurrentFormat = 1;

    private static readonly TimeSpan LongestDuration = TimeSpan.FromDays(1);

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(
        new ClaimText(CurrentFormat, Election, Holder, Mark, Duration.TotalMilliseconds, Clock.Boot, Clock.TimeNamespace),
        ClaimJson.Default.ClaimText);

    /// <summary>Reads a claim. Returns null and the problem if no candidate of this election wrote these bytes.</summary>
    public static Claim? Read(ReadOnlySpan<byte> bytes, string election, out string problem)
    {
        try
        {
            ClaimText? text = JsonSerializer.Deserialize(bytes, ClaimJson.Default.ClaimText);
            problem = text is null ? "the file is empty" : text.Problem(election);
            return problem.Length > 0 ? null : new Claim(
                election,
                text!.Holder,
                text.Mark,
                TimeSpan.FromMilliseconds(text.DurationMs),
                new MachineClock(text.Boot, text.TimeNamespace));
        }
        catch (JsonException exception)
        {
            problem = exception.Message;
            return null;
        }
    }

    internal sealed record ClaimText(
        int Format, string Election, string Holder, string Mark, double DurationMs, string Boot, string TimeNamespace)
    {
        public string Problem(string election)
        {
            if (Format != CurrentFormat) return $"it has format {Format}, but this version knows only {CurrentFormat}";
            if (Election != election) return $"it belongs to the election '{Election}'";
            if (!FencingToken.IsName(Holder)) return "its holder has no name";
            if (!LocalNames.IsMark(Mark)) return $"its mark is '{Mark}', but must be {LocalNames.MarkLength} hexadecimal digits";
            return DurationMs > 0 && DurationMs <= LongestDuration.TotalMilliseconds
                ? ""
                : $"its duration is {DurationMs} ms, but must be positive and at most a day";
        }
    }
}

[JsonSerializable(typeof(Claim.ClaimText))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
internal sealed partial class ClaimJson : JsonSerializerContext;
