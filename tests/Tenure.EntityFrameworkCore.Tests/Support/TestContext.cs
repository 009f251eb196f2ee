using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>
/// EF Core throws at the twenty-first configuration of a process, and these tests have more. <see cref="RegistrationTests"/> shows
/// that the fence does not multiply them.
/// </summary>
public abstract class TestContext(DbContextOptions? options = null)
    : DbContext(Allowing(options ?? new DbContextOptions<DbContext>()))
{
    public static DbContextOptionsBuilder AllowMany(DbContextOptionsBuilder options) =>
        options.ConfigureWarnings(warnings => warnings.Ignore(CoreEventId.ManyServiceProvidersCreatedWarning));

    /// <summary>Options that allow it already stay the same object, which matters to a pool and to the fence.</summary>
    private static DbContextOptions Allowing(DbContextOptions options)
    {
        WarningsConfiguration? warnings = options.FindExtension<CoreOptionsExtension>()?.WarningsConfiguration;
        bool isAllowed = warnings?.GetBehavior(CoreEventId.ManyServiceProvidersCreatedWarning) == WarningBehavior.Ignore;
        return isAllowed ? options : AllowMany(new(options)).Options;
    }
}
