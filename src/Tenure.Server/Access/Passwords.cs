using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Tenure.Store;

namespace Tenure.Server.Access;

/// <summary>
/// Recognises passwords by their hashes (PBKDF2), which are slow to compute on purpose. Only some are computed at once, so
/// that logins leave time for everything else.
/// </summary>
internal sealed class Passwords
{
    /// <summary>The number that OWASP recommends for PBKDF2 with SHA-512.</summary>
    private const int Rounds = 210_000;

    private const int SaltLength = 16;
    private const int HashLength = 32;
    private const string Scheme = "pbkdf2-sha512";

    /// <summary>The most logins that wait for their turn.</summary>
    private const int MaxWaiting = 1000;

    /// <summary>The most passwords to remember.</summary>
    private const int MaxRemembered = 10_000;

    /// <summary>What an unknown user's password is compared with, which takes as long as for a known one.</summary>
    private static readonly Secret Nobody = Format(new byte[SaltLength], new byte[HashLength]);

    private readonly FairTurns _turns = new(Math.Max(1, Environment.ProcessorCount / 2), MaxWaiting);

    /// <summary>
    /// The passwords that were right before, by their slow hashes. They are hashed, too, with a key that this process does
    /// not reveal it, so that a thousand clients of one user can log in at once.
    /// </summary>
    private readonly ConcurrentDictionary<Secret, byte[]> _right = new();

    /// <summary>The quick hashes of logins that were wrong before. Clients with an outdated password try it again and again.</summary>
    private readonly ConcurrentDictionary<(Secret? Stored, string Quick), bool> _wrong = new();

    /// <summary>
    /// Who has tried a password that was not the remembered one, and has not waited for a slow hash since. Their next try
    /// needs one. Otherwise they could guess without any hash: only the right password would get a response at once.
    /// </summary>
    private readonly ConcurrentDictionary<(Secret? Stored, IPAddress Machine), bool> _owing = new();

    private readonly Lock _gate = new();
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(HashLength);

    /// <summary>Returns what to store of a password; null if too many logins are waiting.</summary>
    /// <param name="present">What is stored now. It stays if the password is the same, so that open calls can see that.</param>
    public ValueTask<Secret?> HashAsync(string password, Secret? present, CancellationToken cancellationToken)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(SaltLength);
        return InTurnAsync(
            () => present is { } stored && Matches(stored, password) ? stored : Format(salt, Compute(password, salt, Rounds)),
            cancellationToken);
    }

    /// <summary>Returns whether the password is right; null if too many logins are waiting.</summary>
    /// <param name="stored">What is stored of the right password; null if the user is unknown or has none.</param>
    public async ValueTask<bool?> VerifyAsync(Secret? stored, string user, string password, CancellationToken cancellationToken)
    {
        // Without the name, unknown users would share their wrong passwords, and the quick response would distinguish them from known ones.
        byte[] quick = HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{user.Length} {user}{password}"));
        (Secret?, string) login = (stored, Convert.ToHexString(quick));
        (Secret?, IPAddress) guesser = (stored, CallIdentity.Machine);
        if (_wrong.ContainsKey(login)) return false;
        lock (_gate)
        {
            if (WasRight()) return true;
            if (Remembered() is not null) Remember(_owing, guesser, true);
        }

        // After a restart all clients log in at once, and the first one does the work for those that wait behind it.
        return await InTurnAsync(() => WasRight() || (!_wrong.ContainsKey(login) && Learn()), cancellationToken);

        byte[]? Remembered() => stored is { } known ? _right.GetValueOrDefault(known) : null;

        bool WasRight() =>
            !_owing.ContainsKey(guesser) && Remembered() is { } before && CryptographicOperations.FixedTimeEquals(quick, before);

        bool Learn()
        {
            bool matches = Matches(stored ?? Nobody, password);
            _owing.TryRemove(guesser, out _);
            if (matches && stored is { } right)
            {
                Remember(_right, right, quick);
                return true;
            }

            Remember(_wrong, login, true);
            return false;
        }
    }

    private static void Remember<TKey, TValue>(ConcurrentDictionary<TKey, TValue> memory, TKey key, TValue value)
        where TKey : notnull
    {
        if (memory.Count >= MaxRemembered) memory.Clear();
        memory[key] = value;
    }

    private static bool Matches(Secret stored, string password) =>
        TryRead(stored, out int rounds, out byte[] salt, out byte[] expected)
        && CryptographicOperations.FixedTimeEquals(Compute(password, salt, rounds), expected);

    private static byte[] Compute(string password, byte[] salt, int rounds) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, rounds, HashAlgorithmName.SHA512, HashLength);

    private async ValueTask<T?> InTurnAsync<T>(Func<T> work, CancellationToken cancellationToken)
        where T : struct
    {
        if (!await _turns.BeginAsync(CallIdentity.Machine, cancellationToken)) return null;
        try
        {
            // On a small machine, the pool has no thread to spare for so long.
            return await Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            _turns.End();
        }
    }

    /// <summary>The text names the scheme and its cost, so that a later version can choose others and still read this one.</summary>
    private static Secret Format(byte[] salt, byte[] hash) => new(Bytes.Utf8(
        string.Create(
            CultureInfo.InvariantCulture,
            $"${Scheme}$i={Rounds}${Convert.ToBase64String(salt)}${Convert.ToBase64String(hash)}")));

    private static bool TryRead(Secret stored, out int rounds, out byte[] salt, out byte[] hash)
    {
        (rounds, salt, hash) = (0, [], []);
        if ($"{stored.Value}".Split('$') is not ["", Scheme, ['i', '=', .. var cost], var first, var second]) return false;
        (salt, hash) = (Convert.FromBase64String(first), Convert.FromBase64String(second));
        return int.TryParse(cost, CultureInfo.InvariantCulture, out rounds) && rounds > 0;
    }
}
