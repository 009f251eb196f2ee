using Tenure.Jobs;

namespace Tenure.Sql.Tests;

/// <summary>The test is in this project because only it runs with ICU, as most applications do.</summary>
public sealed class WindowsZoneTests
{
    [Fact]
    public void A_zone_of_Windows_is_stored_with_its_IANA_id()
    {
        TimeZoneInfo zone = TimeZones.Find("Central Standard Time", out string problem).ShouldNotBeNull(problem);

        Timetable.Parse("@daily", zone, out _).ShouldNotBeNull().TimeZone.ShouldBe("America/Chicago");
    }
}
