using System.Net;
using System.Text.Json;

namespace Tenure.EndToEnd.Tests.Packages;

/// <summary>Tenure's libraries in the SDK's templates, beside packages that many services have.</summary>
[Trait("Category", "All")]
public sealed class SdkTemplateTests(SdkServices services) : IClassFixture<SdkServices>
{
    private const string OpenApi = "openapi/v1.json";
    private const string Swashbuckle = "swagger/v1/swagger.json";

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_worker_elects()
    {
        await using SdkReplica worker = await services.StartAsync("worker");

        await ShouldElectAsync(worker, "myworker");
    }

    [SkippableFact]
    public async Task A_service_for_native_code_elects_and_describes_its_fence()
    {
        await using SdkReplica service = await services.StartAsync("webapiaot");

        await ShouldElectAsync(service, "mywebapiaot");
        await ShouldFenceAsync(service, OpenApi);
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task A_gRPC_service_elects_and_refuses_a_former_leader()
    {
        await using SdkReplica service = await services.StartAsync("grpc");
        await ShouldElectAsync(service, "mygrpc");
        await service.ListensAsync();

        (await GreetAsync(service, "report#2@b")).ShouldBe("0");
        (await GreetAsync(service, "report#1@a")).ShouldBe("9");
    }

    /// <summary>The project of <c>mvc</c> names the lowest version of each dependency, and that of <c>webapi</c> the newest.</summary>
    [SkippableTheory]
    [InlineData("mvc", Swashbuckle)]
    [InlineData("webapi", Swashbuckle, OpenApi)]
    public async Task Two_replicas_work_with_the_lowest_and_with_the_newest_dependencies(string template, params string[] documents)
    {
        await using SdkReplica leader = await services.StartAsync(template);

        (await leader.PrintsAsync("Missing in")).ShouldMatch(@"^Missing in \d\d assemblies: \[\]$");
        await ShouldElectAsync(leader, $"my{template}");
        await leader.PrintsAsync("Wrote 1 report");
        await ShouldFenceAsync(leader, documents);

        (await leader.Client.GetStringAsync("leader")).ShouldBe($"{leader.Process.Id}");
        await using SdkReplica standby = await services.StartAsync(template);
        await standby.ListensAsync();
        (await standby.Client.GetStringAsync("leader")).ShouldBe($"{leader.Process.Id}");
    }

    private static async Task ShouldElectAsync(SdkReplica replica, string project)
    {
        foreach (string backend in "etcd postgres redis embedded".Split(' '))
            await replica.PrintsAsync($"Serilog: Leads {project}-{backend}#");
        await replica.PrintsAsync($"Metric Name: {TenureDiagnostics.Leaderships}");
    }

    private static async Task ShouldFenceAsync(SdkReplica replica, params string[] documents)
    {
        await replica.ListensAsync();
        using HttpResponseMessage withoutToken = await replica.Client.PutAsync("report", null);
        withoutToken.StatusCode.ShouldBe(HttpStatusCode.PreconditionRequired);

        foreach (string document in documents)
        {
            JsonElement operation = JsonElement.Parse(await replica.Client.GetStringAsync(document))
                .GetProperty("paths").GetProperty("/report").GetProperty("put");
            JsonElement header = operation.GetProperty("parameters").EnumerateArray().ShouldHaveSingleItem();
            $"{header.GetProperty("in")} {header.GetProperty("name")}".ShouldBe("header Fencing-Token");
            header.GetProperty("required").GetBoolean().ShouldBeTrue();
            operation.GetProperty("responses").EnumerateObject().Select(response => response.Name)
                .ShouldBe(["200", "400", "412", "428"], ignoreOrder: true);
        }
    }

    /// <summary>Calls the template's method with an empty message, and returns gRPC's status.</summary>
    private static async Task<string> GreetAsync(SdkReplica replica, string token)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "greet.Greeter/SayHello")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { FencingToken.HeaderName, token } },
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
        };
        using HttpResponseMessage response = await replica.Client.SendAsync(request);
        return response.Headers.Concat(response.TrailingHeaders).Single(header => header.Key == "grpc-status").Value.Single();
    }
}
