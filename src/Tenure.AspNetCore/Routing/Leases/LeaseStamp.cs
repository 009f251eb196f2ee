using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Tenure.Leases;

namespace Tenure.AspNetCore;

/// <summary>The hash of a lease's last renewal, by which two processes find out whether they use the same store.</summary>
/// <remarks>
/// The sender requests a link with the header <c>Tenure-Lease: ELECTION</c>. If that is the receiver's election or seat, it reads
/// the lease, and responds with <c>Tenure-Lease: STAMP</c>.
/// </remarks>
internal static class LeaseStamp
{
    public const string Header = "Tenure-Lease";

    public static string? Of(LeaseReading? reading) => reading is { Holder: { } holder, Version: { } version }
        ? Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(
            FormattableString.Invariant($"{holder.TokenNumber}\n{holder.CandidateId}\n{version}"))))
        : null;
}
