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

    [Fact]
    public void The_table_has_exactly_the_pairs_of_calls_that_the_real_builder_refuses()
    {
        Methods.Length.ShouldBeGreaterThan(15);
        foreach ((MethodInfo first, MethodInfo second) in Methods.SelectMany(_ => Methods, (first, second) => (first, second)))
        {
            LeaderElectionBuilder builder = new ServiceCollection().AddLeaderElection("shop");
            Throws(builder, first, "first").ShouldBeFalse(first.Name);

            Throws(builder, second, "second")
                .ShouldBe(BuilderMethods.Excludes(first.Name, second.Name), $"{first.Name}, then {second.Name}");
        }
    }

    [Fact]
    public Task A_call_that_throws_is_found_in_a_chain_and_through_a_local() => FindsAsync("""
        services.AddLeaderElection("a").JoinGroup().UsePostgres().{|TEN0008:RunWhileLeader<Outbox>|}().ObserveGroup();
        services.AddLeaderElection("b").RunWhileLeader<Outbox>().UseLocal().{|TEN0008:JoinGroup|}();
        var group = services.AddLeaderElection("c").JoinGroup();
        var same = group.UseLocal();
        if (args is []) same.{|TEN0008:ServeLeaderEndpoints|}();
        var single = services.AddLeaderElection("d");
        single.JoinGroup();
        single.UseLocal().{|TEN0008:ObserveGroup|}();
        """);

    [Fact]
    public Task A_call_that_may_succeed_is_not_reported() => FindsAsync("""
        var assigned = services.AddLeaderElection("a").JoinGroup();
        assigned = services.AddLeaderElection("b");
        assigned.JoinGroup();
        var deconstructed = services.AddLeaderElection("c").JoinGroup();
        (deconstructed, _) = (services.AddLeaderElection("d"), 1);
        deconstructed.JoinGroup();
        var passed = services.AddLeaderElection("e").JoinGroup();
        Interlocked.Exchange(ref passed, services.AddLeaderElection("f"));
        passed.JoinGroup();
        var aliased = services.AddLeaderElection("g").JoinGroup();
        ref var alias = ref aliased;
        alias = services.AddLeaderElection("h");
        aliased.JoinGroup();
        var either = services.AddLeaderElection("i");
        if (args is []) either.JoinGroup();
        else either.ObserveGroup();
        services.AddLeaderElection("j").JoinGroup().Services.AddLeaderElection("k").JoinGroup();
        services.AddLeaderElection("l").JoinGroup().RunWhileLeader(1).JoinGroup();
        services.AddLeaderElection("m").RunWhileLeader<Outbox>().ServeLeaderEndpoints();
        services.AddTenure("n").WithoutDatabase(election => election.UseLocal())
            .RunWhileLeader<Outbox>("outbox", (_, _) => Task.CompletedTask)
            .RunForEachTenant<Outbox>("imports", (_, _, _) => Task.CompletedTask);

        static class Own
        {
            public static LeaderElectionBuilder RunWhileLeader(this LeaderElectionBuilder builder, int number) =>
                builder.Services.AddLeaderElection($"{number}");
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

        class Imports : IPartitionWork
        {
            public Task RunAsync(Partition partition, Leadership leadership, CancellationToken lost) => Task.CompletedTask;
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
