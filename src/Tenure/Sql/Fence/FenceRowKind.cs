namespace Tenure;

/// <summary>What a row of the table of fences represents.</summary>
internal enum FenceRowKind
{
    Election,

    /// <summary>A group. Its key ends with a slash, which the percent-encoded key of an election never contains.</summary>
    Group,

    /// <summary>A partition. Its row is missing until its first raise.</summary>
    Partition,

    /// <summary>A job of a set. Its row may be missing until its first raise.</summary>
    Job,
}
