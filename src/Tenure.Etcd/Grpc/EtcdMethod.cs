using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Tenure.Wire.Etcd;

namespace Tenure.Etcd.Grpc;

/// <summary>Describes the methods of etcd's API to the gRPC library.</summary>
internal static class EtcdMethod
{
    private static readonly Marshaller<IMessage> Requests =
        new(Write, _ => throw new NotSupportedException("a client does not read requests"));

    /// <summary>
    /// One description for each method. The library caches information about a description as long as a channel lives.
    /// </summary>
    private static readonly ConcurrentDictionary<string, Method<IMessage, IMessage>> Known = [];

    /// <param name="path">One of <see cref="EtcdMethods"/>.</param>
    /// <param name="parser">Reads its responses.</param>
    public static Method<IMessage, IMessage> Of(string path, MessageParser parser) =>
        Known.TryGetValue(path, out Method<IMessage, IMessage>? method) ? method : Known.GetOrAdd(path, Describe(path, parser));

    private static Method<IMessage, IMessage> Describe(string path, MessageParser parser)
    {
        string[] names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        MethodType type = path switch
        {
            EtcdMethods.LeaseKeepAlive or EtcdMethods.Watch => MethodType.DuplexStreaming,
            EtcdMethods.Snapshot => MethodType.ServerStreaming,
            _ => MethodType.Unary,
        };
        return new(
            type,
            names[0],
            names[1],
            Requests,
            new Marshaller<IMessage>(Write, context => parser.ParseFrom(context.PayloadAsReadOnlySequence())));
    }

    private static void Write(IMessage message, SerializationContext context)
    {
        context.SetPayloadLength(message.CalculateSize());
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }
}
