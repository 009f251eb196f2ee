using Microsoft.Extensions.Time.Testing;
using Tenure.Cli.Run;

namespace Tenure.Cli.Tests.Run;

public sealed class SignalSieveTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly SignalSieve _sieve;

    public SignalSieveTests() => _sieve = new SignalSieve(_time);

    [Fact]
    public void What_a_service_manager_sends_the_command_has_received()
    {
        Delay(SignalSender.Manager).ShouldBeNull();
        Delay(SignalSender.Run).ShouldBeNull("it is the same signal, which came to `tenure run` too");
        Delay(SignalSender.Run).ShouldBe(TimeSpan.Zero, "that is another one");
    }

    [Fact]
    public void A_second_request_counts_however_soon_it_comes()
    {
        Delay(SignalSender.Run).ShouldBe(TimeSpan.Zero);
        Delay(SignalSender.Run).ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void What_comes_much_later_is_another_signal()
    {
        Delay(SignalSender.Manager);
        _time.Advance(TimeSpan.FromMilliseconds(1000));

        Delay(SignalSender.Run).ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void Another_sender_may_have_meant_the_guard_alone()
    {
        Delay(SignalSender.Other).ShouldBe(SignalSieve.Doubt);
        Delay(SignalSender.Run).ShouldBeNull();
    }

    private TimeSpan? Delay(SignalSender sender) => _sieve.DelayOf(Processes.Signal.Terminate, sender);
}
