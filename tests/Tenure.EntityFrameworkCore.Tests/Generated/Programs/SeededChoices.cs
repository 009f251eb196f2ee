using System.Security.Cryptography;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>The random choices of a generator.</summary>
internal abstract class SeededChoices(int seed)
{
    /// <summary>The seed is hashed, because consecutive seeds would give similar sequences.</summary>
    protected Random Random { get; } = new(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));

    protected bool OneIn(int count) => Random.Next(count) == 0;

    protected T Pick<T>(params T[] choices) => choices[Random.Next(choices.Length)];
}
