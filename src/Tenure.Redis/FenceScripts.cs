namespace Tenure.Redis;

/// <summary>
/// The scripts of <see cref="RedisFence"/>. The fence is a hash in the first key, with the fields <c>scope</c>, and
/// <c>number</c> and <c>holder</c> of the highest token. The field <c>format</c> is reserved for later versions. Each
/// script returns an array that begins with <c>missing</c>, <c>damaged</c>, <c>status</c> or <c>accepted</c>.
/// </summary>
internal static class FenceScripts
{
    /// <summary>Also returns what INFO says about other primaries.</summary>
    public const string Status = Load + ServerSettings.InfoFunction + "status[5] = info({'replication', 'crdt'}) return status";

    public const string Provision = """
        if redis.call('EXISTS', KEYS[1]) == 0 then redis.call('HSET', KEYS[1], 'scope', ARGV[1]) end

        """ + Status;

    private const string Load = """
        local fence = redis.pcall('HMGET', KEYS[1], 'scope', 'number', 'holder', 'format')
        if fence.err and not fence.err:find('WRONGTYPE') then return fence end
        local scope, number, holder = fence[1], fence[2], fence[3]
        if not scope then return {redis.call('EXISTS', KEYS[1]) == 0 and 'missing' or 'damaged'} end
        if fence[4] or (not number) ~= (not holder) or (number and not number:find('^[1-9]%d*$')) then
          return {'damaged'}
        end
        local status = {'status', scope, number, holder}

        """;

    // The rule of FenceStatus.Accepts. Lua's numbers have only 53 bits, so tokens are compared as digits.
    private const string Check = """
        if scope ~= ARGV[1] then return status end
        if not number or #ARGV[2] > #number or (#ARGV[2] == #number and ARGV[2] > number) then
          redis.call('HSET', KEYS[1], 'number', ARGV[2], 'holder', ARGV[3])
        elseif ARGV[2] ~= number or ARGV[3] ~= holder then
          return status
        end
        local keys, values = {}, {}
        for i = 2, #KEYS do keys[i - 1] = KEYS[i] end
        for i = 4, #ARGV do values[i - 3] = ARGV[i] end
        local result = guarded(keys, values)
        if type(result) == 'table' and result.err then return result end
        return {'accepted', result or false}
        """;

    /// <summary>
    /// Puts a script behind the check. It comes first, so that its errors have their own line numbers. The first three
    /// values are the token's scope, number and holder.
    /// </summary>
    public static string Fenced(string script) => $"local function guarded(KEYS, ARGV) {script}\nend\n{Load}{Check}";
}
