using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// <c>GetAutofacRoot()</c> casts a provider to Autofac's class, but Autofac's own provider would not carry a leadership. So a
/// work gets a subclass that resolves through its scope. The subclass is generated, because the library cannot refer to Autofac.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = UsedByAutofac)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = UsedByAutofac)]
internal static class AutofacProvider
{
    private const string UsedByAutofac = "Autofac itself uses the constructor and the interfaces.";
    private const string ClassName = "Autofac.Extensions.DependencyInjection.AutofacServiceProvider";

    private static readonly ConcurrentDictionary<Type, ConstructorInfo?> Subclasses = [];

    /// <summary>Returns the provider for the application's code. With any other container, that is the scope itself.</summary>
    public static IServiceProvider Wrap(IOwningScope scope, IServiceProvider container)
    {
        if (Subclasses.GetOrAdd(container.GetType(), Derive) is not { } constructor) return scope;
        object lifetimeScope = container.GetRequiredService(constructor.GetParameters()[0].ParameterType);
        return (IServiceProvider)constructor.Invoke([lifetimeScope, scope]);
    }

    private static ConstructorInfo? Derive(Type provider)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported) return null;
        // The provider of a scope may be a subclass.
        if (provider.FullName != ClassName) return provider.BaseType is { } parent ? Derive(parent) : null;
        if (provider.IsSealed) return null;
        if (provider.GetConstructors() is not [var inherited] || inherited.GetParameters() is not [var lifetimeScope]) return null;

        TypeBuilder type = AssemblyBuilder.DefineDynamicAssembly(new("Tenure.Autofac"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Tenure.Autofac").DefineType("WorkServiceProvider", TypeAttributes.Sealed, provider);
        FieldBuilder scope = type.DefineField("_scope", typeof(IServiceProvider), FieldAttributes.Private);
        Type[] parameters = [lifetimeScope.ParameterType, typeof(IServiceProvider)];
        ILGenerator code = type.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, parameters).GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Call, inherited);
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_2);
        code.Emit(OpCodes.Stfld, scope);
        code.Emit(OpCodes.Ret);

        Forward(type, scope, typeof(IServiceProvider), extensions: null);
        Forward(type, scope, typeof(ISupportRequiredService), typeof(ServiceProviderServiceExtensions));
        Forward(type, scope, typeof(IKeyedServiceProvider), typeof(ServiceProviderKeyedServiceExtensions));
        return type.CreateType().GetConstructor(parameters);
    }

    /// <summary>Implements each method of an interface by calling it, or the extension method of its name, on the scope.</summary>
    private static void Forward(
        TypeBuilder type,
        FieldInfo scope,
        Type contract,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)] Type? extensions)
    {
        const MethodAttributes Explicit = MethodAttributes.Private | MethodAttributes.Virtual | MethodAttributes.NewSlot;
        type.AddInterfaceImplementation(contract);
        foreach (MethodInfo declared in contract.GetMethods())
        {
            Type[] parameters = [.. declared.GetParameters().Select(parameter => parameter.ParameterType)];
            MethodBuilder method = type.DefineMethod(declared.Name, Explicit, declared.ReturnType, parameters);
            ILGenerator code = method.GetILGenerator();
            code.Emit(OpCodes.Ldarg_0);
            code.Emit(OpCodes.Ldfld, scope);
            for (byte index = 1; index <= parameters.Length; index++) code.Emit(OpCodes.Ldarg_S, index);
            if (extensions is null) code.Emit(OpCodes.Callvirt, declared);
            else code.Emit(OpCodes.Call, extensions.GetMethod(declared.Name, [typeof(IServiceProvider), .. parameters])!);
            code.Emit(OpCodes.Ret);
            type.DefineMethodOverride(method, declared);
        }
    }
}
