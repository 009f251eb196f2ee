// ---- The source for MapTenure: an application. Behind a load balancer, each response may come from another replica.

const source = {
  api: "api",
  interval: 2000,
  timeout: 15_000,
  silence: "The application does not respond.",
  origin: () => `The last response came from ${withoutAddress(state.replica)}.`,
  noElections: () => "",

  noOutput: (failure, keepsOutput) => state.hidesOutputAndMessages ? "This page hides the output of runs and their error messages." : keepsOutput
    ? "The last failed run has no output, although others have: its replica lacks KeepOutput, or has not stored it. See that replica’s log."
    : `To see the stack trace and the log of a failed run here, set KeepOutput in the job’s options.${failure.message ? "" : " For its message alone, set KeepErrorMessages."}`,

  show() {
    const { jobs, groups, elections, replicas } = state;
    const [summary, kind] = applicationCondition();
    const { all } = jobs.counts;
    const totals = Object.entries({ job: all.jobs + jobs.tenantJobs, tenant: all.tenants, group: groups.total, election: elections.total, replica: replicas.rows.length })
      .map(([noun, total]) => total > 0 && !isOutage() && { text: counted(total, noun), section: `${noun === "tenant" ? "job" : noun}-section` });
    const isIncomplete = replicas.note || replicas.rows.some(replica => replica.state === "Unreported");
    const paused = Object.entries({ job: jobs.counts.paused.jobs, tenant: jobs.counts.paused.tenants })
      .map(([noun, count]) => count > 0 && { text: `${counted(count, noun)} paused`, section: "job-section", filter: "paused" });
    putHeadline(summary, [state.application, ...totals, ...paused, isIncomplete && "not all replicas report", state.isReadOnly && "read-only"], kind);
    byId("election-section").hidden = elections.found === 0;
    showReplicas();
    showFormerJobs();
  },

  showElection(cells, row) {
    put(cells[0], row.name);
    putTime(cells[4], row.since, row.token === null ? "" : "not reported");
    put(cells[5], waitingFor(row));
  },

  refused: () => state.replicas.rows.flatMap(replica => replica.report?.refused ?? []).sort((a, b) => Date.parse(b.last) - Date.parse(a.last)),
  refusedNote: () => source.refused().length === 0 ? "None on the replicas that report, since they started." : "",
};

function showFormerJobs() {
  byId("former-hint").hidden = !shown.search || state.formerJobs.length > 0;
  byId("former-section").hidden = state.formerJobs.length === 0;
  fill(byId("former-rows"), state.formerJobs, job => `${job.name}\n${job.set}`, ["name", "name", "actions"], (cells, job) => {
    put(cells[0], labelOf(job));
    put(cells[1], job.set);
    putActions(cells[2], [removeJob({ ...job, id: job.name })], labelOf(job));
  });
}

// Returns what needs attention, as links with their counts.
function headlineLinks() {
  const { jobs, groups, replicas } = state;
  // A row can be newer than the counts.
  const ofJobs = Math.max(jobs.counts.problems.jobs, jobs.rows.filter(job => !job.tenants && !job.tenantOf && (job.problem || job.failedTicks.length > 0)).length);
  const link = (count, noun, section, filter) => ({ count, text: counted(count, noun), section, filter });
  return [
    link(ofJobs, "job", "job-section", "problems"),
    link(state.tenantProblems, "tenant", jobs.tenantProblems > 0 ? "job-section" : "group-section", "problems"),
    link(groups.deserted, "group", "group-section"),
    link(replicas.rows.filter(replicaNeedsAttention).length, "replica", "replicas"),
  ].filter(({ count }) => count > 0);
}

function applicationCondition() {
  const toReplicas = text => ({ text, section: "replicas" });
  if (isOutage()) return [toReplicas("The backend cannot be reached"), "bad"];
  const { rows } = state.replicas;
  if (rows.some(({ report }) => report?.isTakenOut) && !rows.some(takesPart)) return [toReplicas("Nothing runs: all replicas are taken out"), "bad"];
  const links = headlineLinks();
  if (links.length > 0) {
    const list = links.flatMap((link, index) => [index === links.length - 1 ? " and " : ", ", link]).slice(1);
    return [[...list, links.length === 1 && links[0].count === 1 ? " needs attention" : " need attention"], "bad"];
  }
  if (state.problems.length > 0) return [toReplicas(counted(state.problems.length, "problem")), "warn"];
  const awaited = state.replicas.rows.filter(replica => replica.state === "Awaited").length;
  return awaited > 0 ? [["No problems so far; checking ", toReplicas(counted(awaited, "replica"))], ""] : ["No problems", "good"];
}
