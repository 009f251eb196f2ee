using System.Data.Common;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure.EntityFrameworkCore;

/// <summary>
/// Oracle's provider for MySQL casts a context's connection to its driver's class before each operation, to see if it is disposed
/// of. That class is sealed, and the service is internal. So this emits a subclass of the service, which unwraps the connection.
/// </summary>
internal static class OracleConnectionService
{
    private const string Name = "MySql.EntityFrameworkCore.Storage.Internal.MySQLRelationalConnection, MySql.EntityFrameworkCore";

    private static readonly Lazy<Type?> Subclass = new(Emit);

    public static void AddTo(IServiceCollection services)
    {
        if (Subclass.Value is { } subclass) services.AddScoped(subclass.GetInterface("IMySQLRelationalConnection")!, subclass);
    }

    public static DbConnection Unwrap(RelationalConnection service) =>
        (service.DbConnection as WorkConnection)?.Driver ?? service.DbConnection;

    /// <summary>Returns null if the application lacks that provider, or its version has no such cast.</summary>
    private static Type? Emit()
    {
        Type? provided = Type.GetType(Name);
        MethodInfo? casting = provided?.GetMethod(
            "get_DbConnection", BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly);
        Type[] dependencies = [typeof(RelationalConnectionDependencies)];
        if (casting is not { IsVirtual: true } || provided!.GetConstructor(dependencies) is not { } inherited) return null;

        ConstructorInfo access = typeof(IgnoresAccessChecksToAttribute).GetConstructors().Single();
        TypeBuilder type = AssemblyBuilder.DefineDynamicAssembly(
                new AssemblyName("Tenure.MySql"),
                AssemblyBuilderAccess.Run,
                [new(access, [provided.Assembly.GetName().Name]), new(access, [typeof(Participant).Assembly.GetName().Name])])
            .DefineDynamicModule("Tenure.MySql")
            .DefineType("UnwrappingConnection", TypeAttributes.Public | TypeAttributes.Sealed, provided);

        ILGenerator constructor = type.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, dependencies)
            .GetILGenerator();
        constructor.Emit(OpCodes.Ldarg_0);
        constructor.Emit(OpCodes.Ldarg_1);
        constructor.Emit(OpCodes.Call, inherited);
        constructor.Emit(OpCodes.Ret);

        ILGenerator getter = type.DefineMethod(casting.Name, MethodAttributes.Public | MethodAttributes.Virtual, casting.ReturnType, [])
            .GetILGenerator();
        getter.Emit(OpCodes.Ldarg_0);
        getter.Emit(OpCodes.Call, typeof(OracleConnectionService).GetMethod(nameof(Unwrap))!);
        getter.Emit(OpCodes.Castclass, casting.ReturnType);
        getter.Emit(OpCodes.Ret);
        return type.CreateType();
    }
}
