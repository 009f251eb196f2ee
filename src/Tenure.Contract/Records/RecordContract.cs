using System.Text;

namespace Tenure.Contract;

/// <summary>
/// The contract of a versioned record. Inherit it to test an <see cref="IVersionedObject"/> of your own, against the
/// real store.
/// </summary>
public abstract class RecordContract : ElectionTestBase
{
    private protected const int MaxContentLength = 128 * 1024;

    private const int Writers = 8;
    private const int Rounds = 10;

    /// <summary>Zero and -1 mean "does not exist" or "any version" to several stores.</summary>
    private static readonly string[] InventedVersions =
        ["\"00000000000000000000000000000000\"", "0", "-1", "9223372036854775807"];

    /// <summary>Whether <see cref="IVersionedObject.WaitForChangeAsync"/> is implemented; by default false.</summary>
    protected virtual bool NotifiesOfChanges => false;

    /// <summary>Whether equal contents have equal versions, as in S3; by default false.</summary>
    protected virtual bool VersionIsDigest => false;

    /// <summary>
    /// Whether the store refuses a write that expects a version if the record is missing; by default true. If it does
    /// not, the test of that is skipped, and nobody may delete a record while it has writers.
    /// </summary>
    protected virtual bool ChecksVersionOfMissingRecord => true;

    /// <summary>Keeps the records of this test apart from those of all others.</summary>
    private protected virtual string Prefix => Election + "-";

    private protected virtual int MaxNameLength => 1000;

    /// <summary>An election adds a line of its own to the content of its records.</summary>
    private protected virtual int LargestContent => MaxContentLength + 1024;

    private protected string Name => Prefix + "record";

    /// <summary>
    /// Opens the record with this name. A name is case-sensitive Unicode text of up to 1,000 characters. If possible,
    /// use another connection for each call, as separate processes would.
    /// </summary>
    protected abstract Task<IVersionedObject> OpenAsync(string name);

    /// <summary>Deletes the record, as an operator would. Returns false, the default, if nobody can do that.</summary>
    protected virtual Task<bool> TryDeleteAsync(string name) => Task.FromResult(false);

    [SkippableFact]
    public async Task A_record_is_created_only_once()
    {
        IVersionedObject first = await OpenAsync(Name), second = await OpenAsync(Name);
        (await first.ReadAsync(default)).ShouldBeNull();

        string version = await WriteAsync(first, "first", expected: null);

        (await second.TryWriteAsync(Bytes("second"), expected: null, default)).ShouldBeNull();
        await ShouldHaveAsync(second, "first", version);
        first.Name.ShouldNotBeNullOrWhiteSpace();
    }

    [SkippableFact]
    public async Task Every_client_reads_a_write_at_once_and_can_replace_it()
    {
        IVersionedObject[] clients = [await OpenAsync(Name), await OpenAsync(Name)];
        string? version = null;

        for (int round = 0; round < Rounds; round++)
        {
            version = await WriteAsync(clients[round % 2], $"{round}", version);
            await ShouldHaveAsync(clients[(round + 1) % 2], $"{round}", version);
        }
    }

    [SkippableFact]
    public async Task A_stale_version_is_refused()
    {
        IVersionedObject record = await OpenAsync(Name), other = await OpenAsync(Name);
        List<string> stale = [await WriteAsync(record, "first", expected: null)];
        for (int round = 0; round < Rounds; round++) stale.Add(await WriteAsync(other, $"{round}", stale[^1]));
        string current = await WriteAsync(other, "last", stale[^1]);

        foreach (string version in stale) (await record.TryWriteAsync(Bytes("late"), version, default)).ShouldBeNull();

        await ShouldHaveAsync(record, "last", current);
    }

    [SkippableFact]
    public async Task An_invented_version_is_refused_without_an_error()
    {
        IVersionedObject record = await OpenAsync(Name);
        string version = await WriteAsync(record, "first", expected: null);

        foreach (string invented in InventedVersions)
            (await record.TryWriteAsync(Bytes("invented"), invented, default)).ShouldBeNull(invented);

        await ShouldHaveAsync(record, "first", version);
    }

    [SkippableFact]
    public async Task A_write_that_expects_a_version_does_not_create_a_missing_record()
    {
        Skip.IfNot(ChecksVersionOfMissingRecord, "the backend ignores the expected version if the record is missing");
        IVersionedObject record = await OpenAsync(Name);

        foreach (string invented in InventedVersions)
            (await record.TryWriteAsync(Bytes("invented"), invented, default)).ShouldBeNull(invented);

        string version = await WriteAsync(record, "first", expected: null);
        if (await TryDeleteAsync(Name))
            (await record.TryWriteAsync(Bytes("late"), version, default)).ShouldBeNull("the record was deleted");
    }

    [SkippableFact]
    public async Task Exactly_one_of_several_racing_writers_wins()
    {
        IVersionedObject[] writers = new IVersionedObject[Writers];
        for (int index = 0; index < Writers; index++) writers[index] = await OpenAsync(Name);
        string? version = null;

        for (int round = 0; round < Rounds; round++)
        {
            string?[] results = await Task.WhenAll(writers.Select((writer, index) =>
                Task.Run(() => writer.TryWriteAsync(Bytes($"{round} {index}"), version, default))));

            version = results.OfType<string>().ShouldHaveSingleItem($"the winners of round {round}");
            await ShouldHaveAsync(writers[0], $"{round} {Array.IndexOf(results, version)}", version);
        }
    }

    [SkippableFact]
    public async Task A_version_never_repeats_even_after_a_deletion()
    {
        IVersionedObject record = await OpenAsync(Name);
        List<string> versions = [];
        await WriteThriceAsync();
        if (!await TryDeleteAsync(Name)) return;

        (await record.ReadAsync(default)).ShouldBeNull();
        await WriteThriceAsync();
        foreach (string old in versions[..^1]) (await record.TryWriteAsync(Bytes("late"), old, default)).ShouldBeNull();

        async Task WriteThriceAsync()
        {
            string? version = null;
            for (int round = 0; round < 3; round++)
            {
                version = await WriteAsync(record, VersionIsDigest ? $"{versions.Count}" : "equal", version);
                versions.ShouldNotContain(version);
                versions.Add(version);
            }
        }
    }

    [SkippableTheory]
    [InlineData(0)]
    [InlineData(256)]
    [InlineData(int.MaxValue)]
    public async Task Any_bytes_are_stored_unchanged(int length)
    {
        IVersionedObject record = await OpenAsync(Name);
        length = Math.Min(length, LargestContent);
        byte[] content = [.. Enumerable.Range(0, length).Select(index => (byte)index)];
        if (length > 256) new Random(length).NextBytes(content);
        string? version = null;

        for (int round = 0; round < 2; round++)
        {
            version = (await record.TryWriteAsync(content, version, default)).ShouldNotBeNull();
            byte[] written = [.. content];
            Array.Reverse(content); // The record must not keep the caller's buffer.

            VersionedContent found = (await record.ReadAsync(default)).ShouldNotBeNull();
            found.Content.Span.SequenceEqual(written).ShouldBeTrue($"{found.Content.Length} other bytes were read");
        }
    }

    [SkippableFact]
    public async Task Similar_and_odd_names_are_separate_records()
    {
        string longest = new('x', MaxNameLength - Prefix.Length - 1);
        string[] names =
        [
            "a", "A", "a ", "a.", "a/", "a/b", "a//b", "a%2Fb", "a\\b", "a:b", "a-b", "a_b", ".", "..", "../a",
            "\u00e9", "e\u0301", "e", "日本語", "😀", "😁", "'; --\"", "{a}*?#&", longest + "1", longest + "2",
        ];
        List<(IVersionedObject Record, string Name, string Version)> written = [];

        foreach (string name in names)
        {
            IVersionedObject record = await OpenAsync(Prefix + name);
            written.Add((record, name, await WriteAsync(record, name, expected: null)));
        }

        foreach (var each in written) await ShouldHaveAsync(each.Record, each.Name, each.Version);
    }

    [SkippableFact]
    [Trait("Category", "Liveness")]
    public async Task A_wait_ends_with_a_change_or_its_cancellation()
    {
        IVersionedObject waiter = await OpenAsync(Name), writer = await OpenAsync(Name);
        string? version = null;

        // The first round waits for the creation.
        for (int round = 0; round < 3 && NotifiesOfChanges; round++)
        {
            using CancellationTokenSource deadline = new(Deadline);
            Task changed = WaitForOtherVersionAsync(waiter, version, deadline.Token);
            await waiter.ReadAsync(default); // Usually the wait has begun after this round trip.
            version = await WriteAsync(writer, $"{round}", version);
            await changed;
        }

        using CancellationTokenSource cancellation = new();
        Task waiting = WaitForOtherVersionAsync(waiter, version, cancellation.Token);
        await waiter.ReadAsync(default);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Deadline));
    }

    [SkippableFact]
    public async Task A_fenced_object_on_the_record_refuses_a_former_leader()
    {
        FencedObject former = await FencedObject.ProvisionAsync(await OpenAsync(Name), Election);
        FencedObject next = new(await OpenAsync(Name));
        FencingToken first = FencingToken.Create(Election, 1, "a"), second = FencingToken.Create(Election, 2, "b");
        await former.WriteAsync(Bytes("first"), first);

        await next.RaiseAsync(second);

        await Should.ThrowAsync<FenceRefusedException>(former.WriteAsync(Bytes("late"), first));
        (await next.ReadAsync()).ShouldBe(Bytes("first"));
        await next.WriteAsync(Bytes("second"), second);
        (await former.ReadAsync()).ShouldBe(Bytes("second"));
    }

    private protected static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private protected static async Task<string> WriteAsync(IVersionedObject record, string text, string? expected) =>
        (await record.TryWriteAsync(Bytes(text), expected, default))
            .ShouldNotBeNull($"'{record.Name}' refused '{text}' for the version {expected ?? "null"}");

    private protected static async Task ShouldHaveAsync(IVersionedObject record, string text, string version)
    {
        VersionedContent found = (await record.ReadAsync(default)).ShouldNotBeNull(record.Name);
        (Encoding.UTF8.GetString(found.Content.Span), found.Version).ShouldBe((text, version));
    }

    /// <summary>A wait is only a hint, so it may end without a change.</summary>
    private static async Task WaitForOtherVersionAsync(
        IVersionedObject record, string? version, CancellationToken cancellationToken)
    {
        do
        {
            await Task.Run(() => record.WaitForChangeAsync(version, cancellationToken), cancellationToken);
        }
        while ((await record.ReadAsync(CancellationToken.None))?.Version == version);
    }
}
