using Tenure.Lab.Demo.Events;
using Tenure.Lab.Demo.Views;

namespace Tenure.Cli.Tests.Demo;

public sealed class TimelineTextTests
{
    private readonly TimelineText _text = new();

    [Fact]
    public void The_first_record_of_each_leadership_is_reported()
    {
        _text.Describe(Record(1, token: 12))!.ShouldEndWith("w1 writes: record 1 with token 12 is accepted");
        _text.Describe(Record(2, token: 12)).ShouldBeNull();
        _text.Describe(Record(3, token: 17))!.ShouldEndWith("w1 writes: record 3 with token 17 is accepted");
    }

    [Fact]
    public void A_loss_is_reported_in_words() =>
        _text.Describe(new Lost("w1", 12, LossReason.DeadlinePassed))!
            .ShouldEndWith("w1 is notified that it lost token 12: its deadline passed");

    private static Acknowledged Record(long n, long token) => new("w1", n, token, Fenced: true);
}
