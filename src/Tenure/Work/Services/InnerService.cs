using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>A hosted service to which another one refers, with the declared type of that reference.</summary>
internal sealed record InnerService(IHostedService Service, Type HeldAs)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Whether the reference serves only to start and stop the service.</summary>
    public bool IsWrapped => HeldAs == typeof(IHostedService) || HeldAs == typeof(IHostedLifecycleService);

    /// <summary>Follows fields, lists and delegates through any number of wrappers. It runs none of the application's code.</summary>
    public static List<InnerService> FindIn(IHostedService outer)
    {
        List<InnerService> found = [];
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance) { outer };
        Stack<object> holders = new([outer]);
        while (holders.TryPop(out object? holder))
        {
            foreach ((object? value, Type heldAs) in ReferencesOf(holder))
            {
                if (value is IHostedService service) found.Add(new(service, heldAs));
                if (value is not null && MayHoldService(value) && seen.Add(value)) holders.Push(value);
            }
        }

        return found;
    }

    /// <summary>Returns all instance fields, also the private ones of base classes.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A field without metadata only escapes a diagnosis.")]
    public static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    private static bool MayHoldService(object value) =>
        value is IHostedService or Delegate or IEnumerable<IHostedService> or Lazy<IHostedService>
        || value.GetType().IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);

    private static IEnumerable<(object? Value, Type HeldAs)> ReferencesOf(object holder) => holder switch
    {
        Delegate { Target: IHostedService, Method.Name: nameof(IHostedService.StartAsync) } start =>
            [(start.Target, typeof(IHostedService))],
        Delegate other => [(other.Target, typeof(object))],
        object?[] items => items.Select(item => (item, holder.GetType().GetElementType()!)),
        _ => FieldsOf(holder.GetType()).Select(field => (field.GetValue(holder), field.FieldType)),
    };
}
