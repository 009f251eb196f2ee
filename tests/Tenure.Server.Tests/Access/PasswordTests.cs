using Tenure.Server.Access;
using Tenure.Store;

namespace Tenure.Server.Tests.Access;

/// <summary>A member remembers wrong passwords, so that clients with an outdated one cost it little.</summary>
public sealed class PasswordTests
{
    private readonly Passwords _passwords = new();

    [Fact]
    public async Task A_password_that_was_wrong_before_is_refused_without_a_turn()
    {
        Secret? stored = await _passwords.HashAsync("new", default);
        (await _passwords.VerifyAsync(stored, "ann", "old", default)).ShouldBe(false);

        ValueTask<bool?> again = _passwords.VerifyAsync(stored, "ann", "old", default);

        again.IsCompleted.ShouldBeTrue();
        (await again).ShouldBe(false);
    }

    [Fact]
    public async Task A_password_that_was_wrong_is_right_after_the_user_has_got_it()
    {
        (await _passwords.VerifyAsync(await _passwords.HashAsync("old", default), "ann", "new", default)).ShouldBe(false);

        (await _passwords.VerifyAsync(await _passwords.HashAsync("new", default), "ann", "new", default)).ShouldBe(true);
    }
}
