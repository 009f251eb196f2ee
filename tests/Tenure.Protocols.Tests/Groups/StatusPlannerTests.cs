using System.Collections.Immutable;
using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

public sealed class StatusPlannerTests
{
    private static readonly MemberState Member = new(3, Token: 5, "a", Guid.Empty);

    private readonly StatusPlanner _planner = new(Member.Token);
    private readonly Dictionary<string, byte[]> _records = [];
    private MonotonicTime _now = MonotonicTime.Zero;

    [Fact]
    public void A_change_among_100_000_names_rewrites_one_page_and_no_change_none()
    {
        ImmutableArray<NameEntry> names = Running(100_000, length: 36);

        Publish(names).ShouldBe(StatusFormat.MaxPages);
        Publish([.. names.Reverse()]).ShouldBe(0);
        _planner.NextDeadline.ShouldBeNull();
        Publish(names.RemoveAt(7)).ShouldBe(1);

        Read().Entries.Count.ShouldBe(99_999);
    }

    [Fact]
    public void A_reader_misses_no_name_while_pages_are_added()
    {
        ImmutableArray<NameEntry> few = Running(1500, length: 128);
        Publish(few).ShouldBe(2);

        Publish(Running(6000, length: 128), () => few.Except(Read().Entries).Count().ShouldBe(0)).ShouldBe(8);
    }

    [Fact]
    public void A_name_that_keeps_failing_costs_few_writes_and_its_recovery_is_written_at_the_deadline()
    {
        NameEntry name = Running(1, length: 4)[0];
        Publish([name]);
        Publish([name with { Phase = NamePhase.Failing, Failures = 1 }]).ShouldBe(1);
        int writes = 0;
        for (int second = 1; second <= 100; second++)
        {
            _now += TimeSpan.FromSeconds(1);
            name = name with { Phase = second % 2 == 0 ? NamePhase.Running : NamePhase.Failing, Failures = second };
            writes += Publish([name]);
        }

        writes.ShouldBeInRange(3, 6);
        Read().Entries.Single().Phase.ShouldBe(NamePhase.Failing);
        _now = _planner.NextDeadline.ShouldNotBeNull();
        Publish([name]).ShouldBe(1);
    }

    [Fact]
    public void A_page_whose_write_may_have_landed_is_written_again()
    {
        Publish([]).ShouldBe(1);
        _planner.Sent(0);

        Publish([]).ShouldBe(1);
    }

    [Fact]
    public void A_full_page_keeps_the_problems_and_says_that_it_is_full()
    {
        NameEntry[] names =
            [.. Running(70_000, length: 128).Where(name => StatusFormat.PageOf(name.Name, StatusFormat.MaxPages) == 0)];
        names[^1] = names[^1] with { Phase = NamePhase.Held };

        Publish([.. names]);

        Read().IsComplete.ShouldBeFalse();
        Read().Entries.ShouldContain(names[^1]);
    }

    private static ImmutableArray<NameEntry> Running(int count, int length) =>
    [
        .. Enumerable.Range(0, count)
            .Select(number => new NameEntry($"{number}".PadLeft(length, '0'), NamePhase.Running, 1, 0, null, 0)),
    ];

    private int Publish(ImmutableArray<NameEntry> entries, Action? afterEach = null)
    {
        var writes = _planner.Plan(entries, _now);
        foreach ((int number, StatusPage page) in writes)
        {
            byte[] content = StatusFormat.Write(page);
            content.Length.ShouldBeLessThanOrEqualTo(128 * 1024);
            _records[StatusFormat.KeyOf(Member.Seat, number)] = content;
            _planner.Confirmed(number, page, _now);
            afterEach?.Invoke();
        }

        return writes.Count;
    }

    private MemberPages Read()
    {
        MemberPages pages = new(Member);
        while (pages.NextKey is { } key) pages.Add(_records.GetValueOrDefault(key));
        return pages;
    }
}
