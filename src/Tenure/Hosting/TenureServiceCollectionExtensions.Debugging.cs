using Microsoft.Extensions.Options;
using Tenure;

namespace Microsoft.Extensions.DependencyInjection;

// Prepares a host for a debugger.
public static partial class TenureServiceCollectionExtensions
{
    /// <summary>
    /// Lets all leader work, jobs, groups and startup steps of this host survive ten minutes at a breakpoint. If the debugger
    /// kills the process, the next start takes over at once. Fences and tokens work as always. The call has no effect outside the
    /// environment Development, or with <c>UseInMemoryElections</c>.
    /// </summary>
    public static IServiceCollection AddTenureDebugging(this IServiceCollection services) =>
        services.AddSingleton<IPostConfigureOptions<LeaderElectionOptions>>(provider =>
            new PostConfigureOptions<LeaderElectionOptions>(name: null, options =>
            {
                if (provider.IsDevelopment()) options.MarkAsDebugged();
            }));
}
