using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.EntityFrameworkCore;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// The content of some objects at one moment, with all that their fields and collections lead to, mapped or not. Two of
/// these show whether anything has changed in between, without knowledge of a model.
/// </summary>
internal sealed class ObjectGraph
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, (FieldInfo[] Fields, bool IsCollection)> Layouts = [];

    private readonly List<object?> _values = [];

    /// <param name="roots">The objects and values to read.</param>
    /// <param name="excluded">Objects whose content does not count.</param>
    public ObjectGraph(IEnumerable<object?> roots, IEnumerable<object> excluded)
    {
        HashSet<object> seen = new(excluded, ReferenceEqualityComparer.Instance);
        Queue<object?> pending = new(roots);
        while (pending.TryDequeue(out object? value))
        {
            if (IsScalar(value))
            {
                _values.Add(value);
                continue;
            }

            // Each read of a structure makes a new box, which has no identity.
            _values.Add(value is ValueType ? value.GetType() : value);
            if (value is ValueType || seen.Add(value!)) AddContent(value!, pending);
        }
    }

    /// <summary>Compares values by their content, and objects by their identity.</summary>
    public static bool AreSame(object? first, object? second) =>
        ReferenceEquals(first, second) || (first is ValueType or string && first.Equals(second));

    public bool IsSameAs(ObjectGraph other) =>
        _values.SequenceEqual(other._values, EqualityComparer<object?>.Create(AreSame));

    private static bool IsScalar(object? value) =>
        value is null or string or Enum or decimal or DateTime or Guid || value.GetType().IsPrimitive;

    private static void AddContent(object value, Queue<object?> pending)
    {
        switch (value)
        {
            case DbContext or IServiceProvider:
                return;
            case Array numbers when numbers.GetType().GetElementType()!.IsPrimitive:
                HashCode content = default;
                ref byte first = ref MemoryMarshal.GetArrayDataReference(numbers);
                content.AddBytes(MemoryMarshal.CreateReadOnlySpan(ref first, Buffer.ByteLength(numbers)));
                pending.Enqueue(content.ToHashCode());
                return;
            case JsonNode or XNode or StringBuilder:
                pending.Enqueue(value.ToString());
                return;
        }

        (FieldInfo[] fields, bool isCollection) = Layouts.GetOrAdd(value.GetType(), LayoutOf);
        foreach (FieldInfo field in fields) pending.Enqueue(field.GetValue(value));
        if (!isCollection) return;
        int before = pending.Count;
        try
        {
            foreach (object? item in (IEnumerable)value) pending.Enqueue(item);
            pending.Enqueue(pending.Count - before);
        }
        catch (Exception)
        {
            // Another thread changes a shared collection. No other graph has this object.
            pending.Enqueue(new object());
        }
    }

    private static (FieldInfo[], bool) LayoutOf(Type type)
    {
        List<FieldInfo> fields = [];
        Type? level = type;
        for (; level is not null && HasDataFields(level); level = level.BaseType)
            fields.AddRange(level.GetFields(OwnFields).Where(field => !field.FieldType.IsPointer));
        return ([.. fields], level is not null && level.GetInterfaces().Any(IsCollection));
    }

    /// <summary>
    /// Whether the comparison reads a type's fields. The fields of the platform's classes and of proxies hold services, caches and
    /// counters of changes.
    /// </summary>
    private static bool HasDataFields(Type type)
    {
        if (type.IsValueType || type.IsAssignableTo(typeof(ITuple))) return true;
        string assembly = type.Assembly.GetName().Name ?? "";
        bool isPlatform = assembly.Split('.') is ["System" or "Castle" or "Npgsql", ..]
            or ["Microsoft", "EntityFrameworkCore", ..] or ["Microsoft", "Extensions", not "Identity", ..];
        return !isPlatform && !type.IsArray;
    }

    /// <summary>Whether an interface is that of a collection. Enumerating any other sequence could run a query.</summary>
    private static bool IsCollection(Type contract) => contract == typeof(ICollection)
        || (contract.IsGenericType && contract.GetGenericTypeDefinition() == typeof(IReadOnlyCollection<>));
}
