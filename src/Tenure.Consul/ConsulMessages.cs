using System.Text.Json.Serialization;

namespace Tenure.Consul;

/// <summary>The request for a new session. Durations have Go's format.</summary>
/// <param name="Name">A name for people who inspect the sessions.</param>
/// <param name="TTL">How long the session lives at least without a renewal.</param>
/// <param name="LockDelay">How long nobody can take the session's locks after it was invalidated.</param>
/// <param name="Behavior">What happens to the keys of the session's locks after its end.</param>
/// <param name="NodeChecks">The health checks of the node that the session depends on.</param>
/// <param name="Checks">The old name of <c>NodeChecks</c>, before Consul 1.7.</param>
internal sealed record SessionRequest(
    string Name, string TTL, string LockDelay, string Behavior, IReadOnlyList<string> NodeChecks, IReadOnlyList<string> Checks);

/// <summary>The response to <see cref="SessionRequest"/>.</summary>
internal sealed record SessionCreated(string? ID);

/// <summary>A key, its value, and the session that holds its lock.</summary>
/// <param name="Value">The value. It is null if the key has none, and in responses to transactions.</param>
/// <param name="Flags">A number that says what the key is used for.</param>
/// <param name="Session">The session that holds the lock, if any.</param>
/// <param name="ModifyIndex">The index of the last change of the key in Consul's log.</param>
/// <param name="CreateIndex">The index at which the key was created.</param>
/// <param name="LockIndex">How many times the lock was taken since then.</param>
internal sealed record KeyEntry(byte[]? Value, ulong Flags, string? Session, long ModifyIndex, long CreateIndex, long LockIndex);

/// <summary>One step of a transaction.</summary>
internal sealed record TransactionStep(KeyStep KV);

/// <summary>What a step does with a key. Null values are not sent.</summary>
internal sealed record KeyStep(
    string Verb, string Key, byte[]? Value = null, ulong? Flags = null, string? Session = null, long? Index = null);

/// <summary>The response to a transaction: the results of all steps, or the errors.</summary>
internal sealed record TransactionOutcome(IReadOnlyList<TransactionResult>? Results, IReadOnlyList<TransactionError>? Errors);

/// <summary>The key after the step, without its value.</summary>
internal sealed record TransactionResult(KeyEntry? KV);

/// <summary>Why a step was refused.</summary>
internal sealed record TransactionError(string? What);

/// <summary>The JSON serialization of these messages.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(SessionRequest))]
[JsonSerializable(typeof(SessionCreated))]
[JsonSerializable(typeof(IReadOnlyList<KeyEntry>))]
[JsonSerializable(typeof(IReadOnlyList<TransactionStep>))]
[JsonSerializable(typeof(IReadOnlyList<string>))]
[JsonSerializable(typeof(TransactionOutcome))]
internal sealed partial class ConsulMessages : JsonSerializerContext;
