using System.Runtime.CompilerServices;

namespace Tenure;

// The leadership of the calling code.
public sealed partial class Leadership
{
    private static readonly AsyncLocal<StrongBox<Leadership?>?> Ambient = new();

    /// <summary>What was current before a caller's own campaign; null for a leadership that no caller has made current.</summary>
    private StrongBox<Leadership?>? _outer;

    /// <summary>
    /// The leadership whose work runs here: in a leader's or a partition's work, and in all tasks, timers and scopes that it
    /// starts. If an election has registered fences, it is also the result of your own campaign, in the calling method and
    /// until you dispose of it. Null elsewhere, for example in an ordinary request, a callback, or the constructor of a singleton.
    /// It stays set after the leadership has ended, so that a late write still carries the old token and is refused.
    /// </summary>
    public static Leadership? Current
    {
        get => Ambient.Value?.Value;
        internal set => Ambient.Value = new(value);
    }

    /// <summary>The leadership that was current before <see cref="Enter"/> or <see cref="Leave"/>, if one of them is in effect.</summary>
    internal static Leadership? Replaced => (Ambient.Value as Entry)?.Outermost.Previous?.Value;

    /// <summary>Whether <see cref="DeclineCurrent"/> is in effect.</summary>
    internal static bool IsCurrentDeclined => Ambient.Value is Declined;

    /// <summary>
    /// Makes this leadership <see cref="Current"/> for the calling method and the tasks that it starts, so that their writes
    /// with a <c>DbContext</c> are fenced. Use it in a callback that writes through a singleton.
    /// </summary>
    /// <returns>An object whose disposal restores what was current before.</returns>
    public IDisposable Enter() => new Entry(this);

    /// <summary>Makes no leadership current, until the result is disposed.</summary>
    internal static IDisposable Leave() => new Entry(null);

    /// <summary>Returns a place from which the calling flow reads <see cref="Current"/>, so that a campaign can fill it later.</summary>
    internal static StrongBox<Leadership?> ReserveCurrent() => Ambient.Value = new(Current);

    /// <summary>Declares that the caller of the flow's next campaign raises the fences and enters the leadership by itself.</summary>
    internal static void DeclineCurrent() => Ambient.Value = new Declined { Value = Current };

    internal void BecomeCurrent(StrongBox<Leadership?> place) =>
        (_outer, place.Value) = (new(place.Value?.Token.Scope == Token.Scope ? null : place.Value), this);

    private sealed class Declined : StrongBox<Leadership?>;

    private sealed class Entry : StrongBox<Leadership?>, IDisposable
    {
        public Entry(Leadership? leadership)
            : base(leadership) => Ambient.Value = this;

        public StrongBox<Leadership?>? Previous { get; } = Ambient.Value;

        /// <summary>A work's scope enters the leadership, and a factory that it calls enters it again.</summary>
        public Entry Outermost => Previous is Entry outer && outer.Value == Value ? outer.Outermost : this;

        public void Dispose()
        {
            if (Current == Value) Ambient.Value = Previous;
        }
    }
}
