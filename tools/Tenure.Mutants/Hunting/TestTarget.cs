using System.Reflection;
using System.Text.Json;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Tenure.Mutants.Hunting;

/// <summary>
/// The process that runs tests of <c>./test all</c> against a mutant, and prints a line for each. It calls xunit itself,
/// because the four processes of <c>dotnet test</c> cost more than most tests. <see cref="TestHunt"/> is the other side.
/// </summary>
internal static class TestTarget
{
    /// <summary>The first argument that starts the tool as such a process.</summary>
    public const string Word = "--tests";

    /// <summary>It is followed by a <see cref="TestOutcome"/> in JSON.</summary>
    public const string OutcomeLine = "test outcome ";

    public const string EndLine = "all tests have ended";

    public static void Run(string[] words)
    {
        if (words is not [_, var project, var stop, .. var nameParts] || !bool.TryParse(stop, out bool stopsAtFailure))
            throw new BadInputException(Arguments.Usage);
        Assembly assembly = Assembly.Load(project);
        using XunitTestFramework xunit = new(new NullMessageSink());
        Listener listener = new(Console.Out, stopsAtFailure);

        xunit.GetDiscoverer(Reflector.Wrap(assembly)).Find(includeSourceInformation: false, listener, new Options());
        ITestCase[] tests = [.. listener.Discovered.Task.Result.Where(test => IsSelected(test, nameParts))];
        xunit.GetExecutor(assembly.GetName()).RunTests(tests, listener, new Options());
        listener.Finished.Task.Wait();
    }

    private static bool IsSelected(ITestCase test, string[] nameParts) =>
        nameParts.Any(part => test.DisplayName.Contains(part, StringComparison.OrdinalIgnoreCase))
        && test.Traits.GetValueOrDefault("Category")?.Contains("Long") != true;

    private sealed class Listener(TextWriter output, bool stopsAtFailure) : Xunit.LongLivedMarshalByRefObject, IMessageSink
    {
        private readonly List<ITestCase> _tests = [];

        public TaskCompletionSource<List<ITestCase>> Discovered { get; } = new();

        public TaskCompletionSource Finished { get; } = new();

        /// <summary>After a result of false, xunit starts no further test, but still disposes of the fixtures.</summary>
        public bool OnMessage(IMessageSinkMessage message)
        {
            switch (message)
            {
                case ITestCaseDiscoveryMessage found: _tests.Add(found.TestCase); break;
                case IDiscoveryCompleteMessage: Discovered.SetResult(_tests); break;
                case ITestPassed passed: Print(new TestOutcome(passed.Test.DisplayName, Failure: null)); break;
                case ITestFailed failed:
                    Print(new TestOutcome(failed.Test.DisplayName, ExceptionUtility.CombineMessages(failed)));
                    return !stopsAtFailure;
                case ITestAssemblyFinished:
                    output.WriteLine($"\n{EndLine}");
                    Finished.SetResult();
                    break;
            }

            return true;
        }

        // A test may have printed half a line.
        private void Print(TestOutcome outcome) => output.WriteLine($"\n{OutcomeLine}{JsonSerializer.Serialize(outcome)}");
    }

    private sealed class Options : ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
    {
        private readonly Dictionary<string, object?> _values = new()
        {
            // Only the selected theories need their rows.
            ["xunit.discovery.PreEnumerateTheories"] = false,
            // Otherwise the next test has begun before the listener learns of a failure.
            ["xunit.execution.SynchronousMessageReporting"] = true,
        };

        public TValue GetValue<TValue>(string name) => _values.GetValueOrDefault(name) is TValue value ? value : default!;

        public void SetValue<TValue>(string name, TValue value) => _values[name] = value;
    }
}
