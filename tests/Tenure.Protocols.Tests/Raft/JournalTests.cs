using Tenure.Raft;

namespace Tenure.Protocols.Tests.Raft;

public sealed class JournalTests
{
    [Fact]
    public void An_entry_that_replaces_a_durable_one_waits_for_its_own_write()
    {
        HardState state = new(new Term(2), NodeId.None, LogIndex.Zero);
        LogIndex replaced = new(3);
        Journal journal = new(state, durableIndex: new LogIndex(5));
        Effects effects = new();

        journal.StageTruncation(replaced);
        journal.StageEntries([new Entry(state.Term, replaced, EntryKind.NoOp, default)]);
        journal.Flush(state, effects);

        WriteId write = effects.Writes.ShouldHaveSingleItem().Id;
        journal.AfterEntry(replaced).ShouldBe(write);
        journal.Written(write);
        journal.DurableIndex.ShouldBe(replaced);
    }
}
