using Tenure.Server.Access;
using Tenure.Store;

namespace Tenure.Server.Tests.Access;

/// <summary>A member remembers wrong passwords, so that clients with an outdated one cost it little.</summary>
public sealed class PasswordTests : IDisposable
{
    private static readonly CancellationToken AtOnce = new(canceled: true);

    private readonly Passwords _passwords = new();
    private readonly CancellationTokenSource _others = new();

    public void Dispose()
    {
        _others.Cancel();
        _others.Dispose();
    }

    [Fact]
    public async Task A_password_that_was_wrong_before_is_refused_without_a_turn()
    {
        Secret? stored = await _passwords.HashAsync("new", present: null, default);
        (await _passwords.VerifyAsync(stored, "ann", "old", default)).ShouldBe(false);
        TakeAllTurns(_others.Token);

        (await _passwords.VerifyAsync(stored, "ann", "old", AtOnce)).ShouldBe(false);
    }

    [Fact]
    public async Task Whoever_guesses_cannot_recognise_the_right_password_by_a_quick_response()
    {
        Secret? stored = await _passwords.HashAsync("right", present: null, default);
        await _passwords.VerifyAsync(stored, "ann", "right", default);
        TakeAllTurns(_others.Token);

        await Should.ThrowAsync<OperationCanceledException>(_passwords.VerifyAsync(stored, "ann", "guess", AtOnce).AsTask());
        await Should.ThrowAsync<OperationCanceledException>(_passwords.VerifyAsync(stored, "ann", "right", AtOnce).AsTask());

        await _others.CancelAsync();
        (await _passwords.VerifyAsync(stored, "ann", "right", default)).ShouldBe(true);
    }

    [Fact]
    public async Task After_one_slow_login_the_right_password_is_quick_again()
    {
        Secret? stored = await _passwords.HashAsync("right", present: null, default);
        await _passwords.VerifyAsync(stored, "ann", "right", default);
        using CancellationTokenSource earlier = new();
        TakeAllTurns(earlier.Token);
        await Should.ThrowAsync<OperationCanceledException>(_passwords.VerifyAsync(stored, "ann", "typo", AtOnce).AsTask());
        await earlier.CancelAsync();
        await _passwords.VerifyAsync(stored, "ann", "right", default);
        TakeAllTurns(_others.Token);

        (await _passwords.VerifyAsync(stored, "ann", "right", AtOnce)).ShouldBe(true);
    }

    [Fact]
    public async Task A_password_that_was_wrong_is_right_after_the_user_has_got_it()
    {
        (await _passwords.VerifyAsync(await _passwords.HashAsync("old", present: null, default), "ann", "new", default)).ShouldBe(false);

        (await _passwords.VerifyAsync(await _passwords.HashAsync("new", present: null, default), "ann", "new", default)).ShouldBe(true);
    }

    private void TakeAllTurns(CancellationToken until)
    {
        for (int i = 0; i < 500; i++) _ = _passwords.VerifyAsync(null, "nobody", $"{i}", until).AsTask();
    }
}
