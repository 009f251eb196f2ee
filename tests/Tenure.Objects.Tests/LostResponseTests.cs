using System.Text;

namespace Tenure.Objects.Tests;

/// <summary>A write lands, its response is lost, and others write before the writer finds out. The store is a stand-in.</summary>
public sealed class LostResponseTests
{
    private readonly StandInObject _stored = new();

    [Fact]
    public async Task A_landed_write_returns_however_often_later_leaders_have_written()
    {
        FencedObject former = await FencedObject.ProvisionAsync(_stored, "work");
        _stored.WhileResponseIsLost = async () =>
        {
            for (int leader = 2; leader <= 4; leader++) await WriteOftenAsync(new FencedObject(_stored), Token(leader));
        };

        await former.WriteAsync("former"u8.ToArray(), Token(1));

        (await ContentAsync()).ShouldBe("often");
    }

    [Fact]
    public async Task A_write_is_applied_once_although_the_same_leader_writes_concurrently()
    {
        FencedObject leader = await FencedObject.ProvisionAsync(_stored, "work");
        _stored.WhileResponseIsLost = () => WriteOftenAsync(leader, Token(1));

        await leader.WriteAsync("first"u8.ToArray(), Token(1));

        (await ContentAsync()).ShouldBe("often");
    }

    [Fact]
    public async Task A_write_that_did_not_land_is_retried_or_refused_however_often_others_have_written()
    {
        FencedObject former = await FencedObject.ProvisionAsync(_stored, "work");
        await WriteOftenAsync(new FencedObject(_stored), Token(1));
        await former.WriteAsync("retried"u8.ToArray(), Token(1));
        (await ContentAsync()).ShouldBe("retried");

        await WriteOftenAsync(new FencedObject(_stored), Token(2));

        await Should.ThrowAsync<FenceRefusedException>(former.WriteAsync("late"u8.ToArray(), Token(1)));
    }

    [Fact]
    public async Task After_too_many_other_writers_the_outcome_is_unknown_and_the_first_line_stays_short()
    {
        FencedObject leader = await FencedObject.ProvisionAsync(_stored, "work");
        _stored.WhileResponseIsLost = async () =>
        {
            for (int writer = 0; writer < 100; writer++) await new FencedObject(_stored).WriteAsync("other"u8.ToArray(), Token(1));
        };

        await ShouldBeUnknownAsync(leader.WriteAsync("first"u8.ToArray(), Token(1)));

        (await ContentAsync()).ShouldBe("other");
        _stored.Text!.Length.ShouldBeLessThan(1500);
    }

    private static async Task ShouldBeUnknownAsync(Task write)
    {
        IOException unknown = await Should.ThrowAsync<IOException>(write);
        unknown.ShouldNotBeAssignableTo<FenceException>();
        unknown.Message.ShouldContain("may or may not have landed");
    }

    private static async Task WriteOftenAsync(FencedObject fenced, FencingToken token)
    {
        for (int write = 0; write < 100; write++) await fenced.WriteAsync("often"u8.ToArray(), token);
    }

    private static FencingToken Token(long number) => FencingToken.Create("work", number, "worker");

    private async Task<string> ContentAsync() => Encoding.UTF8.GetString((await new FencedObject(_stored).ReadAsync())!);
}
