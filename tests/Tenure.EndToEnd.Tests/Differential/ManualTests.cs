using Google.Protobuf;
using Google.Protobuf.Reflection;
using Tenure.Wire.Etcd;
using Tenure.Wire.Protos.Reflection;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>docs/server/etcd-differences.md says of every service which of its methods are served.</summary>
[Trait("Category", "All")]
public sealed class ManualTests
{
    [Fact]
    public async Task The_manual_lists_the_methods_that_the_server_has()
    {
        string[][] rows = [.. File.ReadLines(Path.Combine(SourceTree.Root, "docs/server/etcd-differences.md"))
            .SkipWhile(line => line != "## Methods").Skip(1).TakeWhile(line => !line.StartsWith("## "))
            .Select(line => line.Split('|')).Where(cells => cells.Length == 5)];
        await using TenureCluster cluster = await TenureCluster.StartAsync();
        using GrpcDuplexCall call = cluster.Members[0].Grpc.Open(EtcdMethods.Reflection);

        ServerReflectionResponse list = await AskAsync(call, new() { ListServices = "" });
        foreach (string service in list.ListServicesResponse.Service.Select(each => each.Name))
        {
            ServerReflectionResponse answer = await AskAsync(call, new() { FileContainingSymbol = service });
            var file = FileDescriptorProto.Parser.ParseFrom(answer.FileDescriptorResponse.FileDescriptorProto[0]);
            string name = service.Split('.')[^1];
            string[] row = rows.FirstOrDefault(cells => cells[1].Contains(name)).ShouldNotBeNull($"there is no row for {service}");
            foreach (MethodDescriptorProto method in file.Service.Single(each => each.Name == name).Method)
            {
                Words(row[2]).ShouldContain(method.Name);
                Words(row[3]).ShouldNotContain(method.Name);
            }
        }
    }

    private static string[] Words(string cell) => cell.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);

    private static async Task<ServerReflectionResponse> AskAsync(GrpcDuplexCall call, ServerReflectionRequest request)
    {
        call.Send(request.ToByteArray());
        return ServerReflectionResponse.Parser.ParseFrom((await call.ReceiveAsync()).ShouldNotBeNull());
    }
}
