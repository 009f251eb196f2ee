using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Tenure.Server.Access;
using Tenure.Store;

namespace Tenure.Server.Tests.Access;

public sealed class TokenTests
{
    private static readonly Bytes Ann = Bytes.Utf8("ann");
    private static readonly AccessRules Rules = Enabled("a key");

    private readonly DirectoryInfo _keys = Directory.CreateTempSubdirectory("tenure-keys-");
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public void A_simple_token_is_valid_on_all_members_and_ends_when_nobody_uses_it()
    {
        SimpleTokens one = new(_clock, TimeSpan.FromMinutes(5)), other = new(_clock, TimeSpan.FromMinutes(5));
        string token = one.Issue(Ann, Rules, isRecovered: false);
        Caller ann = new(Ann, Rules.Revision);
        for (int minutes = 0; minutes < 12; minutes += 4)
        {
            one.Recognise(token, Rules, isRecovered: false).ShouldBe(ann);
            _clock.Advance(TimeSpan.FromMinutes(4));
        }

        other.Recognise(token, Rules, isRecovered: false)
            .ShouldBe(Caller.Unproven, "this member has never seen it, and the login is too long ago");
        other.Recognise(one.Issue(Ann, Rules, isRecovered: false), Rules, isRecovered: false).ShouldBe(ann);
        _clock.Advance(TimeSpan.FromMinutes(5));
        one.Recognise(token, Rules, isRecovered: false).ShouldBe(Caller.Unproven);
    }

    [Fact]
    public void A_simple_token_with_another_letter_or_of_another_key_is_not_valid()
    {
        SimpleTokens tokens = new(_clock, TimeSpan.FromMinutes(5));
        string token = tokens.Issue(Ann, Rules, isRecovered: false);
        for (int i = 0; i < token.Length; i++)
        {
            string changed = $"{token[..i]}{(token[i] == 'A' ? 'B' : 'A')}{token[(i + 1)..]}";
            // The last letter has bits that belong to no byte.
            if (i < token.Length - 1) tokens.Recognise(changed, Rules, isRecovered: false).ShouldBe(Caller.Unproven);
        }

        tokens.Recognise(token, Rules, isRecovered: false).User.ShouldBe(Ann);
        tokens.Recognise(token, Enabled("another key"), isRecovered: false).ShouldBe(Caller.Unproven);
        tokens.Recognise("", Rules, isRecovered: false).ShouldBe(Caller.Unproven);
        tokens.Recognise(new string('A', 100_000), Rules, isRecovered: false).ShouldBe(Caller.Unproven);
    }

    [Theory]
    [InlineData("RS256")]
    [InlineData("RS384")]
    [InlineData("PS512")]
    [InlineData("ES256")]
    [InlineData("ES384")]
    [InlineData("ES512")]
    [InlineData("HS256")]
    public void A_signed_token_is_valid_until_its_time(string method)
    {
        LoginTokens tokens = Read($"jwt,sign-method={method},{Keys(method)},ttl=1m30s");
        string token = tokens.Issue(Ann, Rules, isRecovered: false)!;
        token.Split('.').Length.ShouldBe(3);

        tokens.Recognise(token, Rules, isRecovered: false).ShouldBe(new Caller(Ann, Rules.Revision));
        _clock.Advance(TimeSpan.FromSeconds(89));
        Read($"jwt,sign-method={method},{Keys(method)}").Recognise(token, Rules, isRecovered: false).User
            .ShouldBe(Ann, "another member has the same keys");
        _clock.Advance(TimeSpan.FromSeconds(2));
        tokens.Recognise(token, Rules, isRecovered: false).ShouldBe(Caller.Unproven);
    }

    [Fact]
    public void A_signed_token_must_be_of_the_servers_own_method()
    {
        LoginTokens tokens = Read($"jwt,sign-method=RS256,{Keys("RS256")}");
        string claims = tokens.Issue(Ann, Rules, isRecovered: false)!.Split('.')[1];
        string none = Encode("""{"alg":"none","typ":"JWT"}""");
        string symmetric = Encode("""{"alg":"HS256","typ":"JWT"}""");
        byte[] publicKey = File.ReadAllBytes(Path.Combine(_keys.FullName, "RS.pub"));
        string forged = Encode(HMACSHA256.HashData(publicKey, Encoding.ASCII.GetBytes($"{symmetric}.{claims}")));

        tokens.Recognise($"{none}.{claims}.", Rules, isRecovered: false).ShouldBe(Caller.Unproven);
        tokens.Recognise($"{symmetric}.{claims}.{forged}", Rules, isRecovered: false).ShouldBe(Caller.Unproven);

        static string Encode(object what) =>
            Convert.ToBase64String(what as byte[] ?? Encoding.UTF8.GetBytes((string)what)).TrimEnd('=').Replace('+', '-').Replace('/', '_');
    }

    [Fact]
    public void A_server_with_the_public_key_only_gives_no_tokens()
    {
        string token = Read($"jwt,sign-method=RS256,{Keys("RS256")}").Issue(Ann, Rules, isRecovered: false)!;
        LoginTokens checking = Read($"jwt,sign-method=RS256,pub-key={_keys}/RS.pub");

        checking.Issue(Ann, Rules, isRecovered: false).ShouldBeNull();
        checking.Recognise(token, Rules, isRecovered: false).User.ShouldBe(Ann);
    }

    [Theory]
    [InlineData("complex", "must be simple, or jwt")]
    [InlineData("jwt", "needs sign-method")]
    [InlineData("jwt,sign-method=EdDSA", "must be RS, PS, ES or HS")]
    [InlineData("jwt,sign-method=RS256", "needs priv-key")]
    [InlineData("jwt,sign-method=HS256", "needs priv-key")]
    [InlineData("jwt,sign-method=RS256,priv-key=/no/such/file", "priv-key '/no/such/file' cannot be read")]
    [InlineData("jwt,sign-method=RS256,sign-method=RS256", "there twice")]
    [InlineData("jwt,secret", "must be one of sign-method")]
    [InlineData("jwt,sign-method=HS256,ttl=5", "must be a time of at least a second")]
    [InlineData("jwt,sign-method=HS256,ttl=1ms", "must be a time of at least a second")]
    public void A_flag_that_cannot_be_followed_is_refused_with_the_rule(string flag, string rule) =>
        Should.Throw<FormatException>(() => Read(flag)).Message.ShouldContain(rule);

    [Fact]
    public void Keys_that_do_not_fit_are_refused()
    {
        string rsa = Keys("RS256"), curve = Keys("ES256");
        Should.Throw<FormatException>(() => Read($"jwt,sign-method=ES256,{rsa}")).Message.ShouldContain("one key for this method");
        Should.Throw<FormatException>(() => Read($"jwt,sign-method=ES384,{curve}")).Message
            .ShouldContain("needs a key with 384 bits, not 256");
        Should.Throw<FormatException>(() => Read($"jwt,sign-method=RS256,priv-key={_keys}/RS.pub")).Message.ShouldContain("no private key");
        File.WriteAllText(Path.Combine(_keys.FullName, "other.pub"), RSA.Create(2048).ExportSubjectPublicKeyInfoPem());
        Should.Throw<FormatException>(() => Read($"jwt,sign-method=RS256,priv-key={_keys}/RS.key,pub-key={_keys}/other.pub"))
            .Message.ShouldContain("do not belong together");
    }

    /// <summary>The lost history had more changes than the recovered one, or just as many.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void After_a_recovery_a_token_proves_only_the_password_of_its_login(bool isSigned, bool wasRecoveredBefore)
    {
        string flag = isSigned ? $"jwt,sign-method=HS256,{Keys("HS256")}" : "simple";
        string old = Read(flag).Issue(Ann, Rules with { Revision = 20 }, wasRecoveredBefore)!;
        string lost = Read(flag).Issue(Ann, Changed(Rules, AccessAction.SetPassword, "lost"), wasRecoveredBefore)!;
        AccessRules[] later =
        [
            Changed(Rules, AccessAction.SetPassword, "new"),
            Changed(Rules, AccessAction.SetPassword, "old"),
            Changed(Changed(Rules, AccessAction.DeleteUser, ""), AccessAction.AddUser, "new"),
        ];
        LoginTokens remembering = Read(flag);
        remembering.Recognise(old, Rules, isRecovered: true);

        Accepts(Read(flag), lost, Rules).ShouldBeFalse();
        foreach (AccessRules rules in later)
        {
            Accepts(Read(flag), old, rules).ShouldBeFalse();
            Accepts(Read(flag), lost, rules).ShouldBeFalse();
            Accepts(remembering, old, rules).ShouldBeFalse();
            Accepts(remembering, Read(flag).Issue(Ann, rules, isRecovered: true)!, rules).ShouldBeTrue();
        }

        static bool Accepts(LoginTokens tokens, string token, AccessRules rules) =>
            AccessRights.Of(tokens.Recognise(token, rules, isRecovered: true), rules).IsUser(Ann);
    }

    [Fact]
    public void A_simple_token_has_the_signature_that_earlier_versions_check()
    {
        byte[] token = Base64Url.DecodeFromChars(Read("simple").Issue(Ann, Rules, isRecovered: false));

        token[16..].ShouldBe([.. "ann"u8, .. HMACSHA256.HashData("a key"u8, token.AsSpan(0, 19))]);
    }

    [Fact]
    public void A_signed_token_without_a_stamp_is_refused_only_by_a_recovered_cluster_that_issues_its_own()
    {
        string flag = $"jwt,sign-method=ES256,{Keys("ES256")}";
        string signed = Base64Url.EncodeToString("""{"alg":"ES256"}"""u8) + "."
            + Base64Url.EncodeToString("""{"username":"ann","revision":7}"""u8);
        JwtSigner issuer = JwtSigner.Create("ES256", null, File.ReadAllBytes($"{_keys}/ES256.key"));
        string token = $"{signed}.{Base64Url.EncodeToString(issuer.Sign(Encoding.ASCII.GetBytes(signed)))}";

        Read(flag).Recognise(token, Rules, isRecovered: false).User.ShouldBe(Ann);
        Read(flag).Recognise(token, Rules, isRecovered: true).ShouldBe(Caller.Unproven);
        Read($"jwt,sign-method=ES256,pub-key={_keys}/ES256.pub").Recognise(token, Rules, isRecovered: true).User.ShouldBe(Ann);
    }

    private static AccessRules Enabled(string key) =>
        Changed(new() { IsEnabled = true, Revision = 6, TokenKey = new(Bytes.Utf8(key)) }, AccessAction.AddUser, "old");

    private static AccessRules Changed(AccessRules rules, AccessAction action, string password)
    {
        AccessChanges.Apply(new AccessCommand(action) { User = Ann, Secret = new(Bytes.Utf8(password)) }, ref rules).ShouldBeNull();
        return rules;
    }

    private LoginTokens Read(string flag) => TokenFlag.Read(flag, LoginTokens.DefaultLifetime, _clock);

    /// <summary>Writes keys for a method, unless they are there, and returns the options that name them.</summary>
    private string Keys(string method)
    {
        string name = method[0] == 'E' ? method : method[0] == 'H' ? "HS" : "RS", file = Path.Combine(_keys.FullName, name);
        if (name == "HS")
        {
            File.WriteAllText($"{file}.key", "a secret that all members share");
            return $"priv-key={file}.key";
        }

        if (!File.Exists($"{file}.key"))
        {
            using AsymmetricAlgorithm key = name == "RS" ? RSA.Create(2048) : ECDsa.Create(method switch
            {
                "ES256" => ECCurve.NamedCurves.nistP256,
                "ES384" => ECCurve.NamedCurves.nistP384,
                _ => ECCurve.NamedCurves.nistP521,
            });
            File.WriteAllText($"{file}.key", key.ExportPkcs8PrivateKeyPem());
            File.WriteAllText($"{file}.pub", key.ExportSubjectPublicKeyInfoPem());
        }

        return $"pub-key={file}.pub,priv-key={file}.key";
    }
}
