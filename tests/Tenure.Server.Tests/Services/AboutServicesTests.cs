using Google.Protobuf.Reflection;
using Tenure.Server.Tests.Client;
using Tenure.Wire.Etcd;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using Tenure.Wire.Protos.Reflection;
using static Tenure.Wire.Protos.HealthCheckResponse.Types;

namespace Tenure.Server.Tests.Services;

/// <summary>What every gRPC server can tell about itself: its health and its methods.</summary>
public sealed class AboutServicesTests : ServiceTest
{
    [Fact]
    public async Task The_server_as_a_whole_is_healthy_and_others_are_unknown()
    {
        HealthCheckResponse answer = await Client.CallAsync(EtcdMethods.HealthCheck, new HealthCheckRequest(), HealthCheckResponse.Parser);

        answer.Status.ShouldBe(ServingStatus.Serving);
        (await StatusOfAsync(EtcdMethods.HealthCheck, new HealthCheckRequest { Service = "etcdserverpb.KV" }))
            .ShouldBe(new GrpcStatus(GrpcStatusCode.NotFound, "unknown service"));
    }

    [Theory]
    [InlineData("", ServingStatus.Serving)]
    [InlineData("nothing", ServingStatus.ServiceUnknown)]
    public async Task A_watch_of_the_health_responds_at_once_and_lasts_until_the_server_stops(string service, object expected)
    {
        using GrpcTestCall call = Client.Open(EtcdMethods.HealthWatch);
        await call.WriteAsync(new HealthCheckRequest { Service = service });
        call.CompleteRequests();

        (await call.ReadAsync(HealthCheckResponse.Parser)).Status.ShouldBe((ServingStatus)expected);
        await Server.StopAsync();
        (await call.StatusAsync()).ShouldBe(EtcdErrors.Stopped);
    }

    [Theory]
    [InlineData(EtcdMethods.Reflection)]
    [InlineData(EtcdMethods.ReflectionAlpha)]
    public async Task Every_service_is_listed_and_can_be_built_from_the_files_that_are_sent(string method)
    {
        using GrpcTestCall call = Client.Open(method);
        ServerReflectionResponse list = await AskAsync(call, new() { Host = "h", ListServices = "*" });

        string[] services = [.. list.ListServicesResponse.Service.Select(service => service.Name)];
        services.ShouldContain("etcdserverpb.Watch");
        services.ShouldContain("grpc.reflection.v1alpha.ServerReflection");
        (list.ValidHost, list.OriginalRequest.ListServices).ShouldBe(("h", "*"));
        foreach (string service in services)
        {
            ServerReflectionResponse answer = await AskAsync(call, new() { FileContainingSymbol = service });
            // The file comes first, but whoever builds it needs its imports before.
            IReadOnlyList<FileDescriptor> files =
                FileDescriptor.BuildFromByteStrings(answer.FileDescriptorResponse.FileDescriptorProto.Reverse());
            files[^1].Services.ShouldContain(declared => declared.FullName == service);
        }
    }

    [Fact]
    public async Task Methods_messages_and_files_are_found_by_their_names_and_what_is_missing_is_not()
    {
        using GrpcTestCall call = Client.Open(EtcdMethods.Reflection);
        foreach (string symbol in new[] { "etcdserverpb.KV.Range", "etcdserverpb.Compare.CompareResult", "mvccpb.KeyValue" })
            (await AskAsync(call, new() { FileContainingSymbol = symbol })).FileDescriptorResponse.ShouldNotBeNull(symbol);
        (await AskAsync(call, new() { FileByFilename = "etcdserverpb/kv.proto" })).FileDescriptorResponse.FileDescriptorProto.Count
            .ShouldBe(3);
        (await AskAsync(call, new() { AllExtensionNumbersOfType = "mvccpb.KeyValue" })).AllExtensionNumbersResponse.ExtensionNumber
            .ShouldBeEmpty();

        foreach (ServerReflectionRequest missing in new ServerReflectionRequest[]
        {
            new() { FileContainingSymbol = "no.Thing" }, new() { FileByFilename = "no.proto" },
            new() { AllExtensionNumbersOfType = "no.Thing" },
            new() { FileContainingExtension = new() { ContainingType = "mvccpb.KeyValue" } },
        }) (await AskAsync(call, missing)).ErrorResponse.ErrorCode.ShouldBe((int)GrpcStatusCode.NotFound);

        await call.WriteAsync(new ServerReflectionRequest());
        (await call.StatusAsync()).Code.ShouldBe(GrpcStatusCode.InvalidArgument);
    }

    private static async Task<ServerReflectionResponse> AskAsync(GrpcTestCall call, ServerReflectionRequest request)
    {
        await call.WriteAsync(request);
        return await call.ReadAsync(ServerReflectionResponse.Parser);
    }
}
