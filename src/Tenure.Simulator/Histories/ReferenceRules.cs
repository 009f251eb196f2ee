using Tenure.Store;

namespace Tenure.Simulator.Histories;

/// <summary>
/// Who may use what, as simply as simulated clients need it: users have roles, and roles may read and write single keys.
/// Everything but these keys and leases is for the server itself.
/// </summary>
internal sealed class ReferenceRules
{
    private readonly HashSet<string> _facts = [];

    private bool _isEnabled;

    /// <param name="caller">The caller; null if the command does not say.</param>
    /// <param name="keys">What the caller would read or change; null for what no user may do.</param>
    public bool Allows(Caller? caller, IEnumerable<string>? keys)
    {
        if (!_isEnabled || caller == Caller.Server) return true;
        return caller is { User.IsEmpty: false } && keys is not null
            && keys.All(key => _facts.Contains($"{caller.User} is role") && _facts.Contains($"role uses {key}"));
    }

    public void Apply(AccessCommand change)
    {
        string role = $"{change.User} is {change.Role}", permission = $"{change.Role} uses {change.Permission.Range.Start}";
        switch (change.Action)
        {
            case AccessAction.Enable: _isEnabled = _facts.Contains("root is root"); break;
            case AccessAction.Disable: _isEnabled = false; break;
            case AccessAction.GrantRole: _facts.Add(role); break;
            case AccessAction.RevokeRole: _facts.Remove(role); break;
            case AccessAction.GrantPermission: _facts.Add(permission); break;
            case AccessAction.RevokePermission: _facts.Remove(permission); break;
        }
    }
}
