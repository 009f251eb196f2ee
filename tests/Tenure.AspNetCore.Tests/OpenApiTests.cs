using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.AspNetCore.Tests;

public sealed class OpenApiTests
{
    [Theory]
    [InlineData("/plain", "put", true, "200,400,412,428")]
    [InlineData("/taken", "put", true, "200,400,412,428")]
    [InlineData("/plain", "get", false, "200,400,412")]
    [InlineData("/controlled", "put", true, "200,400,412,428")]
    public async Task A_fenced_endpoint_shows_its_header_and_responses(string path, string method, bool isRequired, string answers)
    {
        await using WebApplication server = await WebHost.StartAsync(
            services => services.AddOpenApi().AddControllers().AddApplicationPart(typeof(ReportController).Assembly),
            application =>
            {
                application.MapPut("/plain", () => "done").RequireFencingToken();
                application.MapGet("/plain", () => "today's").RequireFencingToken();
                application.MapPut("/taken", ([FromHeader(Name = "Fencing-Token")] FencingToken token) => $"{token}").RequireFencingToken();
                application.MapControllers().RequireFencingToken();
                application.MapOpenApi();
            });

        JsonElement operation = JsonDocument.Parse(await server.Client().GetStringAsync("openapi/v1.json"))
            .RootElement.GetProperty("paths").GetProperty(path).GetProperty(method);

        JsonElement header = operation.GetProperty("parameters").EnumerateArray().ShouldHaveSingleItem();
        header.GetProperty("name").GetString().ShouldBe("Fencing-Token");
        header.GetProperty("in").GetString().ShouldBe("header");
        (header.TryGetProperty("required", out JsonElement required) && required.GetBoolean()).ShouldBe(isRequired);
        string.Join(',', operation.GetProperty("responses").EnumerateObject().Select(answer => answer.Name)).ShouldBe(answers);
    }
}
