namespace Tenure;

/// <summary>The result of an attempt to take or renew a lease.</summary>
/// <param name="Duration">How long the lease lasts, counted from the moment when the request was sent; zero if the
/// lease no longer exists.</param>
/// <param name="Age">How long before this attempt the request was sent. It is zero if each attempt sends its own
/// request, and more if several candidates share one lease and its response.</param>
public readonly record struct LeaseGrant(TimeSpan Duration, TimeSpan Age = default)
{
    /// <summary>Converts a duration into a grant whose request this attempt sent itself.</summary>
    public static implicit operator LeaseGrant(TimeSpan duration) => new(duration);

    /// <summary>Does the same as the conversion from a duration, for languages without conversion operators.</summary>
    public static LeaseGrant FromTimeSpan(TimeSpan duration) => new(duration);
}
