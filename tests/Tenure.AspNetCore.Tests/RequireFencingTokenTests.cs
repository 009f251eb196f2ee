using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure.AspNetCore.Tests;

public sealed class RequireFencingTokenTests : IDisposable
{
    private static readonly FencingToken Older = FencingToken.Create("report", 1, "a"), Newer = FencingToken.Create("report", 2, "b");

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_request_that_arrived_before_the_takeover_changes_nothing_after_it()
    {
        FencedDirectory reports = await FencedDirectory.ProvisionAsync(_folder.FullName, "report");
        TaskCompletionSource arrived = new(), takenOver = new();
        await using WebApplication server = await ServeAsync(async (token, directory) =>
        {
            arrived.SetResult();
            await takenOver.Task;
            await directory.WriteAsync("today", "late"u8.ToArray(), token);
        });

        Task late = server.Client(Older).PutAsync("report", null);
        await arrived.Task;
        await reports.RaiseAsync(Newer);
        takenOver.SetResult();

        (await Should.ThrowAsync<FenceRefusedException>(late)).Highest.ShouldBe(Newer);
        await Should.ThrowAsync<FileNotFoundException>(reports.ReadAsync("today"));
    }

    [Fact]
    public async Task A_server_refuses_a_token_that_is_older_than_one_at_another_server()
    {
        await FencedDirectory.ProvisionAsync(_folder.FullName, "report");
        await using WebApplication one = await ServeAsync(), other = await ServeAsync();
        (await one.Client(Older).PutAsync("report", null)).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await other.Client(Newer).PutAsync("report", null)).StatusCode.ShouldBe(HttpStatusCode.OK);

        await Should.ThrowAsync<FenceRefusedException>(one.Client(Older).PutAsync("report", null));
    }

    /// <summary>Otherwise the cache would answer the next leader, and the fence would not see its token.</summary>
    [Fact]
    public async Task A_cache_asks_again_for_another_token()
    {
        MemoryFence fence = new("report");
        await using WebApplication server = await WebHost.StartAsync(
            services => services.AddSingleton<IFence>(fence).AddResponseCaching(),
            application =>
            {
                application.UseResponseCaching();
                application.MapGet("report", Cacheable).RequireFencingToken();
            });
        await server.Client().GetStringAsync("report");

        await server.Client(Newer).GetStringAsync("report");

        (await fence.GetStatusAsync()).Highest.ShouldBe(Newer);

        static string Cacheable(HttpResponse response)
        {
            response.Headers.CacheControl = "public, max-age=60";
            return "done";
        }
    }

    [Fact]
    public async Task A_refusal_is_a_problem_that_names_the_highest_token()
    {
        await using WebApplication server = await ServeAsync(new MemoryFence("report"));
        await server.Client(Newer).PutAsync("report", null);

        HttpResponseMessage refusal = await PutAsync(server, Older.ToString());

        refusal.StatusCode.ShouldBe(HttpStatusCode.PreconditionFailed);
        refusal.Headers.GetValues("Fence-Problem").ShouldBe(["StaleToken"]);
        refusal.Headers.GetValues("Fence-Status").ShouldBe(["report#2@b"]);
        (await ReadProblemAsync(refusal)).ShouldContain("replaced by the token report#2@b");
    }

    [Theory]
    [InlineData("")]
    [InlineData("42")]
    [InlineData("report#42")]
    [InlineData("report#-42@a")]
    [InlineData("report#0@a")]
    [InlineData("report#99999999999999999999@a")]
    [InlineData("report#1@a,report#2@b")]
    [InlineData("report#1@a", "report#2@b")]
    public async Task A_header_that_is_not_one_token_is_refused(params string[] values)
    {
        MemoryFence fence = new("report");
        await using WebApplication server = await ServeAsync(fence);

        HttpResponseMessage answer = await PutAsync(server, values);

        answer.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        (await ReadProblemAsync(answer)).ShouldContain("must be one fencing token");
        (await fence.GetStatusAsync()).Highest.ShouldBeNull();
    }

    [Fact]
    public async Task A_token_with_a_name_that_is_too_long_is_refused()
    {
        await using WebApplication server = await ServeAsync(new MemoryFence("report"));
        (await PutAsync(server, $"report#1@{new string('a', FencingToken.MaxNameLength + 1)}")).StatusCode
            .ShouldBe(HttpStatusCode.BadRequest);
    }

    [Fact]
    public async Task A_token_of_another_election_is_refused()
    {
        await using WebApplication server = await ServeAsync(new MemoryFence("report"));
        FencingToken foreign = FencingToken.Create("other", 9, "a");

        FenceRefusedException refusal = await Should.ThrowAsync<FenceRefusedException>(server.Client(foreign).PutAsync("report", null));

        refusal.Problem.ShouldBe(FenceProblem.WrongScope);
        refusal.Status.ShouldBe(new FenceStatus("report", null));
    }

    [Fact]
    public async Task Without_a_token_everybody_may_read_and_nobody_may_write()
    {
        await using WebApplication server = await ServeAsync(new MemoryFence("report"));

        HttpResponseMessage answer = await server.Client().PutAsync("report", null);

        answer.StatusCode.ShouldBe(HttpStatusCode.PreconditionRequired);
        (await ReadProblemAsync(answer)).ShouldContain("needs the leader's fencing token");
        (await server.Client().GetStringAsync("report")).ShouldBe("today's");
    }

    [Fact]
    public async Task A_new_leader_raises_the_fence_with_its_first_read()
    {
        await using WebApplication server = await ServeAsync(new MemoryFence("report"));
        await server.Client(Newer).GetStringAsync("report");

        await Should.ThrowAsync<FenceRefusedException>(server.Client(Older).PutAsync("report", null));
    }

    [Fact]
    public async Task A_fence_that_cannot_check_lets_nobody_pass_and_reveals_no_path()
    {
        FencedDirectory fence = await FencedDirectory.ProvisionAsync(_folder.FullName, "report");
        await using WebApplication server = await ServeAsync(fence);
        Directory.Delete(_folder[".fence"], recursive: true);

        HttpResponseMessage answer = await PutAsync(server, Older.ToString());

        answer.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await answer.Content.ReadAsStringAsync()).ShouldNotContain(_folder.FullName);
        (await Should.ThrowAsync<FenceException>(server.Client(Older).PutAsync("report", null))).Problem
            .ShouldBe(FenceProblem.NotProvisioned);
    }

    [Fact]
    public async Task An_endpoint_in_a_group_can_have_a_fence_of_its_own()
    {
        await using WebApplication server = await WebHost.StartAsync(
            services =>
                services.AddKeyedSingleton<IFence>("report", new MemoryFence("report")).AddSingleton<IFence>(new MemoryFence("other")),
            application =>
            {
                RouteGroupBuilder group = application.MapGroup("").RequireFencingToken();
                group.MapPut("/report", () => "done").RequireFencingToken("report");
            });

        (await PutAsync(server, Older.ToString())).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Only_a_write_that_succeeded_is_logged_as_accepted()
    {
        using LineLog log = new();
        MemoryFence atCommit = new("report");
        atCommit.Raise(Newer);
        await using WebApplication server = await WebHost.StartAsync(
            services => services.AddSingleton<IFence>(new MemoryFence("report"))
                .AddLogging(logging => logging.AddProvider(log).AddFilter("Tenure", LogLevel.Debug)),
            application =>
            {
                RouteGroupBuilder report = application.MapGroup("/report").RequireFencingToken();
                report.MapGet("", () => "today's");
                report.MapDelete("", () => Results.Conflict());
                report.MapPut("", ([FromHeader(Name = "Fencing-Token")] FencingToken token) => atCommit.Raise(token));
            });
        await server.Client(Older).GetStringAsync("report");
        await server.Client(Older).DeleteAsync("report");
        await Should.ThrowAsync<FenceRefusedException>(server.Client(Older).PutAsync("report", null));

        await server.Client(Newer).PutAsync("report", null);

        (await log.WaitForAsync("WriteAccepted")).ShouldContain("accepted 'b' with token 2");
    }

    private static async Task<HttpResponseMessage> PutAsync(WebApplication server, params string[] tokens)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "report");
        foreach (string token in tokens) request.Headers.TryAddWithoutValidation("Fencing-Token", token);
        return await server.Client().SendAsync(request);
    }

    private static async Task<string> ReadProblemAsync(HttpResponseMessage answer)
    {
        answer.Content.Headers.ContentType!.MediaType.ShouldBe("application/problem+json");
        JsonElement problem = await answer.Content.ReadFromJsonAsync<JsonElement>();
        problem.GetProperty("status").GetInt32().ShouldBe((int)answer.StatusCode);
        return problem.GetProperty("detail").GetString()!;
    }

    /// <summary>A service with its data elsewhere, so that only the check on arrival counts.</summary>
    private static Task<WebApplication> ServeAsync(IFence fence) => WebHost.StartAsync(
        services => services.AddSingleton(fence),
        application =>
        {
            application.MapPut("/report", () => "done").RequireFencingToken();
            application.MapGet("/report", () => "today's").RequireFencingToken();
        });

    /// <summary>A service that writes to the fenced directory.</summary>
    private Task<WebApplication> ServeAsync(Func<FencingToken, FencedDirectory, Task>? write = null) => WebHost.StartAsync(
        services => services.AddFencedDirectory(_folder.FullName),
        application => application
            .MapPut("/report", ([FromHeader(Name = "Fencing-Token")] FencingToken token, FencedDirectory reports) =>
                write?.Invoke(token, reports) ?? reports.WriteAsync("today", "done"u8.ToArray(), token))
            .RequireFencingToken());
}
