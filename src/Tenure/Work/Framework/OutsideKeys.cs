using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tenure;

/// <summary>
/// The key manager of Data Protection, which reads and stores its keys outside the caller's run. The library does not refer to ASP.NET
/// Core, so this is a proxy.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = ByName)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = ByName)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = ByName)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ByName)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Native code gets no proxy.")]
#pragma warning disable CA1852 // The runtime derives the proxy from this class.
internal class OutsideKeys : DispatchProxy
#pragma warning restore CA1852
{
    public const string KeyManager = "Microsoft.AspNetCore.DataProtection.KeyManagement.IKeyManager";

    private const string ByName = "Data Protection's own code uses these types.";

    private object? _own;

    public static object Over(Type service, object own)
    {
        OutsideKeys proxy = (OutsideKeys)Create(service, typeof(OutsideKeys));
        proxy._own = own;
        return proxy;
    }

    /// <summary>Reads the keys, and stores the first one, as Data Protection's hosted service does after the startup steps.</summary>
    public static void Load(IServiceProvider host)
    {
        const string Provider = "Microsoft.AspNetCore.DataProtection.KeyManagement.Internal.IKeyRingProvider";
        Type? type = Type.GetType($"{Provider}, Microsoft.AspNetCore.DataProtection");
        if (type is null || host.GetService(type) is not { } ring) return;
        try
        {
            type.GetMethod("GetCurrentKeyRing")?.Invoke(ring, []);
        }
        catch (TargetInvocationException)
        {
            // Data Protection has logged it, and tries again when it needs a key.
        }
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        using (RunFlow.SuppressForFramework())
            return targetMethod!.Invoke(_own, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
    }
}
