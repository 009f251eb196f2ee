using Microsoft.AspNetCore.Http;
using Tenure.Jobs;
using static Tenure.AspNetCore.ActionRequest;

namespace Tenure.AspNetCore;

/// <summary>What an operator can do, by the last segment of its path.</summary>
internal static class OperatorActions
{
    public static Task ApplyAsync(ScheduledJob job, string verb, ActionRequest request, CancellationToken timeout) =>
        verb switch
        {
            "run" => job.RunNowOrRefuseAsync(timeout),
            "run-again" => job.RunAgainAsync(request.ParseTick(), timeout),
            "cancel" => CancelAsync(job, timeout),
            "dismiss" => job.DismissFailuresAsync(request.ParseFrom(), request.ParseTo(), timeout),
            "pause" => job.PauseAsync(timeout),
            "resume" => job.ResumeAsync(timeout),
            "reset" => job.ResetAsync(timeout),
            "rename" => job.RenameAsync(request.NewName ?? throw Missing("newName"), timeout),
            "remove" => job.RemoveOrRefuseAsync(timeout),
            _ => throw RefusalException.NotFound($"A job has no action '{verb}'."),
        };

    public static TickAction OnTicks(string verb, ActionRequest request)
    {
        TickVerb known = verb switch
        {
            "run-again" => TickVerb.RunFailed,
            "run-paused" => TickVerb.RunPaused,
            "dismiss" => TickVerb.Dismiss,
            _ => throw RefusalException.NotFound($"Failed ticks have no action '{verb}'."),
        };
        return TickAction.Of(known, request.ParseFrom(), request.ParseTo(), request.AllowRepeats);
    }

    public static async Task ApplyAsync(
        PartitionGroup group, string verb, ActionRequest request, CancellationToken timeout)
    {
        await (verb switch
        {
            "drain" => group.DrainAsync(await FindMemberAsync(), timeout),
            "resume" => group.ResumeAsync(await FindMemberAsync(), timeout),
            "release" => group.ReleaseAsync(request.Key ?? throw Missing("key"), timeout),
            "refresh" => group.RefreshNamesAsync(timeout),
            "grow" => group.GrowAsync(request.Count ?? throw Missing("count"), timeout),
            "raise-tokens" => group.RaiseTokensAsync(request.Token ?? throw Missing("token"), timeout),
            "choose-owner" => group.ChooseOwnerAsync(
                request.Partition ?? throw Missing("partition"), await FindMemberAsync(), timeout),
            _ => throw RefusalException.NotFound($"A group has no action '{verb}'."),
        });

        async Task<GroupMember> FindMemberAsync()
        {
            string name = request.Member ?? throw Missing("member");
            GroupMember[] found = [.. (await group.GetAsync(timeout)).Members
                .Where(member => member.CandidateId == name && (request.Seat is null || member.Seat == request.Seat))];
            return found switch
            {
                [var member] => member,
                [] => throw RefusalException.NotFound($"Group '{group.Name}' has no member '{name}'."),
                _ => throw RefusalException.BadRequest($"Several members have the name '{name}'. Add 'seat'."),
            };
        }
    }

    private static async Task CancelAsync(ScheduledJob job, CancellationToken timeout)
    {
        if (!await job.CancelRunAsync(timeout))
            throw new RefusalException(StatusCodes.Status409Conflict, $"Job '{job.Name}' has no run to cancel.");
    }
}
