using Google.Protobuf.Reflection;
using Tenure.Server.Grpc;
using Tenure.Wire.Grpc;
using Tenure.Wire.Protos;
using Tenure.Wire.Protos.Reflection;
using Question = Tenure.Wire.Protos.Reflection.ServerReflectionRequest.MessageRequestOneofCase;

namespace Tenure.Server.Services;

/// <summary>
/// Shows clients such as grpcurl which services there are, and sends the definitions of their messages. So they need no
/// files of their own.
/// </summary>
/// <param name="paths">The paths of all methods that the server has.</param>
internal sealed class ReflectionService(IEnumerable<string> paths)
{
    /// <summary>The files that define services. They import all others.</summary>
    private static readonly FileDescriptor[] Files =
    [
        KvReflection.Descriptor, WatchReflection.Descriptor, LeaseReflection.Descriptor, ClusterReflection.Descriptor,
        MaintenanceReflection.Descriptor, AuthReflection.Descriptor, ElectionReflection.Descriptor, LockReflection.Descriptor,
        HealthReflection.Descriptor, ReflectionReflection.Descriptor, Wire.Protos.ReflectionAlpha.ReflectionAlphaReflection.Descriptor,
    ];

    private static readonly Dictionary<string, FileDescriptor> ByName = WithImports(Files).ToDictionary(file => file.Name);

    private static readonly Dictionary<string, FileDescriptor> BySymbol = ByName.Values
        .SelectMany(file => SymbolsOf(file).Select(symbol => (symbol, file)))
        .ToDictionary(pair => pair.symbol, pair => pair.file);

    private readonly string[] _services = [.. paths.Select(path => path.Split('/')[1]).Distinct().Order(StringComparer.Ordinal)];

    public async ValueTask<GrpcStatus> RespondAsync(
        RequestStream<ServerReflectionRequest> requests,
        ResponseStream<ServerReflectionResponse> responses,
        CancellationToken cancellationToken)
    {
        while (true)
        {
            Incoming<ServerReflectionRequest> incoming = await requests.ReadAsync(cancellationToken);
            if (incoming.Message is not { } request) return incoming.Refusal ?? GrpcStatus.Ok;
            if (request.MessageRequestCase == Question.None) return new(GrpcStatusCode.InvalidArgument, "the request asks for nothing");

            ServerReflectionResponse response = CreateResponse(request);
            (response.ValidHost, response.OriginalRequest) = (request.Host, request);
            await responses.WriteAsync(response, cancellationToken);
        }
    }

    private ServerReflectionResponse CreateResponse(ServerReflectionRequest request) => request.MessageRequestCase switch
    {
        Question.ListServices => new()
        {
            ListServicesResponse = new() { Service = { _services.Select(name => new ServiceResponse { Name = name }) } },
        },
        Question.FileByFilename => File(ByName.GetValueOrDefault(request.FileByFilename), "file"),
        Question.FileContainingSymbol => File(BySymbol.GetValueOrDefault(request.FileContainingSymbol), "symbol"),
        // No message here can be extended, and so no extension has a file.
        Question.AllExtensionNumbersOfType when BySymbol.ContainsKey(request.AllExtensionNumbersOfType) =>
            new() { AllExtensionNumbersResponse = new() { BaseTypeName = request.AllExtensionNumbersOfType } },
        Question.AllExtensionNumbersOfType => File(null, "type"),
        _ => File(null, "extension"),
    };

    /// <summary>Responds with a file and its imports, so that the client need not request each of them.</summary>
    private static ServerReflectionResponse File(FileDescriptor? file, string what) => file is null
        ? new()
        {
            ErrorResponse = new() { ErrorCode = (int)GrpcStatusCode.NotFound, ErrorMessage = $"this server does not have the {what}" },
        }
        : new() { FileDescriptorResponse = new() { FileDescriptorProto = { WithImports([file]).Select(each => each.SerializedData) } } };

    private static IEnumerable<FileDescriptor> WithImports(IEnumerable<FileDescriptor> files) =>
        files.SelectMany(file => WithImports(file.Dependencies).Prepend(file)).Distinct();

    private static IEnumerable<string> SymbolsOf(FileDescriptor file) =>
    [
        .. file.Services.Select(service => service.FullName),
        .. file.Services.SelectMany(service => service.Methods).Select(method => method.FullName),
        .. file.EnumTypes.Select(type => type.FullName),
        .. file.MessageTypes.SelectMany(SymbolsOf),
    ];

    private static IEnumerable<string> SymbolsOf(MessageDescriptor message) =>
        [message.FullName, .. message.EnumTypes.Select(type => type.FullName), .. message.NestedTypes.SelectMany(SymbolsOf)];
}
