namespace Tenure.Protocols.Groups;

/// <summary>
/// Collects the status pages of one member. The caller adds the record of each <see cref="NextKey"/>.
/// </summary>
internal sealed class MemberPages(MemberState member)
{
    private readonly List<NameEntry> _entries = [];
    private int _pageCount = 1;
    private int _next;

    public MemberState Member => member;

    /// <summary>Null when all pages were added.</summary>
    public string? NextKey => _next < _pageCount ? StatusFormat.KeyOf(member.Seat, _next) : null;

    public bool IsComplete { get; private set; } = true;

    /// <summary>While the member adds pages, a name can occur twice. The later entry is the newer one.</summary>
    public IReadOnlyList<NameEntry> Entries => _entries;

    /// <param name="content">Empty if the record is missing or forbidden.</param>
    public void Add(ReadOnlySpan<byte> content)
    {
        _next++;
        if (StatusFormat.Read(content) is not { } page || page.Token != member.Token)
        {
            IsComplete = false;
            return;
        }

        _pageCount = Math.Max(_pageCount, page.PageCount);
        _entries.AddRange(page.Entries);
        IsComplete &= !page.IsTruncated;
    }
}
