using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Tenure;

/// <summary>
/// A number that the leader sends with every write. Each new leadership of an election gets a higher number. A fence at
/// the resource refuses every number below the highest that it has seen, so a former leader cannot write, even if it
/// still considers itself leader.
/// </summary>
/// <remarks>
/// You get a token from <see cref="Leadership.Token"/>. Use <see cref="Create"/> and <see cref="Parse(string)"/> for
/// tokens that were sent as text to a child process or over a network.
/// </remarks>
public sealed record FencingToken : IComparable<FencingToken>, IParsable<FencingToken>
{
    /// <summary>The most characters that a scope or a holder may have.</summary>
    public const int MaxNameLength = 512;

    /// <summary>The HTTP header, and the gRPC metadata key, in which a request carries its token.</summary>
    public const string HeaderName = "Fencing-Token";

    private string? _text;
    private TokenOrigin? _origin;
    private HostedToken? _hosted;

    private FencingToken(string scope, long number, string holder)
    {
        Scope = scope;
        Number = number;
        Holder = holder;
    }

    /// <summary>
    /// The name of the election that the number belongs to. Compare only numbers of the same scope, from the same
    /// backend. If you move an election to an empty one, its numbers start low again, and the fences
    /// refuse them.
    /// </summary>
    public string Scope { get; }

    /// <summary>
    /// The number of the leadership. It is positive, higher for each new leadership of the scope, and never used twice.
    /// </summary>
    public long Number { get; }

    /// <summary>The candidate that the token was issued to.</summary>
    public string Holder { get; }

    /// <summary>
    /// Where fences log their verdicts on this token. Null for a token that was made from text, and not for a
    /// leadership of this process.
    /// </summary>
    internal WriteJournal? Writes { get; init; }

    /// <summary>
    /// For a leader, a number above all earlier tokens of a group of its name; for a partition, above those of such a leader.
    /// It is 0 if there is none, and is set before the first raise.
    /// </summary>
    internal long OtherKindBelow { get; set; }

    /// <summary>Null unless the token was won for a registration with another name: see <see cref="Leadership.Admit"/>.</summary>
    internal TokenOrigin? Origin => _origin;

    /// <summary>The name under which a host looks for this token's fences and services.</summary>
    internal string Registration => _origin?.Registration ?? Scope;

    /// <summary>Null unless this process has won the token. A fence may keep the token for much longer than its leadership.</summary>
    internal WeakReference<Leadership>? WonFor { get; set; }

    /// <summary>Null unless a host runs work with this token.</summary>
    internal HostedToken? Hosted => _hosted;

    /// <summary>Notes that a host runs work in this leadership of the token. The first call decides.</summary>
    internal HostedToken Host(Leadership leadership) =>
        _hosted ?? Interlocked.CompareExchange(ref _hosted, new(leadership), null) ?? _hosted;

    /// <exception cref="InvalidOperationException">The token has an origin, by which a fence may have chosen its row.</exception>
    internal void SetOrigin(TokenOrigin origin)
    {
        if (Interlocked.CompareExchange(ref _origin, origin, null) is { } first)
            throw new InvalidOperationException($"The token {this} already belongs to '{first.Registration}'.");
    }

    /// <summary>Makes the host restart the work in a new leadership, because it cannot write again in this one.</summary>
    internal void RestartWork() => Hosted?.Leadership?.HandOver();

    /// <summary>Whether the left token is older. The scopes must be equal: see <see cref="CompareTo"/>.</summary>
    public static bool operator <(FencingToken? left, FencingToken? right) => Compare(left, right) < 0;

    /// <summary>Whether the left token is newer. The scopes must be equal: see <see cref="CompareTo"/>.</summary>
    public static bool operator >(FencingToken? left, FencingToken? right) => Compare(left, right) > 0;

    /// <summary>Whether the left token is no newer. The scopes must be equal: see <see cref="CompareTo"/>.</summary>
    public static bool operator <=(FencingToken? left, FencingToken? right) => Compare(left, right) <= 0;

    /// <summary>Whether the left token is no older. The scopes must be equal: see <see cref="CompareTo"/>.</summary>
    public static bool operator >=(FencingToken? left, FencingToken? right) => Compare(left, right) >= 0;

    /// <summary>Makes a token from its parts, for code that received them from the leader.</summary>
    /// <exception cref="ArgumentException">A name is empty, too long or contains control characters.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number is not positive.</exception>
    public static FencingToken Create(string scope, long number, string holder)
    {
        ThrowIfNotName(scope, nameof(scope));
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(number);
        ThrowIfNotName(holder, nameof(holder));
        return new FencingToken(scope, number, holder);
    }

    /// <summary>Reads a token from the text that <see cref="ToString"/> wrote.</summary>
    /// <exception cref="FormatException">The text is not a fencing token.</exception>
    public static FencingToken Parse(string text) =>
        TryParse(text, out FencingToken? token)
            ? token
            : throw new FormatException($"'{text}' is not a fencing token; a token looks like 'election#42@holder'.");

    /// <summary>
    /// Reads a token from the text that <see cref="ToString"/> wrote. Returns false if the text is not a token.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out FencingToken? token)
    {
        token = null;
        int hash = text?.IndexOf('#', StringComparison.Ordinal) ?? -1;
        int at = hash < 0 ? -1 : text!.IndexOf('@', hash);
        if (at < 0) return false;

        string scope = Uri.UnescapeDataString(text![..hash]);
        string holder = Uri.UnescapeDataString(text[(at + 1)..]);
        bool numeric = long.TryParse(
            text.AsSpan(hash + 1, at - hash - 1), NumberStyles.None, CultureInfo.InvariantCulture, out long number);
        if (!numeric || number <= 0 || !IsName(scope) || !IsName(holder)) return false;

        token = new FencingToken(scope, number, holder);
        return true;
    }

    static FencingToken IParsable<FencingToken>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<FencingToken>.TryParse(
        [NotNullWhen(true)] string? s, IFormatProvider? provider, [MaybeNullWhen(false)] out FencingToken result) =>
        TryParse(s, out result);

    /// <inheritdoc/>
    public bool Equals(FencingToken? other) =>
        other is not null && Number == other.Number && Scope == other.Scope && Holder == other.Holder;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Scope, Number, Holder);

    /// <summary>Compares the numbers of two tokens that have the same scope.</summary>
    /// <exception cref="ArgumentException">The scopes differ, so their numbers cannot be compared.</exception>
    public int CompareTo(FencingToken? other)
    {
        if (other is null) return 1;
        if (other.Scope != Scope)
        {
            throw new ArgumentException(
                $"Tokens of different scopes cannot be compared: '{Scope}' and '{other.Scope}'.", nameof(other));
        }

        return Number.CompareTo(other.Number);
    }

    /// <summary>
    /// The text <c>scope#number@holder</c>. The names are percent-encoded, so the text is safe in an environment
    /// variable.
    /// </summary>
    public override string ToString() => _text ??=
        string.Create(CultureInfo.InvariantCulture, $"{Uri.EscapeDataString(Scope)}#{Number}@{Uri.EscapeDataString(Holder)}");

    private static int Compare(FencingToken? left, FencingToken? right) =>
        left is not null ? left.CompareTo(right) : right is null ? 0 : -1;

    /// <summary>
    /// Whether the text can name a scope or a holder: it is not blank, not too long, and has no control characters.
    /// </summary>
    internal static bool IsName([NotNullWhen(true)] string? text) =>
        !string.IsNullOrWhiteSpace(text) && text.Length <= MaxNameLength && !text.Any(char.IsControl);

    internal static void ThrowIfNotName(string text, string parameter)
    {
        if (!IsName(text))
        {
            throw new ArgumentException(
                $"'{text}' cannot be a name: a name needs 1 to {MaxNameLength} characters, and none of them may be a control character.",
                parameter);
        }
    }
}
