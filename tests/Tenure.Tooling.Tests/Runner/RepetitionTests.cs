using Tenure.TestRunner;

namespace Tenure.Tooling.Tests.Runner;

public sealed class RepetitionTests
{
    private const string Timeout = "System.TimeoutException : The operation has timed out.";

    private int _repetitions;

    [Theory]
    [InlineData(Timeout, true)]
    [InlineData("StackExchange.Redis.RedisTimeoutException : Timeout awaiting response", true)]
    [InlineData("Grpc.Core.RpcException : Status(StatusCode=\"DeadlineExceeded\", Detail=\"\")", true)]
    [InlineData($"System.Threading.Tasks.TaskCanceledException : HttpClient.Timeout\n---- {Timeout}", true)]
    [InlineData("System.Threading.Tasks.TaskCanceledException : A task was canceled.", false)]
    [InlineData($"Shouldly.ShouldAssertException : should throw, but threw\n---- {Timeout}", false)]
    [InlineData($"Assert.Equal() Failure\n{Timeout}", false)]
    [InlineData($"System.AggregateException : Two errors\n---- {Timeout}\n---- Assert.Equal() Failure", false)]
    public async Task A_missed_deadline_is_repeated_and_a_wrong_result_is_not(string message, bool isRepeated)
    {
        TestResult failure = Failure("Put", message);

        (await RepeatAsync(Outcome.Passed, failure)).ShouldBe([isRepeated ? failure with { Outcome = Outcome.Flaky } : failure]);
        _repetitions.ShouldBe(isRepeated ? 1 : 0);
    }

    [Theory]
    [InlineData("A_disk_that_hangs_is_noticed", 0)]
    [InlineData("ConnectionLivenessTests", 0)]
    [InlineData("A_leader_steps_down_in_time", 0)]
    [InlineData("A_change_is_installed", 1)]
    public async Task The_name_can_forbid_a_repetition(string name, int repetitions)
    {
        await RepeatAsync(Outcome.Passed, Failure(name, Timeout));

        _repetitions.ShouldBe(repetitions);
    }

    [Fact]
    public async Task A_theory_with_a_wrong_result_in_another_row_is_not_repeated()
    {
        await RepeatAsync(Outcome.Passed, Failure("Put", Timeout), Failure("Put", "Two leaders."));

        _repetitions.ShouldBe(0);
    }

    [Fact]
    public async Task A_test_that_fails_or_is_skipped_the_second_time_has_failed()
    {
        (await RepeatAsync(Outcome.Failed, Failure("Put", Timeout))).Single().Outcome.ShouldBe(Outcome.Failed);
        (await RepeatAsync(Outcome.Skipped, Failure("Put", Timeout))).Single().Outcome.ShouldBe(Outcome.Failed);
        _repetitions.ShouldBe(2);
    }

    [Theory]
    [InlineData(3, "3 passed, 0 failed, 0 skipped")]
    [InlineData(4, "0 passed, 4 failed, 0 skipped")]
    [InlineData(100, "0 passed, 100 failed, 0 skipped")]
    public async Task More_than_three_flaky_tests_fail_the_run(int count, string counts)
    {
        TestResult[] failures = [.. Enumerable.Range(0, count).Select(number => Failure($"Put{number}", Timeout))];

        new Summary(await RepeatAsync(Outcome.Passed, failures)).Counts.ShouldBe(counts);
        _repetitions.ShouldBe(Math.Min(count, Repetition.MaxMethods));
    }

    private static TestResult Failure(string method, string message) =>
        new("Store.Tests", "Keys", method, $"Keys.{method}", Outcome.Failed) { Message = message };

    private Task<IReadOnlyList<TestResult>> RepeatAsync(Outcome second, params TestResult[] results)
    {
        return new Repetition(StandIn, TextWriter.Null).RunAsync(results);

        Task<IReadOnlyList<TestResult>> StandIn(TestResult test)
        {
            _repetitions++;
            return Task.FromResult<IReadOnlyList<TestResult>>([test with { Outcome = second }]);
        }
    }
}
