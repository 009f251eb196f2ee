using System.Linq.Expressions;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.Analyzers.Tests;

public sealed class BuilderCallTests
{
    private static readonly Type[] OneOfEachLibrary =
    [
        typeof(LeaderElectionBuilder), typeof(LeaderEndpointsLeaderElectionBuilderExtensions),
        typeof(ConsulOptions), typeof(EtcdOptions), typeof(ZooKeeperOptions),
    ];

    /// <summary>One overload of each method that has one without type arguments.</summary>
    private static readonly MethodInfo[] Methods =
    [
        .. OneOfEachLibrary.SelectMany(type => type.Assembly.GetExportedTypes()).SelectMany(type => type.GetMethods())
            .Where(method => method.ReturnType == typeof(LeaderElectionBuilder) && !method.IsGenericMethod)
            .Where(method => !method.IsStatic || method.GetParameters()[0].ParameterType == typeof(LeaderElectionBuilder))
            .OrderByDescending(method => method.GetParameters().Any(parameter => parameter.ParameterType == typeof(IConfiguration)))
            .DistinctBy(method => method.Name),
    ];

    [Theory]
    [InlineData("AddLeaderElection")]
    [InlineData("AddJobs")]
    public void The_table_has_exactly_the_pairs_of_calls_that_the_real_builder_refuses(string start)
    {
        Methods.Length.ShouldBeGreaterThan(25);
        foreach ((MethodInfo first, MethodInfo second) in Methods.SelectMany(_ => Methods, (first, second) => (first, second)))
        {
            ServiceCollection services = [];
            LeaderElectionBuilder builder = start == "AddJobs" ? services.AddJobs("shop") : services.AddLeaderElection("shop");
            if (Throws(builder, first, "first")) continue;

            bool isReported = (BuilderMethods.Advice(start, second.Name) ?? BuilderMethods.Advice(first.Name, second.Name)) is not null;
            Throws(builder, second, "second").ShouldBe(isReported, $"{first.Name}, then {second.Name}");
        }
    }

    [Fact]
    public Task A_call_that_throws_is_found_in_a_chain_and_through_a_local() => FindsAsync("""
        services.AddJobs("a").UsePostgres().{|TEN0008:RunWhileLeader<Outbox>|}().Add<Invoices>("x", "@daily");
        services.AddLeaderElection("b").UseLocal().{|TEN0008:Add<Invoices>|}("x", "@daily");
        var jobs = services.AddJobs("c").UseLocal();
        var same = jobs.WithStrictFencing();
        if (args is []) same.{|TEN0008:ServeLeaderEndpoints|}();
        var single = services.AddLeaderElection("d");
        single.RunOnSchedule<Invoices>("@daily");
        single.RunWhileLeader<Outbox>().{|TEN0008:RunOnSchedule<Invoices>|}("@daily");
        """);

    [Fact]
    public Task A_call_that_may_succeed_is_not_reported() => FindsAsync("""
        var assigned = services.AddJobs("a");
        assigned = services.AddLeaderElection("b");
        assigned.JoinGroup();
        var deconstructed = services.AddJobs("c");
        (deconstructed, _) = (services.AddLeaderElection("d"), 1);
        deconstructed.JoinGroup();
        var passed = services.AddJobs("e");
        Interlocked.Exchange(ref passed, services.AddLeaderElection("f"));
        passed.JoinGroup();
        var aliased = services.AddJobs("g");
        ref var alias = ref aliased;
        alias = services.AddLeaderElection("h");
        aliased.JoinGroup();
        var either = services.AddLeaderElection("i");
        if (args is []) either.JoinGroup();
        else either.ObserveGroup();
        services.AddJobs("j").Services.AddLeaderElection("k").JoinGroup();
        services.AddLeaderElection("l").Add(1).Add<Invoices>("x", "@daily");

        static class Own
        {
            public static LeaderElectionBuilder Add(this LeaderElectionBuilder builder, int set) => builder.Services.AddJobs($"{set}");
        }
        """);

    [Fact]
    public Task The_examples_of_the_page_get_the_finding_that_their_comment_names() => FindsAsync(
        string.Join('\n', new ManualPage("docs/rules/TEN0008.md").Blocks("csharp"))
            .Replace("RunWhileLeader<Outbox>();   // TEN0008", "{|TEN0008:RunWhileLeader<Outbox>|}();", StringComparison.Ordinal));

    private static Task FindsAsync(string statements) => Analysis.FindsAsync(
        $$"""
        using Microsoft.Extensions.DependencyInjection;

        IServiceCollection services = new ServiceCollection();
        {{statements}}

        class Outbox : ILeaderWork
        {
            public Task RunAsync(Leadership leadership, CancellationToken lost) => Task.CompletedTask;
        }

        class Invoices : IScheduledWork
        {
            public Task RunAsync(Tick tick, Leadership leadership, CancellationToken lost) => Task.CompletedTask;
        }
        """,
        OutputKind.ConsoleApplication);

    private static bool Throws(LeaderElectionBuilder builder, MethodInfo method, string text)
    {
        object?[] arguments = [.. method.GetParameters().Select(each => each.IsOptional ? null : ValueOf(each.ParameterType))];
        Exception? thrown = Record.Exception(() => method.Invoke(builder, arguments));
        thrown?.InnerException.ShouldBeOfType<InvalidOperationException>(method.ToString());
        return thrown is not null;

        object? ValueOf(Type type)
        {
            if (type.GetMethod("Invoke") is not { } invoke)
                return new object[] { builder, text, 1, new ConfigurationBuilder().Build() }.FirstOrDefault(type.IsInstanceOfType);
            var parameters = invoke.GetParameters().Select(parameter => Expression.Parameter(parameter.ParameterType));
            return Expression.Lambda(type, Expression.Default(invoke.ReturnType), parameters).Compile(preferInterpretation: true);
        }
    }
}
