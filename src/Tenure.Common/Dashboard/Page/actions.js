// ---- An operator's actions. Each needs a confirmation, because the rows can move under the pointer.
// An action has a label, a path and a body to post, a text that explains it, and perhaps fields for the user to fill.
// That of a job has the version that the user saw, so it does nothing if its subject has changed, and nothing a second time.

// Longer than the application waits for its backend.
const actionTimeout = 40_000;
const bulkTimeout = 610_000;
const servedConsent = "Another run may have done this work. Run it anyway, although its period may get a second effect.";
const consentBox = byId("confirm-consent").querySelector("input");
let openAction = null;
let noticeTimer = 0;

const canAct = () => state.isReadOnly === false;

const onJob = (job, verb, label, text, values) =>
  ({ label, text, name: labelOf(job), path: `jobs/${verb}`, body: { ...jobAddress(job), expected: job.version ?? undefined, ...values } });
const onGroup = (group, verb, label, text, values) =>
  ({ label, text, name: group.name, path: `groups/${verb}`, body: { name: group.name, ...values } });

const runNow = job => onJob(job, "run", "Run now", job.isRetrying
  ? `The tick of ${moment(job.last.tick)}, which waits for its retry, starts now.`
  : "The run is a tick of its own, with the present time, unless a planned tick starts first. It does not make up for a failed tick.");

const cancelRun = job => onJob(job, "cancel", "Cancel run",
  (isRunning(job) ? `The run that started at ${moment(job.last.started)} is cancelled.`
    : job.isRetrying ? `The retry of the tick of ${moment(job.last.tick)} is cancelled.`
      : "The first past tick that waits is cancelled, and so is the request for a range.")
  + " No further attempt follows, and it is not added to the failed ticks.");

// The error may say that a part of the failed run's effect has stayed.
function runAgain(details, tick, label) {
  const error = details.runs.find(run => run.tick === tick)?.error;
  const text = `The tick of ${moment(tick)} runs with its own time.${error ? ` Its last run has failed: ${error}` : ""}`;
  return { ...onJob(details.job, "run-again", label, text, { tick }), consentFor: () => doubtAbout(details, tick) };
}

// Returns why a run of this tick may repeat its effect, or null if the tick is known to be undone.
function doubtAbout({ runs, skips, failedRanges }, tick) {
  const time = Date.parse(tick);
  const covers = range => Date.parse(range.first) <= time && time <= Date.parse(range.last);
  const own = runs.filter(run => Date.parse(run.tick) === time);
  const listed = failedRanges.find(covers), skip = skips.find(covers);
  if (own.some(run => isCancelled(run) && (run.error ?? cancellation) === cancellation))
    return "This tick was cancelled, but its work may have finished. Run it anyway.";
  if (listed) return listed.isInDoubt ? servedConsent : null;
  if (own.some(run => run.result === "Succeeded")) return "This tick has succeeded. Run it a second time.";
  const knowsAllRuns = runs.length < maxRecordedRuns || Date.parse(runs.at(-1).started) <= time;
  const isUndone = own.length > 0 || (skip && knowsAllRuns && !["RecordLost", "RanEarly"].includes(skip.reason));
  return isUndone ? null : "This tick may have succeeded already. Run it anyway.";
}

const runPastTick = (details, label, tick) => ({
  ...onJob(details.job, "run-again", label,
    "The tick runs with its own time, and repeats whatever it has done before, also under another scheduler. "
    + "Only a transaction that an atomic job or a claim has committed is not repeated."),
  fields: [{ name: "tick", label: `Its planned time with an offset, such as ${details.job.last?.tick ?? "2026-01-31T02:30:00+01:00"}`, value: tick ?? "" }],
  consentFor: value => value.trim() ? doubtAbout(details, value.trim()) : null,
});

// An action on many ticks. Its dialog first counts them, and again after each change of the range or the consent.
const bulkVerbs = {
  "run-again": { noun: "failed tick", outlook: "will run again", button: ticks => `Run ${ticks} again`, done: "Requested" },
  "run-paused": { noun: "paused tick", outlook: "will run", button: ticks => `Run ${ticks}`, done: "Requested" },
  dismiss: { noun: "failed tick", outlook: "will stay undone, and unreported", button: ticks => `Dismiss ${ticks}`, done: "Dismissed" },
};

// Without a job, it applies to the whole application. In the list, it applies to what the search has found.
function onTicks(job, verb, label, { first = "", last = "" } = {}) {
  const search = chosenJob() ? "" : shown.search;
  return {
    label,
    name: `${job ? labelOf(job) : state.application}${search && `, as far as “${search}” matches`}`,
    path: `failed-ticks/${verb}`,
    body: { ...job && jobAddress(job), search, action: verb },
    bulk: bulkVerbs[verb],
    fields: [
      { name: "from", label: "From a time, such as 2027-01-31T02:30:00Z", value: first, placeholder: "the oldest", required: false },
      { name: "to", label: "Up to a time", value: last, placeholder: "the newest", required: false },
    ],
  };
}

const runFailedTicks = job => onTicks(job, "run-again", "Run all failed ticks again");
const withoutFlags = text => text.replace(/ \([^()]*--allow-repeats\)/, "");

const describeBulk = ({ done, noun }, { ticks }) =>
  ticks > 0 ? `${done} ${counted(ticks, noun)}.` : "Nothing was done: the ticks have changed since the count.";

function showBulkResult(text, { omittedJobs, omissions }) {
  put(byId("confirm-text"), omittedJobs > 0 ? `${text} Ticks of these jobs are left out:` : text);
  byId("confirm-omissions").replaceChildren(...omissions.map(({ reason, jobs, example }) =>
    create("li", { textContent: `${example}${jobs > 1 ? ` and ${number.format(jobs - 1)} more` : ""}: ${withoutFlags(reason)}` })));
}

function countTicks(action, delay) {
  showBulkResult("Counting the ticks …", { omissions: [] });
  byId("confirm-submit").ariaDisabled = true;
  byId("confirm-error").hidden = true;
  clearTimeout(action.timer);
  const timer = action.timer = setTimeout(async () => {
    const { value: count, error } = await post("failed-ticks/count", bodyOf(action), bulkTimeout);
    if (openAction !== action || action.timer !== timer) return;
    if (!error) return showCount(action, count);
    put(byId("confirm-text"), "Nothing was done.");
    putOrHide(byId("confirm-error"), error);
  }, delay);
}

function showCount(action, count) {
  const { noun, outlook, button } = action.bulk;
  showBulkResult(count.ticks > 0 ? `${counted(count.ticks, noun)} ${outlook}.` : `This applies to no ${noun}.`, count);
  const consent = `Also run ${counted(count.ticksInDoubt, "tick")} in doubt. A period may get a second effect.`;
  if (!consentBox.checked) askForConsent(count.ticksInDoubt > 0 && consent, false);
  action.body = { ...action.body, failedUntil: count.failedUntil };
  put(byId("confirm-submit"), button(counted(count.ticks, "tick")));
  byId("confirm-submit").ariaDisabled = count.ticks === 0;
}

const dismissFailures = job => onJob(job, "dismiss", "Dismiss failures",
  (job.failedTickCount === 0 ? "The failures so far are no longer reported."
    : job.failedTickCount === 1 ? `The failed tick of ${moment(job.failedTicks[0])} stays undone, and is no longer reported.`
      : `The ${counted(job.failedTickCount, "failed tick")} up to ${moment(job.failedTicks[0])} stay undone, and are no longer reported.`)
  + " The same holds for any lost ticks, but not for later failures. The history keeps them.");

function pauseOrResume(job) {
  if (job.tenants) {
    return job.isPaused
      ? onJob(job, "resume", "Resume all", "Tenants with a pause of their own stay paused. The ticks of the pause run only on request.")
      : onJob(job, "pause", "Pause all", "No planned tick or retry starts for any tenant, also a new one, until you resume the job. Runs in progress go on.");
  }
  if (job.isPausedWithJob) return onJob(job, "pause", "Keep paused", "This tenant stays paused when you resume the whole job.");
  return job.isPaused
    ? onJob(job, "resume", "Resume", "The schedule applies again. The ticks of the pause run only on request.")
    : onJob(job, "pause", "Pause", "No replica starts a planned tick or a retry until you resume the job. A run in progress goes on.");
}

const tenantJobActions = (job, label) =>
  [job.expression && pauseOrResume(job), job.tenants.failedTicks + job.tenants.retrying > 0 && onTicks(job, "run-again", label)];

const removeJob = job => onJob(job, "remove", "Remove",
  "The job leaves all lists, and its runs and error messages are cleared. This cannot be undone. "
  + "Its code or its tenant must be gone from all replicas.");

// "Run now" would clear a failing job's problem, and leave its failed tick undone.
function mainAction(job) {
  if (isRunning(job)) return cancelRun(job);
  const hasFailed = job.problem === "Failing" && job.last && job.last.result !== "Succeeded" && !job.last.isCancelled;
  const tick = job.failedTicks[0] ?? (hasFailed && job.last.tick);
  // A row does not show whether its tick is in doubt. The application then asks for consent.
  const known = { job, runs: job.last ? [job.last] : [], skips: [], failedRanges: [{ first: tick, last: tick }] };
  return tick ? runAgain(known, tick, "Run again") : runNow(job);
}

function jobActions(details) {
  const { job, pendingReruns, failedRanges, skips } = details;
  const runPaused = skips.some(skip => skip.reason === "Paused") && onTicks(job, "run-paused", "Run the paused ticks");
  const dismissAll = job.tenants?.failedTicks > 0 && onTicks(job, "dismiss", "Dismiss failures");
  if (job.tenants) return [...tenantJobActions(job, "Run all failed ticks again"), runPaused, dismissAll];
  if (!job.expression) return [];
  return [
    job.failedTickCount === 1 && runAgain(details, job.failedTicks[0], "Run the failed tick again"),
    job.failedTickCount > 1 && runFailedTicks(job),
    runPaused,
    runNow(job),
    runPastTick(details, "Run a past tick"),
    pauseOrResume(job),
    !job.tenantOf && {
      ...onJob(job, "rename", "Rename", "The job keeps its history and its fence, and its former name goes on working."),
      fields: [{ name: "newName", label: "New name", value: job.name }],
    },
    { ...removeJob(job), closesDetails: true },
    (isRunning(job) || job.isRetrying || pendingReruns.length > 0 || failedRanges.some(range => range.isRequested)) && cancelRun(job),
    (job.failedTickCount > 0 || job.problem === "Failing") && dismissFailures(job),
    job.problem === "InFuture" && onJob(job, "reset", "Reset", "The job counts from now. It skips the ticks that a wrong clock has started early."),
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
      fields: [{ name: "count", label: "Number of partitions", type: "number", value: count }],
    },
    count > 0 && {
      ...onGroup(group, "raise-tokens", "Raise tokens", "For fences that know higher tokens than the group does. Work with a lower token restarts."),
      fields: [{ name: "token", label: "The fences’ highest token", pattern: "[0-9]+" }],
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
      fields: [{ name: "partition", label: "Partition", type: "number", value: unowned[0] }],
    },
  ];
}

// A button keeps its meaning. If another action takes its place, the focus goes to their container, where no key starts anything.
function putActions(node, candidates, subject) {
  const actions = canAct() ? candidates.filter(Boolean) : [];
  const hadFocus = node.contains(document.activeElement);
  reconcile(node, actions, ({ label, body }) => `${label} ${body.tick}`, () => create("button", { type: "button" }), (button, action) => {
    put(button, action.label);
    if (subject) button.ariaLabel = `${action.label}: ${subject}`;
    button.onclick = () => confirmAction({ ...action });
  });
  if (!hadFocus || node.contains(document.activeElement)) return;
  node.tabIndex = -1;
  node.focus();
}

// Nobody repeats an effect with Enter alone.
function askForConsent(text, isRequired = true) {
  consentBox.checked = false;
  consentBox.required = Boolean(text) && isRequired;
  put(consentBox.nextElementSibling, text || "");
  byId("confirm-consent").hidden = !text;
}

const bodyOf = action =>
  ({ ...action.body, ...Object.fromEntries(new FormData(byId("confirm-form"))), ...(consentBox.checked && { allowRepeats: true }) });

function confirmAction(action) {
  openAction = action;
  put(byId("confirm-title"), `${action.label}: ${action.name}`);
  put(byId("confirm-text"), action.text);
  put(byId("confirm-submit"), action.label);
  byId("confirm-submit").ariaDisabled = false;
  byId("confirm-omissions").replaceChildren();
  byId("confirm-error").hidden = true;
  byId("confirm-field").replaceChildren();
  askForConsent(action.consentFor?.(action.fields?.[0].value));
  for (const { label, ...input } of action.fields ?? []) {
    // A consent holds only for the ticks for which it was given.
    const oninput = event => askForConsent(action.consentFor?.(event.target.value));
    byId("confirm-field").appendChild(create("label")).append(label, create("input", { required: true, autocomplete: "off", oninput, ...input }));
  }
  byId("confirm").showModal();
  if (!action.bulk) return;
  // In a field, a second Enter would confirm a count that nobody has read.
  byId("confirm-close").focus();
  countTicks(action, 0);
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
  const response = await post(action.path, bodyOf(action), action.bulk ? bulkTimeout : actionTimeout);
  const result = response.value, error = explain(action, response);
  const outcome = result ? describeBulk(action.bulk, result) : `“${action.label}” was accepted for ${action.name}.`;

  // The user may have closed the dialog while the request was under way.
  if (byId("confirm").open && openAction === action) {
    if (result?.omittedJobs > 0) {
      put(button, action.bulk.done);
      return showBulkResult(outcome, result);
    }
    // The same request would be refused again, unless the user can correct it.
    button.ariaDisabled = [404, 409].includes(response.status) && (!action.fields || error.includes("nothing was done"));
    if (response.status === 428) askForConsent(servedConsent);
    if (error) {
      putOrHide(byId("confirm-error"), error);
      return refresh();
    }
    byId("confirm").close();
    if (action.closesDetails) location.hash = "";
  }
  notify(error ?? (result?.omittedJobs > 0 ? `${outcome} Others were left out.` : outcome));
}

// Without a response, or with that of a gateway, nobody knows what has happened.
function explain(action, response) {
  if (!response.error) return undefined;
  const { status } = response;
  const error = withoutFlags(response.error).replaceAll(`'${action.body.name}'`, () => `'${action.name}'`);
  if (status < 500) return action.isInDoubt && status === 409 ? `Your first request may have caused this. ${error}` : error;
  action.isInDoubt = true;
  const isSafe = action.body.expected || action.bulk;
  return `${error} The action may have taken effect.${isSafe ? " You can press again: it takes effect only once." : ""}`;
}

function notify(text) {
  put(byId("notice"), text);
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => put(byId("notice"), ""), 10_000);
  refresh();
}

byId("confirm-form").addEventListener("submit", submitAction);
byId("confirm-form").addEventListener("input", () => { if (openAction.bulk) countTicks(openAction, 300); });
byId("confirm-close").addEventListener("click", () => byId("confirm").close());
