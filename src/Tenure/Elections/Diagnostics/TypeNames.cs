namespace Tenure;

/// <summary>Names the application's types in messages.</summary>
internal static class TypeNames
{
    /// <summary>Returns the name as in C#, without a namespace. The runtime's own has the number of type arguments instead.</summary>
    public static string DisplayName(this Type type)
    {
        if (type.IsArray) return $"{type.GetElementType()!.DisplayName()}[]";
        if (!type.IsGenericType || type.Name.Split('`') is not [var name, _]) return type.Name;

        // A nested type also has the arguments of the types around it.
        IEnumerable<Type> own = type.GetGenericArguments().Skip(type.DeclaringType?.GetGenericArguments().Length ?? 0);
        return $"{name}<{string.Join(", ", own.Select(DisplayName))}>";
    }
}
