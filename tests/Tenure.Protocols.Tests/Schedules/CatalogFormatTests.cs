using System.Text;
using Tenure.Protocols.Schedules;

namespace Tenure.Protocols.Tests.Schedules;

public sealed class CatalogFormatTests
{
    private static readonly byte[] Stored = "jobs 1\n7\ninvoices\nstatement:Müller AG\n\n"u8.ToArray();

    [Fact]
    public void Format_1_stays_as_it_is()
    {
        CatalogState state = CatalogFormat.Read(Stored, out _).ShouldNotBeNull();

        state.Sequence.ShouldBe(7);
        state.Names.ShouldBe(["invoices", "statement:Müller AG"]);
        CatalogFormat.Write(state).ShouldBe(Stored);
    }

    [Theory]
    [InlineData("schedule 1\n{}", "is not the catalog")]
    [InlineData("jobs 2\n0\n\n", "upgrade Tenure")]
    [InlineData("jobs 1\n-1\n\n", "is damaged")]
    [InlineData("jobs 1\n0\na\r\n\n", "is damaged")]
    public void Other_content_is_refused_with_its_reason(string content, string reason)
    {
        CatalogFormat.Read(Encoding.UTF8.GetBytes(content), out string problem).ShouldBeNull();

        problem.ShouldContain(reason);
    }

    [Fact]
    public void Damaged_content_is_refused_or_read_as_it_is()
    {
        for (int index = 0; index < Stored.Length; index++)
        {
            CatalogFormat.Read(Stored.AsSpan(0, index), out _).ShouldBeNull();
            for (int value = 0; value <= byte.MaxValue; value++)
            {
                byte[] damaged = [.. Stored];
                damaged[index] = (byte)value;
                if (CatalogFormat.Read(damaged, out _) is { } state) CatalogFormat.Write(state).ShouldBe(damaged);
            }
        }
    }

    [Fact]
    public void A_reader_that_has_missed_changes_gets_no_partial_list()
    {
        CatalogState seen = new(100, ["a"]);
        CatalogState full = seen.WithChanges([.. Enumerable.Repeat("b", CatalogState.MaxChanges)]);

        seen.WithChanges(["b", "c"]).ChangesSince(seen).ShouldBe(["b", "c"]);
        full.ChangesSince(seen).ShouldNotBeNull().Count().ShouldBe(CatalogState.MaxChanges);
        full.WithChanges(["c"]).ChangesSince(seen).ShouldBeNull();
        seen.ChangesSince(full).ShouldBeNull();
    }
}
