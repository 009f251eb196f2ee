using System.Buffers;
using Tenure.Laws;
using Tenure.Store.Tests.Model;
using static Tenure.Store.Tests.StoreTestExtensions;

namespace Tenure.Store.Tests;

/// <summary>
/// Every member applies every entry, also after each restart. So no entry may throw, or cost much more than it changes.
/// </summary>
public sealed class CostlyEntryTests
{
    private static readonly KeyRange Keys = KeyRange.Prefix("k/".B());

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 8)];

    [Fact]
    public void Applying_reads_does_not_evaluate_them()
    {
        StoreMachine machine = Filled(20_000);
        RangeQuery sorted = new(Keys) { KeysOnly = true, Order = SortOrder.Descend, Target = SortTarget.Value };
        TransactionCommand transaction = Txn([Put("x"), .. Enumerable.Repeat(sorted, 127)]);

        long before = GC.GetAllocatedBytesForCurrentThread();
        CommandResult result = machine.Apply(transaction);

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(100_000);
        result.ShouldBeOfType<TransactionResult>().Results[127].Evaluated().ShouldBeOfType<RangeResult>().Count.ShouldBe(20_000);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_read_gives_the_same_result_after_any_number_of_later_commands(int seed)
    {
        RandomCommands commands = new(seed);
        StoreMachine machine = new();
        ReferenceStore reference = new();
        List<(CommandResult Deferred, string Expected)> results = [];
        for (int i = 0; i < 1000; i++)
        {
            Command command = commands.Next(reference.Revision);
            (CommandResult result, CommandResult expected) = (machine.Apply(command), reference.Apply(command));
            if (result is TransactionResult or DeferredRange) results.Add((result, ResultText.Of(expected)));
        }

        foreach ((CommandResult deferred, string expected) in results) ResultText.Of(deferred).ShouldBe(expected);
        foreach (DeferredRange range in results.Select(result => result.Deferred).OfType<DeferredRange>())
            range.KeyValues().ShouldBe(range.Evaluated().KeyValues);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Many_comparisons_and_deletes_in_one_transaction_give_what_the_naive_store_gives(int seed)
    {
        RandomCommands commands = new(seed);
        StoreMachine machine = new();
        ReferenceStore reference = new();
        for (int i = 0; i < 600; i++)
        {
            Command command = i % 20 == 19 ? commands.Wide(reference.Revision) : commands.Next(reference.Revision);
            if (command is AlarmCommand || CommandRules.Check(command) is not null) continue;
            (CommandResult result, CommandResult expected) = (machine.Apply(command), reference.Apply(command));
            if (result is TransactionResult) ResultText.Of(result).ShouldBe(ResultText.Of(expected), $"command {i}");
        }
    }

    /// <summary>With a pass for each operation, this takes many minutes.</summary>
    [Fact(Timeout = 120_000)]
    public Task Tens_of_thousands_of_deletes_and_comparisons_visit_each_key_only_a_few_times() => Task.Run(() =>
    {
        StoreMachine machine = Filled(200_000);
        Comparison[] comparisons = [.. Enumerable.Range(0, 50_000)
            .Select(i => new Comparison(Keys, ComparisonTarget.Version, ComparisonOperator.NotEqual, i + 2, default))];
        Operation[] writes = [.. Enumerable.Range(0, 25_000)
            .SelectMany(i => (Operation[])[new DeleteRangeCommand(KeyRange.All), Put($"k/{i}/again")])];

        TransactionResult result = machine.Apply<TransactionResult>(new TransactionCommand(comparisons, writes, []));

        result.Results.OfType<DeleteRangeResult>().Sum(delete => delete.Deleted).ShouldBe(200_000 + 24_999);
    });

    [Fact]
    public void The_changes_of_a_large_revision_are_not_copied_for_a_watcher()
    {
        // Each reading has a new store, because only a first call would show a copy that the store keeps.
        Queue<StoreMachine> machines = new(Enumerable.Range(0, Allocations.Readings).Select(_ => Filled(100_000)));
        foreach (StoreMachine machine in machines) machine.Apply(new DeleteRangeCommand(Keys));
        Revision deleted = machines.Peek().Root.Revision;
        int count = 0;

        long allocated = Allocations.Of(() => count = machines.Dequeue().Root.Changes(deleted, Keys, 1000).Events.Count());

        allocated.ShouldBeLessThan(20_000);
        count.ShouldBe(100_000);
    }

    /// <summary>
    /// The commands break the rules, and changed bytes give them extreme numbers, empty keys and other flags.
    /// </summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_command_that_can_be_read_makes_the_store_throw(int seed)
    {
        Random random = new(seed);
        RandomCommands commands = new(seed);
        StoreMachine machine = new();
        for (int i = 0; i < 20_000; i++)
        {
            ArrayBufferWriter<byte> entry = new();
            Command drawn = i % 50 == 0 ? commands.Wide(machine.Revision()) : commands.Draw(machine.Revision());
            CommandCodec.Write(entry, i % 7 == 0 ? WithExtremeNumbers(drawn, random) : drawn);
            byte[] bytes = entry.WrittenSpan.ToArray();
            for (int changes = random.Next(3); changes > 0; changes--)
                bytes[random.Next(bytes.Length)] = (byte)random.Next(random.Next(2) == 0 ? 12 : 256);
            if (!CommandCodec.TryRead(bytes, out Command? command, out _) || command is AlarmCommand { Raises: true }) continue;

            Should.NotThrow(() => machine.Apply(command).Evaluated(), $"command {i}: {Convert.ToHexString(bytes)}");
        }
    }

    private static Command WithExtremeNumbers(Command command, Random random)
    {
        long Number() => random.GetItems([long.MinValue, -1, 0, 1, int.MaxValue - 1, int.MaxValue, long.MaxValue - 1, long.MaxValue], 1)[0];
        return command switch
        {
            RangeQuery query => query with { Limit = Number(), Revision = new(Number()), MaxModRevision = new(Number()) },
            PutCommand put => put with { Lease = new(Number()) },
            CompactCommand => new CompactCommand(new(Number())),
            LeaseGrantCommand => new LeaseGrantCommand(new(Number()), Number()),
            LeaseRevokeCommand => new LeaseRevokeCommand(new(Number())),
            TransactionCommand transaction =>
                transaction with { Success = [.. transaction.Success.Select(inner => (Operation)WithExtremeNumbers(inner, random))] },
            _ => command,
        };
    }

    private static StoreMachine Filled(int keys)
    {
        StoreMachine machine = new();
        foreach (int[] part in Enumerable.Range(0, keys).Chunk(1000)) machine.Apply(Txn([.. part.Select(i => Put($"k/{i}"))]));
        return machine;
    }
}
