// ---- The list of jobs, and the words for a job and its runs

const jobProblems = {
  Unreadable: "record cannot be read",
  InFuture: "last tick lies in the future: use Repair",
  Overdue: "overdue",
  Failing: "failing",
  Conflict: "replicas have different schedules",
  EffectsLost: "database has lost effects: use Repair",
  Invalid: "schedule rejected",
  Unreachable: "unknown",
};
const skipReasons = {
  Missed: "could not start in time",
  Paused: "the job was paused",
  StillRunning: "the job was still running",
  ScheduleChanged: "the schedule was changed",
  Removed: "the job was removed",
  RecordLost: "the backend lost the job’s record",
  RanEarly: "a wrong clock had already run it",
};

const cancellation = "a cancellation by an operator";

const describeSkip = reason => skipReasons[reason] ?? reason;
const jobAddress = ({ id, set }) => set ? { name: id, set } : { name: id };
const jobLink = job => `#${new URLSearchParams(jobAddress(job))}`;
const labelOf = job => withoutOverrides(job.label);
const isOutage = () => Boolean(state.problems?.some(problem => problem.kind === "service_unreachable"));
const isRunning = job => job.last?.result === "Running";
const isCancelled = run => run.isCancelled && ["Failed", "Interrupted"].includes(run.result);

// The job whose details show is in the page's address, so that it can be shared.
function chosenJob() {
  const job = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  return job.name ? jobAddress({ id: job.name, set: job.set }) : null;
}

// The record of a runner that has died shows its run as running.
const asKnown = (job, run) => job.isRunAbandoned && run?.result === "Running" ? { ...run, result: "Unknown" } : run;

// No replica reports the job's code, and none has started its tick in time.
const isOrphan = job => !job.isRegistered && job.isUnattended && (!isRunning(job) || job.isRunAbandoned);

function jobCondition(job) {
  const problem = jobProblems[job.problem] ?? job.problem ?? (job.failedTickCount > 0 && counted(job.failedTickCount, "failed tick"));
  if (problem) return [`${job.isPaused ? "paused, " : ""}${problem}`, "bad"];
  if (isRunning(job) && !job.isRunAbandoned) return job.isPaused ? ["paused, but running", "warn"] : ["running", ""];
  if (job.isPaused) return ["paused", "warn"];
  if (isOrphan(job)) return ["no replica runs it", "warn"];
  if (!job.isRegistered) return ["no replica reports it", "warn"];
  if (!job.isEnabled) return ["switched off", "warn"];
  if (!job.expression) return ["not started yet", ""];
  if (job.isRequested) return ["run requested", ""];
  if (job.isRunAbandoned) return ["waits for a takeover", "warn"];
  if (job.isRetrying) return ["waits for a retry", "warn"];
  return job.last && isCancelled(job.last) ? ["cancelled", ""] : ["good", "good"];
}

function scheduleOf({ expression, timeZone }) {
  if (expression === "@never") return "only by hand";
  return timeZone && !expression.startsWith("@every") ? `${expression} (${timeZone})` : expression;
}

// Null if the run's process has ended without a result.
const millisecondsOf = run => run.result === "Running" ? Date.parse(state.now) - Date.parse(run.started) : run.milliseconds;
const durationOf = run => millisecondsOf(run) === null ? "" : span(Math.max(0, millisecondsOf(run)));
const longestOf = runs => Math.max(1, ...runs.map(millisecondsOf));

function resultOf(run) {
  if (run.result === "Unknown") return ["unknown: its leadership has ended", "warn"];
  if (run.result === "Running" && run.isCancelled) return ["is being cancelled", "warn"];
  if (isCancelled(run) && (run.error ?? cancellation) === cancellation) return ["cancelled", ""];
  if (isCancelled(run)) return [`cancelled; it had failed: ${run.error}${run.message ? `\n${run.message}` : ""}`, ""];
  const parts = [run.result.toLowerCase(), run.error && `: ${run.error}`, run.attempt > 1 && ` (attempt ${run.attempt})`, run.message && `\n${run.message}`];
  return [parts.filter(Boolean).join(""), { Failed: "bad", Interrupted: "warn" }[run.result] ?? ""];
}

// A bar for each run, the oldest on the left. Its height is the duration.
function putBars(node, runs) {
  rebuild(node, runs.map(run => [run.started, run.result, durationOf(run)]), () => {
    if (runs.length === 0) return [];
    const longest = longestOf(runs);
    const succeeded = runs.filter(run => run.result === "Succeeded").length;
    const ariaLabel = `${succeeded} of ${counted(runs.length, "run")} succeeded; the longest took ${span(longest)}`;
    const bars = create("div", { className: "bars", role: "img", ariaLabel });
    for (const run of runs) {
      const result = isCancelled(run) ? "Cancelled" : run.result;
      const bar = create("span", { className: result, title: `${moment(run.started)}: ${result.toLowerCase()} ${durationOf(run)}` });
      bar.style.height = `${100 * millisecondsOf(run) / longest}%`;
      bars.prepend(bar);
    }
    return [bars];
  });
}

function showJobs() {
  const { rows, tenantJobs, counts, isTruncated } = state.jobs;
  const total = state.jobs.total + tenantJobs;
  // The list has shrunk, and no longer has this page.
  if (rows.length === 0 && shown.offset > 0) return changeView({ offset: 0 });
  byId("job-section").hidden = total === 0 && !isTruncated;
  byId("jobs").hidden = rows.length === 0;
  byId("no-jobs").hidden = rows.length > 0 || total === 0;
  byId("jobs-truncated").hidden = !isTruncated;
  for (const input of byId("filters").elements) {
    const count = counts[input.value];
    put(input.nextElementSibling, count && !isOutage() ? number.format(count.jobs + count.tenants) : "");
  }

  putActions(byId("bulk-actions"), [runFailedTicks()]);
  // The button keeps its place, so that nothing moves when a tick fails. Unread jobs may have failed ticks too.
  byId("bulk-actions").classList.toggle("unused", !state.jobs.hasFailures && !state.problems?.some(problem => problem.kind === "jobs_unread"));

  const columns = ["name", "name wide", "wide", "number wide", "name wide", "wide", "wide", "", "actions wide"];
  const keyOf = ({ job, kind }) => [job.name, job.set, ["tenants", "more"].includes(kind) && kind].filter(Boolean).join("\n");
  fill(byId("job-rows"), rows.flatMap(linesOf), keyOf, columns, (cells, { job, kind, show }) => {
    if (cells[0].parentElement.className !== kind) cells[0].parentElement.className = kind;
    show(cells, job);
  });

  showPager(byId("pager"), state.jobs, shown.offset, pageSize, offset => changeView({ offset }));
}

// A job with tenants has a row for them all, rows for some of them, and one that leads to the rest.
function linesOf(job) {
  if (!job.tenants) return [{ job, kind: "", show: showJob }];
  const { found } = job.tenants;
  const rows = shown.search ? [] : job.tenants.rows;
  return [
    { job, kind: "tenants", show: showTenants },
    ...rows.map(tenant => ({ job: tenant, kind: "tenant", show: cells => showJob(cells, tenant, withoutOverrides(tenant.tenant)) })),
    rows.length > 0 && rows.length < found && { job, kind: "more", show: showMoreTenants },
  ].filter(Boolean);
}

const linkTo = (job, text) => create("a", { href: jobLink(job), textContent: text, title: labelOf(job) });

function showJob(cells, job, label = labelOf(job)) {
  const last = asKnown(job, job.last);
  rebuild(cells[0], [job.id, label], () => [linkTo(job, label)]);
  putClipped(cells[1], scheduleOf(job));
  putTime(cells[2], last?.started, job.expression ? "none yet" : "");
  put(cells[3], last && durationOf(last));
  const [result, kind] = ["Invalid", "Unreadable"].includes(job.problem) ? [job.note, "bad"] : last ? resultOf(last) : ["", ""];
  putClipped(cells[4], result);
  mark(cells[4], kind);
  if (last) cells[4].title += ` on ${last.runner}`;
  putBars(cells[5], job.timeline.map(run => asKnown(job, run)));
  putTime(cells[6], job.next, "");
  putMarked(cells[7], jobCondition(job));
  cells[7].title = job.note ?? "";
  putActions(cells[8], [job.expression && mainAction(job)], labelOf(job));
}

function tenantsCondition({ problem, isPaused, tenants: { total, problems, paused, unread } }) {
  if (problem === "Unreachable") return ["unknown", "bad"];
  if (problems > 0) return [`${isPaused ? "paused, " : ""}${needAttention(problems, "tenant")}`, "bad"];
  if (isPaused) return ["paused", "warn"];
  if (unread > 0) return [`${number.format(unread)} not read`, "warn"];
  if (total === 0) return ["no tenants", ""];
  return paused > 0 ? [`${counted(paused, "tenant")} paused`, "warn"] : ["good", "good"];
}

const activityOf = ({ failedTicks, running }) =>
  [failedTicks > 0 && counted(failedTicks, "failed tick"), running > 0 && `${number.format(running)} running`].filter(Boolean).join(", ");

function showTenants(cells, job) {
  const { total, found, failedTicks, lastStart } = job.tenants;
  const toggle = () => {
    if (!shown.unfolded.delete(job.id)) shown.unfolded.add(job.id);
    refresh();
  };
  rebuild(cells[0], job.name, () => [create("button", { type: "button", ariaLabel: `Tenants of ${labelOf(job)}`, onclick: toggle }), linkTo(job, labelOf(job))]);
  cells[0].firstChild.ariaExpanded = shown.unfolded.has(job.id);
  // A search lists each tenant in a row of its own.
  cells[0].firstChild.hidden = Boolean(shown.search);
  put(cells[1], job.problem === "Unreachable" ? "" : `${found < total ? `${number.format(found)} of ` : ""}${counted(total, "tenant")}`);
  putTime(cells[2], lastStart, "");
  putClipped(cells[4], activityOf(job.tenants));
  mark(cells[4], failedTicks > 0 ? "bad" : "");
  putTime(cells[6], job.next, "");
  putMarked(cells[7], tenantsCondition(job));
  putActions(cells[8], tenantJobActions(job, "Run all again"), labelOf(job));
}

function showMoreTenants(cells, { name, tenants }) {
  rebuild(cells[0], name, () => [create("button", { type: "button", onclick: () => showList(`${name}:`, shown.filter) })]);
  put(cells[0].firstChild, `Show all ${counted(tenants.found, "tenant")}`);
}
