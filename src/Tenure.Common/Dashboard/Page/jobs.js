// ---- The list of jobs, and the details of one

const maxBars = 100;
const jobProblems = {
  Unreadable: "record is damaged, or from a later version",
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

const describeSkip = reason => skipReasons[reason] ?? reason;
const jobAddress = ({ id, set }) => set ? { name: id, set } : { name: id };
const jobLink = job => `#${new URLSearchParams(jobAddress(job))}`;
const isRunning = job => job.last?.result === "Running";

// The job whose details show is in the page's address, so that it can be shared.
function chosenJob() {
  const job = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  return job.name ? jobAddress({ id: job.name, set: job.set }) : null;
}

// The record of a runner that has died shows its run as running.
const asKnown = (job, run) => job.isRunAbandoned && run?.result === "Running" ? { ...run, result: "Unknown" } : run;

// This replica lacks the job's code, and no other has started its tick in time.
const isOrphan = job => !job.isRegistered && job.isUnattended && (!isRunning(job) || job.isRunAbandoned);

function jobCondition(job) {
  if (job.problem === "Unreadable" && job.note) return ["record cannot be read", "bad"];
  if (job.problem) return [jobProblems[job.problem] ?? job.problem, "bad"];
  if (job.failedTicks.length > 0) return [`${job.isPaused ? "paused, " : ""}${counted(job.failedTicks.length, "failed tick")}`, "bad"];
  if (job.isPaused) return ["paused", "warn"];
  if (isOrphan(job)) return ["no replica runs it", "warn"];
  if (!job.isRegistered) return ["not on this replica", "warn"];
  if (!job.isEnabled) return ["off on this replica", ""];
  if (!job.expression) return ["not started yet", ""];
  if (job.isRequested) return ["run requested", ""];
  return job.isRetrying ? ["waits for a retry", "warn"] : ["good", "good"];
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
      const bar = create("span", { className: run.result, title: `${moment(run.started)}: ${run.result.toLowerCase()} ${durationOf(run)}` });
      bar.style.height = `${100 * millisecondsOf(run) / longest}%`;
      bars.prepend(bar);
    }
    return [bars];
  });
}

function showJobs() {
  const { rows, total, isTruncated } = state.jobs;
  // The list has shrunk, and no longer has this page.
  if (rows.length === 0 && shown.offset > 0) return changeView({ offset: 0 });
  byId("job-section").hidden = total === 0 && !isTruncated;
  byId("jobs").hidden = rows.length === 0;
  byId("no-jobs").hidden = rows.length > 0 || total === 0;
  byId("jobs-truncated").hidden = !isTruncated;
  for (const input of byId("filters").elements) put(input.nextElementSibling, number.format(state.jobs[input.value] ?? total));

  putActions(byId("bulk-actions"), [runFailedTicks()]);
  // The button keeps its place, so that nothing moves when a tick fails. Unread jobs may have failed ticks too.
  byId("bulk-actions").classList.toggle("unused", state.jobs.failedTicks === 0 && !state.problems?.some(problem => problem.kind === "jobs_unread"));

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
  const { rows, found } = job.tenants;
  return [
    { job, kind: "tenants", show: showTenants },
    ...rows.map(tenant => ({ job: tenant, kind: "tenant", show: cells => showJob(cells, tenant, tenantOf(tenant, job)) })),
    rows.length > 0 && rows.length < found && { job, kind: "more", show: showMoreTenants },
  ].filter(Boolean);
}

const tenantOf = (tenant, job) => tenant.name.startsWith(`${job.name}:`) ? tenant.name.slice(job.name.length + 1) : tenant.name;

function showJob(cells, job, label = job.name) {
  const last = asKnown(job, job.last);
  rebuild(cells[0], [job.id, label], () => [create("a", { href: jobLink(job), textContent: withoutOverrides(label), title: job.name })]);
  putClipped(cells[1], scheduleOf(job));
  putTime(cells[2], last?.started, job.expression ? "none yet" : "");
  put(cells[3], last && durationOf(last));
  const [result, kind] = job.problem === "Invalid" ? [job.note, "bad"] : last ? resultOf(last) : ["", ""];
  putClipped(cells[4], result);
  mark(cells[4], kind);
  if (last) cells[4].title += ` on ${last.runner}`;
  putBars(cells[5], job.timeline.map(run => asKnown(job, run)));
  putTime(cells[6], job.next, "");
  putMarked(cells[7], jobCondition(job));
  cells[7].title = job.note ?? "";
  putActions(cells[8], [job.expression && mainAction(job)], job.name);
}

function tenantsCondition({ problem, tenants: { found, problems, paused, unread } }) {
  if (problem === "Unreachable") return ["unknown", "bad"];
  if (problems > 0) return [counted(problems, "problem"), "bad"];
  if (unread > 0) return [`${number.format(unread)} not read`, "warn"];
  return paused > 0 ? [paused === found ? "paused" : `${number.format(paused)} paused`, "warn"] : ["good", "good"];
}

function showTenants(cells, job) {
  const { found, running, failedTicks, lastStart } = job.tenants;
  const toggle = () => {
    if (!shown.unfolded.delete(job.name)) shown.unfolded.add(job.name);
    refresh();
  };
  rebuild(cells[0], job.name, () => [create("button", { type: "button", textContent: job.name, onclick: toggle })]);
  cells[0].firstChild.ariaExpanded = shown.unfolded.has(job.name);
  put(cells[1], counted(found, "tenant"));
  putTime(cells[2], lastStart, "");
  putClipped(cells[4], [failedTicks > 0 && counted(failedTicks, "failed tick"), running > 0 && `${number.format(running)} running`].filter(Boolean).join(", "));
  mark(cells[4], failedTicks > 0 ? "bad" : "");
  putTime(cells[6], job.next, "");
  putMarked(cells[7], tenantsCondition(job));
  putActions(cells[8], [failedTicks > 0 && { ...runFailedTicks(job), label: "Run all again" }], job.name);
}

function showMoreTenants(cells, { name, tenants }) {
  rebuild(cells[0], name, () => [create("button", { type: "button", onclick: () => showList(`${name}:`, shown.filter) })]);
  put(cells[0].firstChild, `Show all ${counted(tenants.found, "tenant")}`);
}

function showJobDetails(chosen, { value: details, error }) {
  put(byId("job-name"), details?.job.name ?? chosen.name);
  putOrHide(byId("job-error"), error);
  byId("job-content").hidden = !details;
  if (byId("job").hidden) {
    byId("job").hidden = false;
    scrollTo(0, 0);
    byId("job-name").focus();
  }
  if (!details) return;
  putActions(byId("job-actions"), jobActions(details));
  showFacts(details);
  const runs = details.runs.map(run => asKnown(details.job, run));
  showFailedTicks(details.job, runs);
  showSkips(details);
  showOutputs(details.job, runs);
  showRuns(details.job, runs);
}

// Gives the focus back to the link that has opened the details.
function closeJobDetails() {
  if (byId("job").hidden) return;
  byId("job").hidden = true;
  if (document.activeElement === byId("search")) return;
  [...byId("job-rows").querySelectorAll("a")].find(link => link.title === byId("job-name").textContent)?.focus();
}

function showFacts({ job, lastSuccess, skipped, pendingReruns }) {
  const inFull = time => `${relative(time)} (${moment(time)})`;
  const facts = [
    ["Condition", ...jobCondition(job)],
    job.problem ? ["Problem", job.note, "bad"] : ["Note", job.note, "warn"],
    ["Schedule", scheduleOf(job)],
    ["Next run", job.next && inFull(job.next)],
    ["Ticks to run again", pendingReruns.map(moment).join(" · ")],
    ["Last success", job.expression && (lastSuccess ? inFull(lastSuccess) : "none yet")],
    ["Skipped", Object.entries(skipped).map(([reason, count]) => `${counted(count, "tick")}: ${describeSkip(reason)}`).join(" · ")],
    ["Job set", job.set],
  ].filter(([, text]) => text);
  const parts = facts.flatMap(([term, text, kind]) => [{ tag: "dt", term, text: term }, { tag: "dd", term, text, kind }]);
  reconcile(byId("job-facts"), parts, ({ tag, term }) => tag + term, ({ tag }) => create(tag, { className: "condition" }),
    (node, { text, kind }) => putMarked(node, [text, kind ?? ""]));
}

function showFailedTicks(job, runs) {
  byId("job-failures").hidden = job.failedTicks.length === 0;
  fill(byId("failure-rows"), job.failedTicks, tick => tick, ["", "actions"], (cells, tick) => {
    putMoment(cells[0], tick);
    putActions(cells[1], [runAgain(job, tick, "Run again", runs)], moment(tick));
  });
}

function showSkips({ job, skips }) {
  byId("job-skips").hidden = skips.length === 0;
  fill(byId("skip-rows"), skips, skip => `${skip.first} ${skip.reason}`, ["", "wide", "number", "", "actions"], (cells, skip) => {
    putMoment(cells[0], skip.first);
    putMoment(cells[1], skip.last);
    put(cells[2], number.format(skip.count));
    put(cells[3], describeSkip(skip.reason));
    putActions(cells[4], [skip.count === 1 ? runAgain(job, skip.last, "Run") : runPastTick(job, skip.first)], moment(skip.first));
  });
}

function triggerOf(run) {
  if (run.isRerun) return "run again";
  return run.isManual ? "by hand" : "schedule";
}

function showRuns(job, runs) {
  byId("job-runs").hidden = runs.length === 0;
  if (runs.length === 0) return;
  const recent = runs.slice(0, maxBars);
  putBars(byId("job-timeline"), recent);
  put(byId("job-scale"), `${counted(recent.length, "run")} since ${moment(recent.at(-1).started)}. `
    + `The highest bar is ${span(longestOf(recent))}, and striped runs did not succeed.`);

  const newestOfTick = new Map(runs.toReversed().map(run => [run.tick, run]));
  const columns = ["", "wide", "number wide", "name wide", "wide", "name message", "actions"];
  fill(byId("run-rows"), runs, runKey, columns, (cells, run) => {
    putMoment(cells[0], run.tick);
    putTime(cells[1], run.started, "");
    put(cells[2], durationOf(run));
    put(cells[3], withoutAddress(run.runner));
    put(cells[4], triggerOf(run));
    putMarked(cells[5], resultOf(run));
    const isUnfinished = newestOfTick.get(run.tick) === run && ["Failed", "Interrupted"].includes(run.result);
    putActions(cells[6], [isUnfinished && runAgain(job, run.tick, "Run again", runs)], moment(run.tick));
  });
}
