using System.Globalization;
using System.Text.Json.Nodes;

namespace Tenure.Kubernetes;

/// <summary>
/// A Lease with everything that the API server sent. So labels, annotations and unknown fields of others stay as they
/// are when we write it back. The object never changes. Each change creates a new object, which replaces only the
/// version that it came from.
/// </summary>
internal sealed class LeaseObject
{
    /// <summary>The annotation with the token of the last leadership of a Tenure candidate. The next token is higher.</summary>
    public const string TokenAnnotation = "tenure/token";

    /// <summary>
    /// The annotation that identifies the campaign and the candidate with the lease. It does not count if the Lease has
    /// another holder.
    /// </summary>
    public const string CampaignAnnotation = "tenure/campaign";

    /// <summary>The annotation that a candidate writes just before it takes the Lease. It grants nothing.</summary>
    private const string IntentAnnotation = "tenure/intent";

    private const string ApiVersion = "coordination.k8s.io/v1";

    /// <summary>The format in which client-go writes a MicroTime.</summary>
    private const string MicroTime = "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";

    /// <summary>
    /// The lease duration after a release, as client-go writes it. One second is the shortest that the API allows.
    /// </summary>
    private const int ReleasedSeconds = 1;

    public LeaseObject(JsonObject json)
    {
        Json = json;
        Record = new LeaseRecord(
            Text(Metadata, "uid"),
            Text(Spec, "holderIdentity") is { Length: > 0 } holder ? holder : null,
            Number(Spec, "leaseDurationSeconds"),
            Text(Spec, "acquireTime"),
            Text(Spec, "renewTime"),
            Number(Spec, "leaseTransitions") ?? 0);
    }

    public JsonObject Json { get; }

    public LeaseRecord Record { get; }

    /// <summary>Null if it cannot be read. Only its holder may compare it with a clock.</summary>
    public DateTimeOffset? RenewTime => DateTimeOffset.TryParseExact(
        Record.RenewTime, MicroTime, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) ? time : null;

    public string? ResourceVersion => Text(Metadata, "resourceVersion");

    /// <summary>The token as it is written in the annotation; null if there is none yet.</summary>
    public string? Token => Annotation(TokenAnnotation);

    /// <summary>The leader in the record. A holder that is not a Tenure candidate has no token, so the number is zero.</summary>
    public LeaderInfo? Leader => Record.Holder is not { } holder
        ? null
        : new LeaderInfo(holder, IsOfTenure(holder) && long.TryParse(Token, out long token) ? token : 0);

    /// <summary>Not null if a candidate is about to take the Lease, or failed on the way. It differs for each attempt.</summary>
    public string? Intent => Annotation(IntentAnnotation);

    private string? Campaign => Annotation(CampaignAnnotation);

    private JsonObject? Metadata => Json["metadata"] as JsonObject;

    private JsonObject? Spec => Json["spec"] as JsonObject;

    /// <summary>
    /// Creates a Lease without a holder. It is created before a candidate takes it, because the token is the version
    /// that the candidate replaces.
    /// </summary>
    public static LeaseObject Vacant(string leaseNamespace, string name) => new(new JsonObject
    {
        ["apiVersion"] = ApiVersion,
        ["kind"] = "Lease",
        ["metadata"] = new JsonObject { ["name"] = name, ["namespace"] = leaseNamespace },
        ["spec"] = new JsonObject { ["holderIdentity"] = "", ["leaseTransitions"] = 0 },
    });

    public string? Annotation(string name) => Text(Metadata?["annotations"] as JsonObject, name);

    public LeaseObject WithAnnotation(string name, string text) => With((metadata, _) => Child(metadata, "annotations")[name] = text);

    /// <summary>Whether this campaign holds the lease.</summary>
    public bool IsHeldBy(Candidate candidate) => Record.Holder == candidate.Id && Campaign == candidate.Mark;

    /// <summary>The Lease with a change that no candidate takes for a renewal, so that it gets a new version.</summary>
    public LeaseObject WithIntent(Guid attempt) => WithAnnotation(IntentAnnotation, $"{attempt:n}");

    /// <summary>The Lease with a new holder, written as client-go's candidates write it.</summary>
    public LeaseObject Taken(Candidate candidate, long token, RenewalStamp stamp) => With((metadata, spec) =>
    {
        JsonObject annotations = Child(metadata, "annotations");
        annotations.Remove(IntentAnnotation);
        annotations[TokenAnnotation] = token.ToString(CultureInfo.InvariantCulture);
        annotations[CampaignAnnotation] = candidate.Mark;
        spec["holderIdentity"] = candidate.Id;
        spec["acquireTime"] = Text(stamp.Time);
        Renew(spec, candidate, stamp);
        spec["leaseTransitions"] = Record.Transitions < int.MaxValue ? Record.Transitions + 1 : int.MaxValue;
    });

    public LeaseObject Renewed(Candidate candidate, RenewalStamp stamp) => With((_, spec) => Renew(spec, candidate, stamp));

    /// <summary>
    /// The Lease without a holder, written as client-go's candidates write it. The number of transitions and the token
    /// stay.
    /// </summary>
    public LeaseObject Freed(DateTimeOffset now) => With((metadata, spec) =>
    {
        Child(metadata, "annotations").Remove(CampaignAnnotation);
        spec["holderIdentity"] = "";
        spec["leaseDurationSeconds"] = ReleasedSeconds;
        spec["acquireTime"] = Text(now);
        spec["renewTime"] = Text(now);
    });

    /// <summary>The Lease with another last token. The next token is higher.</summary>
    public LeaseObject WithToken(long token) => WithAnnotation(TokenAnnotation, token.ToString(CultureInfo.InvariantCulture));

    private bool IsOfTenure(string holder) => Campaign?.EndsWith($" {holder}", StringComparison.Ordinal) == true;

    private LeaseObject With(Action<JsonObject, JsonObject> change)
    {
        JsonObject copy = (JsonObject)Json.DeepClone();
        change(Child(copy, "metadata"), Child(copy, "spec"));
        return new LeaseObject(copy);
    }

    private static void Renew(JsonObject spec, Candidate candidate, RenewalStamp stamp)
    {
        spec["leaseDurationSeconds"] = candidate.LeaseSeconds + (stamp.IsFurther ? 1 : 0);
        spec["renewTime"] = Text(stamp.Time);
    }

    private static JsonObject Child(JsonObject parent, string name)
    {
        if (parent[name] is not JsonObject child) parent[name] = child = [];
        return child;
    }

    private static string? Text(JsonObject? parent, string name) =>
        parent?[name] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    private static int? Number(JsonObject? parent, string name) =>
        parent?[name] is JsonValue value && value.TryGetValue(out int number) ? number : null;

    private static string Text(DateTimeOffset time) => time.ToUniversalTime().ToString(MicroTime, CultureInfo.InvariantCulture);
}
