namespace Tenure.EndToEnd.Tests.Fixtures;

public sealed class CommandOutputTests
{
    [Theory]
    [InlineData("Error: context deadline exceeded")]
    [InlineData("Error: failed to grant lease (context deadline exceeded)")]
    [InlineData("tenure: no member responds: http://127.0.0.1:2379: no response in time")]
    public void A_command_that_gave_up_has_missed_a_deadline(string error) =>
        Assert.Throws<TimeoutException>(() => new CommandOutput(1, [], ["a warning", error]).ShouldSucceed());

    [Theory]
    [InlineData("Error: etcdserver: permission denied")]
    [InlineData("Error: etcdserver: request timed out")]
    public void A_refusal_is_a_wrong_result_also_after_an_attempt_that_timed_out(string error) =>
        Assert.Throws<ShouldAssertException>(
            () => new CommandOutput(1, [], ["context deadline exceeded", error]).ShouldSucceed());
}
