using Npgsql;

namespace Tenure.Postgres.Tests;

public sealed class ErrorTextTests
{
    [Fact]
    public void A_cause_that_repeats_its_error_is_named_once()
    {
        PostgresErrors errors = new("the server", table: null!, createsTable: false);

        errors.Of(new NpgsqlException("The operation has timed out", new TimeoutException())).Message
            .ShouldBe("the server: The operation has timed out");
    }
}
