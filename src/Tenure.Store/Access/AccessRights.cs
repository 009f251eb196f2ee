namespace Tenure.Store;

/// <summary>What one caller may do by the rules of one moment. Each method returns why something is refused, or null.</summary>
internal sealed class AccessRights
{
    /// <summary>The rights of everybody while users are not enabled.</summary>
    public static readonly AccessRights All = new();

    private readonly Bytes _name;
    private readonly AccessUser? _user;
    private readonly KeySet[] _readable = [];
    private readonly KeySet[] _writable = [];
    private readonly StoreError? _unauthenticated;
    private readonly bool _isUnlimited;

    private AccessRights() => _isUnlimited = true;

    private AccessRights(AccessRules rules, Caller caller)
    {
        _name = caller.User;
        _user = rules.Users.GetValueOrDefault(caller.User);
        _unauthenticated = caller == Caller.Unproven ? StoreError.InvalidToken
            : caller.User.IsEmpty ? StoreError.UserEmpty
            : caller.IsCertified || _user?.Since <= caller.KnownAt ? null
            : StoreError.InvalidToken;
        if (_unauthenticated is not null || _user is null) return;
        _isUnlimited = _user.IsRoot;
        if (_isUnlimited) return;
        AccessRole[] roles = [.. _user.Roles.Select(name => rules.Roles.GetValueOrDefault(name)).OfType<AccessRole>()];
        _readable = Array.ConvertAll(roles, role => role.Readable);
        _writable = Array.ConvertAll(roles, role => role.Writable);
    }

    public static AccessRights Of(Caller caller, AccessRules rules) =>
        !rules.IsEnabled || caller == Caller.Server ? All : new AccessRights(rules, caller);

    /// <summary>Whether the caller is this user.</summary>
    public bool IsUser(Bytes name) => _unauthenticated is null && !name.IsEmpty && _name == name;

    public bool HasRole(Bytes role) => _unauthenticated is null && _user?.Roles.Contains(role) == true;

    /// <summary>Everybody may do it who has proven to be a user.</summary>
    public StoreError? RefuseUnauthenticated() => _isUnlimited ? null : _unauthenticated;

    /// <summary>Only users with the role root may do it.</summary>
    public StoreError? RefuseAdministration() =>
        _isUnlimited ? null : _unauthenticated ?? (_user is null ? StoreError.UserNotFound : StoreError.PermissionDenied);

    public StoreError? RefuseRead(KeyRange range) => _isUnlimited ? null : _unauthenticated ?? Refuse(_readable, range);

    public StoreError? RefuseWrite(KeyRange range) => _isUnlimited ? null : _unauthenticated ?? Refuse(_writable, range);

    /// <summary>Whoever ends a lease, renews it or attaches a key to it needs the right to write all its keys.</summary>
    public StoreError? RefuseLease(LeaseId lease, in LeaseView leases)
    {
        if (_isUnlimited || _unauthenticated is not null || lease == LeaseId.None) return RefuseUnauthenticated();
        // Each put checks this, so one key represents all others of its permission. Else filling a lease would be quadratic.
        for (Bytes? next = Bytes.Empty; next is { } from && leases.FirstKeyOf(lease, from) is { } key;)
        {
            if (!KeySet.Contain(_writable, key, out next)) return StoreError.PermissionDenied;
        }

        return null;
    }

    public StoreError? Refuse(Command command, in LeaseView leases)
    {
        if (_isUnlimited) return null;
        return command switch
        {
            PutCommand put => RefuseWrite(KeyRange.Single(put.Key)) ?? RefuseLease(put.Lease, leases)
                ?? (put.PrevKv ? RefuseRead(KeyRange.Single(put.Key)) : null),
            DeleteRangeCommand delete => RefuseWrite(delete.Range) ?? (delete.PrevKv ? RefuseRead(delete.Range) : null),
            RangeQuery query => RefuseRead(query.Range),
            TransactionCommand transaction => Refuse(transaction, leases),
            LeaseGrantCommand => RefuseUnauthenticated(),
            LeaseRevokeCommand revoke => RefuseLease(revoke.Lease, leases),
            _ => RefuseAdministration(),
        };
    }

    /// <summary>A transaction needs the rights for both branches, whichever will run.</summary>
    private StoreError? Refuse(TransactionCommand transaction, in LeaseView leases)
    {
        foreach (Comparison comparison in transaction.Comparisons)
        {
            if (RefuseRead(comparison.Range) is { } refusal) return refusal;
        }

        foreach (Operation operation in transaction.Success.Concat(transaction.Failure))
        {
            if (Refuse(operation, leases) is { } refusal) return refusal;
        }

        return RefuseUnauthenticated();
    }

    private static StoreError? Refuse(KeySet[] allowed, KeyRange range) =>
        KeySet.Cover(allowed, range) ? null : StoreError.PermissionDenied;
}
