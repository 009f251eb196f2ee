using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Tenure.EndToEnd.Tests.Differential;

/// <summary>Names the fields in which two messages of one type differ.</summary>
internal static class FieldComparison
{
    public static IEnumerable<string> Between(IMessage expected, IMessage actual, string path = "")
    {
        int found = 0;
        foreach (FieldDescriptor field in expected.Descriptor.Fields.InFieldNumberOrder())
        {
            foreach (string difference in Between(field.Accessor.GetValue(expected), field.Accessor.GetValue(actual), path + field.Name))
            {
                found++;
                yield return difference;
            }
        }

        if (found == 0 && !expected.Equals(actual)) yield return $"{path}fields that the messages here do not have";
    }

    private static IEnumerable<string> Between(object? expected, object? actual, string path)
    {
        if (Equals(expected, actual)) return [];
        return (expected, actual) switch
        {
            (IMessage one, IMessage other) => Between(one, other, $"{path}."),
            (ByteString one, ByteString other) => [$"{path}: '{one.ToStringUtf8()}', not '{other.ToStringUtf8()}'"],
            (IList some, IList others) when some.Count == others.Count =>
                Enumerable.Range(0, some.Count).SelectMany(i => Between(some[i], others[i], $"{path}[{i}]")),
            _ => [$"{path}: {expected ?? "nothing"}, not {actual ?? "nothing"}"],
        };
    }
}
