using Tenure.Protocols.Groups;

namespace Tenure.Protocols.Tests.Groups;

public sealed class NameTableTests
{
    private static readonly MemberState Owner = new(0, Token: 5, "a", Guid.Empty);
    private static readonly MemberState Other = new(1, Token: 6, "b", Guid.Empty);

    [Theory]
    [InlineData("Running", null, "running")]
    [InlineData(null, "Running", "not yet reported by its owner")]
    [InlineData("Failing", "Running", "failing")]
    [InlineData("Held", "Stopping", "still stopping on 'b'")]
    [InlineData("Running", "Stopping", "running")]
    [InlineData(null, "UnknownToOwner", "not in its owner's list")]
    [InlineData("Running", "UnknownToOwner", "running")]
    [InlineData("Unowned", "Unowned", "not yet reported by its owner")]
    public void Only_the_owner_says_that_a_name_runs(string? byOwner, string? byOther, string shown)
    {
        MemberPages[] pages = [Report(Owner, byOwner), Report(Other, byOther)];
        foreach (MemberPages[] order in (MemberPages[][])[pages, [pages[1], pages[0]]])
        {
            NameRow row = NameTable.Merge(OwnedByFirst(Owner, Other), order, _ => true).Rows.Single();

            row.Describe().ShouldBe(shown);
            row.Owner.ShouldBe(Owner);
        }
    }

    [Fact]
    public void The_names_of_a_member_without_a_lease_have_no_owner()
    {
        NameTable table = NameTable.Merge(OwnedByFirst(Owner, Other), [Report(Owner, "Running")], _ => false);

        table.Rows.ShouldBe([new NameRow("acme", Owner: null, NamePhase.Unowned)]);
        table.Incomplete.ShouldBe([Other]);
    }

    [Fact]
    public void The_page_of_a_former_member_does_not_count_for_the_next_one_on_its_seat()
    {
        MemberState next = Owner with { Token = 7 };
        MemberPages readAfterJoin = new(next);
        readAfterJoin.Add(PageOf(Owner, "Running"));

        foreach (MemberPages pages in (MemberPages[])[readAfterJoin, Report(Owner, "Running")])
        {
            NameTable table = NameTable.Merge(OwnedByFirst(next), [pages], _ => true);

            table.Rows.ShouldAllBe(row => row.Phase == null);
            table.Incomplete.ShouldBe([next]);
            table.CountOf(next.Seat).ShouldBeNull();
        }
    }

    internal static GroupState OwnedByFirst(params MemberState[] members) => GroupState.Empty with
    {
        Layout = GroupLayout.Names,
        Members = [.. members],
        Owners = [.. Enumerable.Repeat(members[0].Seat, GroupLayout.NamePartitions)],
    };

    private static byte[] PageOf(MemberState member, string? phase) => StatusFormat.Write(
        new(member.Token, 1, false, phase is null ? [] : [new("acme", Enum.Parse<NamePhase>(phase), 1, 0, null, 0)]));

    private static MemberPages Report(MemberState member, string? phase)
    {
        MemberPages pages = new(member);
        pages.Add(PageOf(member, phase));
        return pages;
    }
}
