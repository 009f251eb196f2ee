using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.Filters;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore.Tests;

public sealed class OpenApiTests
{
    [Theory]
    [InlineData("/plain", "put", true, "200,400,412,428")]
    [InlineData("/taken", "put", true, "200,400,412,428")]
    [InlineData("/plain", "get", false, "200,400,412")]
    [InlineData("/result", "post", true, "200,400,412,428")]
    [InlineData("/group/twice", "put", true, "201,400,412,428")]
    [InlineData("/controlled", "put", true, "200,400,412,428")]
    [InlineData("/described", "get", false, "200,400,412")]
    [InlineData("/described", "post", true, "200,400,412,428")]
    [InlineData("/described", "delete", true, "204,400,412,428")]
    [InlineData("/described", "put", true, "204,400,404,412,428,default")]
    public async Task A_fenced_endpoint_shows_its_header_and_responses(string path, string method, bool isRequired, string answers)
    {
        await using WebApplication server = await StartAsync(isFenced: true);

        JsonElement operation = await OperationAsync(server, path, method);

        JsonElement header = operation.GetProperty("parameters").EnumerateArray().ShouldHaveSingleItem();
        header.GetProperty("name").GetString().ShouldBe("Fencing-Token");
        header.GetProperty("in").GetString().ShouldBe("header");
        (header.TryGetProperty("required", out JsonElement required) && required.GetBoolean()).ShouldBe(isRequired);
        string.Join(',', operation.GetProperty("responses").EnumerateObject().Select(answer => answer.Name).Order()).ShouldBe(answers);
        operation.GetProperty("responses").GetProperty("412").GetProperty("description").GetString()!.ShouldContain("Fence-Problem");
    }

    [Theory]
    [InlineData("/plain", "put")]
    [InlineData("/result", "post")]
    [InlineData("/controlled", "put")]
    [InlineData("/described", "get")]
    [InlineData("/described", "post")]
    public async Task A_fence_does_not_change_the_description_of_a_success(string path, string method)
    {
        await using WebApplication fenced = await StartAsync(isFenced: true);
        await using WebApplication open = await StartAsync(isFenced: false);

        (await SuccessAsync(fenced)).ShouldBe(await SuccessAsync(open));

        async Task<string> SuccessAsync(WebApplication server) =>
            (await OperationAsync(server, path, method)).GetProperty("responses").GetProperty("200").GetRawText();
    }

    [Fact]
    public async Task An_action_that_does_not_take_the_token_runs_with_and_without_it()
    {
        await using WebApplication server = await StartAsync(isFenced: true);
        using HttpClient client = server.Client();

        (await client.GetStringAsync("described")).ShouldBe("[1,2]");
        client.DefaultRequestHeaders.Add("Fencing-Token", "report#1@a");
        using HttpResponseMessage response = await client.PostAsync("described", new StringContent("7", null, "application/json"));

        (await response.Content.ReadAsStringAsync()).ShouldBe("[7]");
    }

    [Theory]
    [InlineData("filtered/read")]
    [InlineData("filtered/required")]
    public async Task A_filter_finds_an_argument_for_each_parameter_of_a_described_action(string path)
    {
        await using WebApplication server = await StartAsync(isFenced: true);
        using HttpClient client = server.Client();
        client.DefaultRequestHeaders.Add("Fencing-Token", "report#1@a");
        (await OperationAsync(server, $"/{path}", "put")).GetProperty("parameters").GetRawText().ShouldContain("Fencing-Token");

        using HttpResponseMessage response = await client.PutAsync(path, new StringContent("7", null, "application/json"));

        (await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync()).ShouldBe("7");
    }

    /// <summary>A build generates its document in this way.</summary>
    [Fact]
    public async Task An_action_is_described_before_the_first_request()
    {
        await using WebApplication server = await StartAsync(isFenced: true);

        server.Services.GetRequiredService<IApiDescriptionGroupCollectionProvider>().ApiDescriptionGroups.Items
            .SelectMany(group => group.Items).Single(action => action is { RelativePath: "described", HttpMethod: "DELETE" })
            .ParameterDescriptions.ShouldHaveSingleItem().Name.ShouldBe("Fencing-Token");
    }

    [Fact]
    public async Task An_action_runs_although_the_explorer_cannot_be_created()
    {
        await using WebApplication server = await StartAsync(
            isFenced: true, services => services.AddTransient<IApiDescriptionProvider>(_ => throw new InvalidOperationException()));

        (await server.Client().GetStringAsync("described")).ShouldBe("[1,2]");
    }

    private static async Task<JsonElement> OperationAsync(WebApplication server, string path, string method) =>
        JsonElement.Parse(await server.Client().GetStringAsync("openapi/v1.json"))
            .GetProperty("paths").GetProperty(path).GetProperty(method);

    private static Task<WebApplication> StartAsync(bool isFenced, Action<IServiceCollection>? register = null) => WebHost.StartAsync(
        services =>
        {
            services.AddSingleton<IFence>(new MemoryFence("report"))
                .AddOpenApi().AddControllers().AddApplicationPart(typeof(ReportController).Assembly);
            register?.Invoke(services);
        },
        application =>
        {
            RouteGroupBuilder group = application.MapGroup("/group");
            IEndpointConventionBuilder[] endpoints =
            [
                application.MapPut("/plain", () => "done"),
                application.MapGet("/plain", () => "today's"),
                application.MapPut("/taken", ([FromHeader(Name = "Fencing-Token")] FencingToken token) => $"{token}"),
                application.MapPost("/result", () => Results.Ok()),
                group,
                group.MapPut("/twice", () => TypedResults.Created()),
                application.MapControllers(),
            ];
            if (isFenced) Array.ForEach(endpoints, endpoint => endpoint.RequireFencingToken());
            application.MapOpenApi();
        });
}

[ApiController]
[Route("described")]
public sealed class DescribedController : ControllerBase
{
    [HttpGet]
    public ActionResult<int[]> Get() => Ok(Enumerable.Range(1, 2));

    [HttpPost]
    public ActionResult<int[]> Post([FromBody] int number) => Ok(new[] { number });

    [HttpPut]
    [ApiConventionMethod(typeof(DefaultApiConventions), nameof(DefaultApiConventions.Put))]
    public IActionResult Put() => NoContent();

    [HttpDelete]
    [ProducesResponseType(StatusCodes.Status204NoContent)]
    public IActionResult Delete() => NoContent();
}

[ApiController]
[Route("filtered")]
public sealed class FilteredController : ControllerBase
{
    [HttpPut("read")]
    [ReadsArguments]
    public IActionResult Read([FromBody] int number) => Ok(number);

    [HttpPut("required")]
    [RequiresArguments]
    public IActionResult Require([FromBody] int number) => Ok(number);

    private sealed class ReadsArgumentsAttribute : ActionFilterAttribute
    {
        public override void OnActionExecuting(ActionExecutingContext context) =>
            _ = context.ActionDescriptor.Parameters.Select(parameter => context.ActionArguments[parameter.Name]).ToList();
    }

    private sealed class RequiresArgumentsAttribute : ActionFilterAttribute
    {
        public override void OnActionExecuting(ActionExecutingContext context)
        {
            if (context.ActionDescriptor.Parameters.Any(parameter => !context.ActionArguments.ContainsKey(parameter.Name)))
                context.Result = new BadRequestResult();
        }
    }
}
