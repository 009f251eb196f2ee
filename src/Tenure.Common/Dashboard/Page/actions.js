// ---- An operator's actions. Each needs a confirmation, because the rows can move under the pointer.
// An action has a label, a path and a body to post, a text that explains it, and perhaps a field for the user to fill.

// Longer than the application waits for its backend.
const actionTimeout = 40_000;
const bulkTimeout = 610_000;
let openAction = null;
let noticeTimer = 0;

const canAct = () => state.isReadOnly === false;

const onJob = (job, verb, label, text, values) =>
  ({ label, text, name: job.name, path: `jobs/${verb}`, body: { ...jobAddress(job), ...values } });
const onGroup = (group, verb, label, text, values) =>
  ({ label, text, name: group.name, path: `groups/${verb}`, body: { name: group.name, ...values } });

const runNow = job => onJob(job, "run", "Run now", job.isRetrying
  ? "The tick that waits for its retry starts now."
  : "The run is a tick of its own, with the present time, unless a planned tick starts first. It does not make up for a failed tick.");
const cancelRun = job => onJob(job, "cancel", "Cancel run",
  "The run in progress, or else the retry or past tick that waits, is cancelled. No further attempt follows, "
  + "and it is not added to the failed ticks.");
// The error may say that a part of the failed run's effect has stayed.
function runAgain(job, tick, label, runs = [job.last]) {
  const error = runs.find(run => run?.tick === tick)?.error;
  const text = `The tick of ${moment(tick)} runs with its own time.${error ? ` Its last run has failed: ${error}` : ""}`;
  return onJob(job, "run-again", label, text, { tick });
}

const runPastTick = (job, tick) => ({
  ...onJob(job, "run-again", "Run a past tick",
    "The tick runs with its own time. If an atomic job or a claim has committed it, that transaction is skipped. "
    + "Anything else happens again, also what another scheduler did before this job existed."),
  field: { name: "tick", label: "Its time, such as 2027-01-31T02:30:00+01:00", value: tick ?? "" },
});

// Without a job, it applies to the whole application.
const runFailedTicks = job => ({
  label: "Run all failed ticks again",
  text: "Counting the failed ticks …",
  name: job?.name ?? state.application,
  path: "failed-ticks/run-again",
  body: job ? jobAddress(job) : {},
  isBulk: true,
});

const ticksOfJobs = ({ ticks, jobs }) => `${counted(ticks, "failed tick")} of ${counted(jobs, "job")}`;

function showBulkResult(text, { omittedJobs, omissions }) {
  put(byId("confirm-text"), omittedJobs > 0 ? `${text} Ticks of ${counted(omittedJobs, "job")} are left out:` : text);
  byId("confirm-omissions").replaceChildren(...omissions.map(({ reason, jobs, example }) =>
    create("li", { textContent: `${example}${jobs > 1 ? ` and ${number.format(jobs - 1)} more` : ""}: ${reason}` })));
}

async function countFailedTicks(action) {
  const { value: count, error } = await post("failed-ticks/count", action.body, bulkTimeout);
  if (openAction !== action) return;
  if (error) {
    put(byId("confirm-text"), "Nothing was requested.");
    return putOrHide(byId("confirm-error"), error);
  }
  showBulkResult(count.ticks > 0 ? `${ticksOfJobs(count)} will run again, each with its own time.` : "No failed tick can run again.", count);
  action.body = { ...action.body, failedUntil: count.failedUntil };
  put(byId("confirm-submit"), `Run ${counted(count.ticks, "tick")} again`);
  byId("confirm-submit").ariaDisabled = count.ticks === 0;
}

const dismissFailures = job => onJob(job, "dismiss", "Dismiss failures",
  "The failed ticks, and any lost ones, stay undone, and are no longer reported. The history keeps them."
  + (job.failedTicks.length > 1 ? ` This applies to all ${job.failedTicks.length}, since ${moment(job.failedTicks.at(-1))}.` : ""));

const removeJob = job => onJob(job, "remove", "Remove",
  "The job leaves all lists, and its runs and error messages are cleared. This cannot be undone. "
  + "Its code or its tenant must be gone from all replicas.");

// "Run now" would clear a failing job's problem, and leave its failed tick undone.
function mainAction(job) {
  if (isRunning(job)) return cancelRun(job);
  if (job.failedTicks.length > 0) return runAgain(job, job.failedTicks[0], "Run again");
  return job.problem === "Failing" && job.last.result !== "Succeeded" ? runAgain(job, job.last.tick, "Run again") : runNow(job);
}

function jobActions({ job, pendingReruns }) {
  if (!job.expression) return [];
  return [
    job.failedTicks.length === 1 && runAgain(job, job.failedTicks[0], "Run the failed tick again"),
    job.failedTicks.length > 1 && runFailedTicks(job),
    runNow(job),
    runPastTick(job, job.last?.tick),
    job.isPaused
      ? onJob(job, "resume", "Resume", "The schedule applies again. The ticks of the pause do not run.")
      : onJob(job, "pause", "Pause", "No replica starts a planned tick until you resume the job. A run in progress goes on."),
    {
      ...onJob(job, "rename", "Rename", "The job keeps its history and its fence, and its former name goes on working."),
      field: { name: "newName", label: "New name", value: job.name },
    },
    { ...removeJob(job), closesDetails: true },
    (isRunning(job) || job.isRetrying || pendingReruns.length > 0) && cancelRun(job),
    (job.failedTicks.length > 0 || job.problem === "Failing") && dismissFailures(job),
    job.problem === "InFuture" && onJob(job, "reset", "Reset", "The job counts from now. Ticks that a wrong clock has started will start again."),
  ];
}

const releaseName = (group, key) => ({
  ...onGroup(group, "release", "Release",
    "Its work starts again now. If the cause is not fixed, it may crash another replica.", { key }),
  name: withoutOverrides(key),
});

function groupActions(group, count) {
  return [
    group.names && onGroup(group, "refresh", "Refresh names", "All members read their lists of names now."),
    group.canGrow && {
      ...onGroup(group, "grow", "Grow", "Some keys move to new partitions, and no fence separates a key’s old partition from its new one. A group cannot shrink."),
      field: { name: "count", label: "Number of partitions", type: "number", value: count },
    },
    count > 0 && {
      ...onGroup(group, "raise-tokens", "Raise tokens", "For fences that know higher tokens than the group does. Work with a lower token restarts."),
      field: { name: "token", label: "The fences’ highest token", pattern: "[0-9]+" },
    },
  ];
}

function memberActions(group, { name, seat, isDraining }, unowned) {
  if (seat === nobody) return [];
  const member = { member: name, seat };
  const things = group.names ? "names" : "partitions";
  return [
    isDraining
      ? onGroup(group, "resume", "Resume", `${name} takes ${things} again.`, member)
      : onGroup(group, "drain", "Drain", `${name} gives its ${things} away, and takes none until you resume it.`, member),
    group.hasReplicas && unowned.length > 0 && {
      ...onGroup(group, "choose-owner", "Make owner", `${name} gets a partition without an owner. Confirmed data that it lacks is lost.`, member),
      field: { name: "partition", label: "Partition", type: "number", value: unowned[0] },
    },
  ];
}

// A button stays the same element when its action changes, so that it keeps the focus.
function putActions(node, candidates, subject) {
  const actions = canAct() ? candidates.filter(Boolean) : [];
  while (node.children.length > actions.length) node.lastChild.remove();
  actions.forEach((action, index) => {
    const button = node.children[index] ?? node.appendChild(create("button", { type: "button" }));
    put(button, action.label);
    if (subject) button.ariaLabel = `${action.label}: ${subject}`;
    button.onclick = () => confirmAction({ ...action });
  });
}

function confirmAction(action) {
  openAction = action;
  put(byId("confirm-title"), `${action.label}: ${action.name}`);
  put(byId("confirm-text"), action.text);
  put(byId("confirm-submit"), action.label);
  byId("confirm-submit").ariaDisabled = Boolean(action.isBulk);
  byId("confirm-omissions").replaceChildren();
  byId("confirm-error").hidden = true;
  byId("confirm-field").replaceChildren();
  if (action.field) {
    const { label, ...input } = action.field;
    byId("confirm-field").appendChild(create("label")).append(label, create("input", { required: true, autocomplete: "off", ...input }));
  }
  byId("confirm").showModal();
  if (action.isBulk) countFailedTicks(action);
}

const post = (path, body, timeout) => request(path, {
  method: "POST",
  headers: { "Content-Type": "application/json" },
  body: JSON.stringify(body),
  // With the page's own policy, some browsers would hide the request's origin.
  referrerPolicy: "same-origin",
  signal: AbortSignal.timeout(timeout),
});

async function submitAction(event) {
  event.preventDefault();
  const action = openAction;
  const button = byId("confirm-submit");
  if (button.ariaDisabled === "true") return;
  button.ariaDisabled = true;
  const body = { ...action.body, ...Object.fromEntries(new FormData(event.target)) };
  const { value: result, error } = await post(action.path, body, action.isBulk ? bulkTimeout : actionTimeout);
  const outcome = result ? `Requested ${ticksOfJobs(result)}.` : `“${action.label}” was accepted for ${action.name}.`;

  // The user may have closed the dialog while the request was under way.
  if (byId("confirm").open && openAction === action) {
    if (result?.omittedJobs > 0) {
      put(button, "Requested");
      return showBulkResult(outcome, result);
    }
    button.ariaDisabled = false;
    if (error) return putOrHide(byId("confirm-error"), error);
    byId("confirm").close();
    if (action.closesDetails) location.hash = "";
  }
  notify(error ?? (result?.omittedJobs > 0 ? `${outcome} Others were left out.` : outcome));
}

function notify(text) {
  put(byId("notice"), text);
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => put(byId("notice"), ""), 10_000);
  refresh();
}

byId("confirm-form").addEventListener("submit", submitAction);
byId("confirm-close").addEventListener("click", () => byId("confirm").close());
