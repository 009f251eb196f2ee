using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>Reads a host's registrations by the rules of Microsoft.Extensions.DependencyInjection. It creates no service.</summary>
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = AsTheContainer)]
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = AsTheContainer)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = AsTheContainer)]
internal sealed class ServiceGraph(IEnumerable<ServiceDescriptor> descriptors, IServiceProviderIsKeyedService? container)
{
    public const string AsTheContainer = "The container needs the same types and constructors.";

    /// <summary>A closed generic type is listed with its definition, because a list has both in the order of registration.</summary>
    private readonly ILookup<(Type, object?), ServiceDescriptor> _descriptors =
        descriptors.ToLookup(descriptor => (Definition(descriptor.ServiceType), descriptor.ServiceKey));

    private readonly ServiceDescriptor[] _keyed =
        [.. descriptors.Where(descriptor => descriptor.IsKeyedService && descriptor.ServiceKey != KeyedService.AnyKey)];

    private readonly ConcurrentDictionary<(Type Type, object? Key), ServiceNode> _nodes = [];

    /// <summary>Returns the services of all keys. Autofac does not know <see cref="KeyedService.AnyKey"/>, and lists none.</summary>
    public static T[] GetAllKeyed<T>(IServiceProvider host)
        where T : notnull
    {
        T[] all = [.. host.GetKeyedServices<T>(KeyedService.AnyKey)];
        if (all is not [] || host.GetService<ServiceGraph>() is not { } graph) return all;
        IEnumerable<object?> keys = graph._keyed.Where(each => each.ServiceType == typeof(T)).Select(each => each.ServiceKey).Distinct();
        return [.. keys.SelectMany(host.GetKeyedServices<T>)];
    }

    public ServiceNode Find(Type type, object? key) =>
        _nodes.GetOrAdd((type, key), static (service, graph) => graph.Create(service.Type, service.Key), this);

    /// <summary>Returns the service that a parameter requests, whether or not it is registered.</summary>
    public ServiceNode Find(ParameterInfo parameter, object? ownerKey)
    {
        FromKeyedServicesAttribute? keyed = parameter.GetCustomAttribute<FromKeyedServicesAttribute>();
        return Find(parameter.ParameterType, keyed?.LookupMode == ServiceKeyLookupMode.InheritKey ? ownerKey : keyed?.Key);
    }

    /// <summary>Returns the singletons for which the container has given this object to a work.</summary>
    public IEnumerable<ServiceNode> FindSingletons(object instance) => _nodes.Values.Where(node => node.Instance == instance);

    private static Type Definition(Type type) => type.IsConstructedGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>Returns null for a factory or an instance, and if the type breaks a constraint of an open generic class.</summary>
    private static Type? ImplementationOf(ServiceDescriptor descriptor, Type type)
    {
        Type? implementation = descriptor.IsKeyedService ? descriptor.KeyedImplementationType : descriptor.ImplementationType;
        try
        {
            return descriptor.ServiceType == type ? implementation : implementation?.MakeGenericType(type.GenericTypeArguments);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private ServiceNode Create(Type type, object? key)
    {
        ServiceNode unknown = new(type, key);
        bool isList = type.IsConstructedGenericType && Definition(type) == typeof(IEnumerable<>);
        if (unknown.IsProvider) return unknown;
        if (key == KeyedService.AnyKey) return isList ? CreateListOfAllKeys(type) : unknown;
        if ((FindLast(type, key) ?? FindLast(Definition(type), key)) is { } descriptor) return Create(descriptor, type, key, hidden: null);
        if (!isList) return unknown;

        Type item = type.GenericTypeArguments[0];
        ServiceNode visible = Find(item, key);
        ServiceDescriptor[] all = [.. _descriptors[(Definition(item), key)].Where(each =>
            each.ServiceType == item || (each.ServiceType.IsGenericTypeDefinition && ImplementationOf(each, item) is not null))];
        int visibleIndex = Array.LastIndexOf(all, visible.Descriptor);
        return new ServiceNode(type, key)
        {
            Items = [.. all.Select((each, index) => index == visibleIndex ? visible : Create(each, item, key, (type, index)))],
        };
    }

    /// <summary>This list has the same objects as the list of each key, in the order of registration, but no open generic class.</summary>
    private ServiceNode CreateListOfAllKeys(Type type) => new(type, KeyedService.AnyKey)
    {
        Items = [.. _keyed.Where(each => each.ServiceType == type.GenericTypeArguments[0])
            .SelectMany(each => Find(type, each.ServiceKey).Items?.Where(item => item.Descriptor == each) ?? []).Distinct()],
    };

    private ServiceNode Create(ServiceDescriptor descriptor, Type type, object? key, (Type, int)? hidden) => new(type, key, Plan)
    {
        Descriptor = descriptor,
        Hidden = hidden,
        Implementation = ImplementationOf(descriptor, type),
        Factory = descriptor is { IsKeyedService: true, KeyedImplementationFactory: { } keyed }
            ? services => keyed(services, key)
            : descriptor.ImplementationFactory,
    };

    private ServiceDescriptor? FindLast(Type type, object? key)
    {
        return WithKey(key) ?? (key is null ? null : WithKey(KeyedService.AnyKey));

        ServiceDescriptor? WithKey(object? registered) =>
            _descriptors[(Definition(type), registered)].LastOrDefault(descriptor => descriptor.ServiceType == type);
    }

    /// <summary>Chooses the longest constructor whose parameters all have a value.</summary>
    private ServiceConstruction? Plan(ServiceNode node) => node.Implementation?.GetConstructors()
        .Select(constructor => new ServiceConstruction(constructor, [.. constructor.GetParameters().Select(each => ValueOf(each, node))]))
        .Where(construction => !construction.Arguments.Contains(null))
        .MaxBy(construction => construction.Arguments.Length);

    private object? ValueOf(ParameterInfo parameter, ServiceNode owner)
    {
        if (owner.Key is not null && parameter.IsDefined(typeof(ServiceKeyAttribute))) return owner.Key;
        ServiceNode service = Find(parameter, owner.Key);
        if (service.Descriptor is not null || IsKnownToContainer(service)) return service;
        return parameter.HasDefaultValue ? Type.Missing : null;
    }

    private bool IsKnownToContainer(ServiceNode service) =>
        container is null
        || (service.Key is null ? container.IsService(service.Type) : container.IsKeyedService(service.Type, service.Key));
}
