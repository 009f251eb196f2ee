// ---- The details of one job, or of all tenants of a job

const maxBars = 100;
const maxRecordedRuns = 20;

function showJobDetails(chosen, { value: details, error }) {
  put(byId("job-name"), details ? labelOf(details.job) : withoutOverrides(chosen.name));
  putOrHide(byId("job-error"), error);
  byId("job-content").hidden = !details;
  if (byId("job").hidden) {
    byId("job").hidden = false;
    scrollTo(0, 0);
    byId("job-name").focus();
  }
  if (!details) return;
  putActions(byId("job-actions"), jobActions(details));
  showFacts(details.job.tenants ? factsOfTenants(details) : factsOf(details));
  showTenantList(details.job);
  const runs = details.runs.map(run => asKnown(details.job, run));
  showFailedTicks(details);
  showSkips(details);
  showOutputs(details.job, runs);
  showRuns(details, runs);
}

// Gives the focus back to the link that has opened the details.
function closeJobDetails() {
  if (byId("job").hidden) return;
  byId("job").hidden = true;
  if (document.activeElement === byId("search")) return;
  [...byId("job-rows").querySelectorAll("a")].find(link => link.title === byId("job-name").textContent)?.focus();
}

const inFull = time => `${relative(time)} (${moment(time)})`;

const describeSkipped = skipped =>
  Object.entries(skipped).map(([reason, count]) => `${counted(count, "tick")}: ${describeSkip(reason)}`).join(" · ");

const factsOfTenants = ({ job, skipped }) => [
  ["Condition", ...tenantsCondition(job)],
  ["Problem", job.note, "bad"],
  ["Tenants", job.problem !== "Unreachable" && number.format(job.tenants.total)],
  ["Runs", activityOf(job.tenants)],
  ["Last run", job.tenants.lastStart && inFull(job.tenants.lastStart)],
  ["Next run", job.next && inFull(job.next)],
  ["Skipped", describeSkipped(skipped)],
  ["Job set", job.set],
];

function factsOf({ job, runs, lastSuccess, skipped, pendingReruns }) {
  return [
    ["Condition", ...jobCondition(job)],
    ["Pause", job.isPausedWithJob && `with all tenants of ${withoutOverrides(job.tenantOf)}`, "warn"],
    job.problem ? ["Problem", job.note, "bad"] : ["Note", job.note, "warn"],
    ["Retry", job.isPaused && job.isRetrying && `the pause holds back that of the tick of ${moment(job.last.tick)}; Run now starts it`, "warn"],
    ["Schedule", scheduleOf(job)],
    ["Next run", job.next && inFull(job.next)],
    ["Ticks to run again", pendingReruns.map(moment).join(" · ")],
    ["Last success", job.expression && (lastSuccess ? inFull(lastSuccess) : runs.some(run => run.result === "Succeeded") ? "only of a past tick" : "none yet")],
    ["Skipped", describeSkipped(skipped)],
    ["Job set", job.set],
  ];
}

function showFacts(facts) {
  const parts = facts.filter(([, text]) => text).flatMap(([term, text, kind]) => [{ tag: "dt", term, text: term }, { tag: "dd", term, text, kind }]);
  reconcile(byId("job-facts"), parts, ({ tag, term }) => tag + term, ({ tag }) => create(tag, { className: "condition" }),
    (node, { text, kind }) => putMarked(node, [text, kind ?? ""]));
}

function showTenantList(job) {
  rebuild(byId("job-parent"), [job.tenantOf, job.set], () =>
    job.tenantOf ? [" · ", linkTo({ id: job.tenantOf, label: job.tenantOf, set: job.set }, `All tenants of ${withoutOverrides(job.tenantOf)}`)] : []);
  const { rows = [], total = 0 } = job.tenants ?? {};
  byId("job-tenants").hidden = rows.length === 0;
  fill(byId("tenant-rows"), rows, tenant => tenant.id, ["name", "wide", "name wide", "", "actions"], (cells, tenant) => {
    rebuild(cells[0], [tenant.id, tenant.tenant], () => [linkTo(tenant, withoutOverrides(tenant.tenant))]);
    putTime(cells[1], tenant.last?.started, "");
    putMarked(cells[2], tenant.last ? resultOf(asKnown(tenant, tenant.last)) : ["", ""]);
    putMarked(cells[3], jobCondition(tenant));
    putActions(cells[4], [tenant.expression && mainAction(tenant)], labelOf(tenant));
  });
  putOrHide(byId("all-tenants"), rows.length < total ? `Show all ${counted(total, "tenant")}` : "");
  byId("all-tenants").onclick = () => showList(`${job.name}:`, "all");
}

function stateOf(range, job) {
  if (range.isRequested) return [job.isPaused ? "waits for the end of the pause" : "waits to run again", ""];
  return range.isInDoubt ? ["in doubt: another run may have done the work", "warn"] : ["undone", "bad"];
}

function showFailedTicks(details) {
  const { job, failedRanges } = details;
  byId("job-failures").hidden = failedRanges.length === 0;
  fill(byId("failure-rows"), failedRanges, range => range.first, ["", "wide", "number", "", "actions"], (cells, range) => {
    putMoment(cells[0], range.first);
    putMoment(cells[1], range.last);
    put(cells[2], number.format(range.count));
    putMarked(cells[3], stateOf(range, job));
    const isSingle = range.count === 1 && !job.tenants;
    const run = isSingle ? runAgain(details, range.first, "Run again") : onTicks(job, "run-again", "Run again", range);
    putActions(cells[4], [!range.isRequested && run, onTicks(job, "dismiss", "Dismiss", range)], moment(range.first));
  });
}

function runSkipped(details, skip) {
  if (skip.reason === "Paused") return onTicks(details.job, "run-paused", "Run", skip);
  if (details.job.tenants) return null;
  return skip.count === 1 ? runAgain(details, skip.last, "Run") : runPastTick(details, "Run a past tick", skip.first);
}

function showSkips(details) {
  const { job, pausedTicks } = details;
  const skips = pausedTicks ? [pausedTicks, ...details.skips] : details.skips;
  byId("job-skips").hidden = skips.length === 0;
  fill(byId("skip-rows"), skips, skip => `${skip.first} ${skip.reason}`, ["", "wide", "number", "", "actions"], (cells, skip) => {
    putMoment(cells[0], skip.first);
    putMoment(cells[1], skip.last);
    put(cells[2], number.format(skip.count));
    put(cells[3], skip === pausedTicks ? "the job is paused; you can run them after the pause" : describeSkip(skip.reason));
    putActions(cells[4], [skip !== pausedTicks && runSkipped(details, skip)], moment(skip.first));
  });
}

function triggerOf(run) {
  if (run.isRerun) return "run again";
  return run.isManual ? "by hand" : "schedule";
}

function showRuns(details, runs) {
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
    const hasEnded = newestOfTick.get(run.tick) === run && ["Failed", "Interrupted", "Succeeded"].includes(run.result);
    const action = run.result === "Succeeded" ? runPastTick(details, "Repeat …", run.tick) : runAgain(details, run.tick, "Run again");
    putActions(cells[6], [hasEnded && action], moment(run.tick));
  });
}
