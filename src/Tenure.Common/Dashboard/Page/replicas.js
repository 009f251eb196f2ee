// ---- The replicas of an application, and their problems

// By default, a message that may quote an exception comes only from its own replica. Behind a load balancer, it would come and go.
let knownMessages = new Map();

const replicaKey = replica => replica.report?.id ?? replica.name;
const replicaNeedsAttention = replica => replica.state === "Silent" || replica.crashes > 0 || replica.report?.problemCount > 0;
// The SDK appends the whole hash of the commit.
const shortVersion = version => version?.replace(/(\+[0-9a-f]{7})[0-9a-f]+$/, "$1");

function replicaCondition({ state: condition, report, aliveAt, crashes }) {
  if (condition === "Unreported") return ["does not report", "warn"];
  if (condition === "Silent") return [`does not respond; last seen ${relative(aliveAt)}`, "bad"];
  if (crashes > 0) return [`${counted(crashes, "restart")} after a crash`, "bad"];
  if (report.problemCount > 0) return [counted(report.problemCount, "problem"), "bad"];
  if (isOutage()) return ["unknown", "bad"];
  if (condition === "Awaited") return ["checking …", "warn"];
  return report.isTakenOut ? ["", "warn"] : ["good", "good"];
}

// A replica that may have crashed does not count.
function waitingFor({ name, holder }) {
  const candidates = state.replicas.rows.filter(({ report }) =>
    report?.candidacies?.some(({ election, candidateId }) => election === name && candidateId !== holder));
  const confirmed = candidates.filter(replica => replica.state === "Running")
    .map(({ name, report }) => `${withoutOverrides(name)} (${shortVersion(report.version)})`);
  return [...confirmed, ...candidates.some(replica => replica.state === "Awaited") ? ["checking …"] : []].join(", ") || "nobody";
}

// A replica that only shows the page does no work in place of the others.
const takesPart = ({ state: condition, report }) => condition !== "Silent" && !report?.isTakenOut && report?.hasWork !== false;

function replicaAction(replica) {
  const { name, report } = replica;
  if (replica.state === "Silent" || typeof report?.isTakenOut !== "boolean" || !report.hasWork) return null;
  const action = (verb, label, text) => ({ label, text, name: withoutOverrides(name), path: `replicas/${verb}`, body: { name, id: report.id } });
  if (report.isTakenOut) return action("put-back", "Put back", "It takes part in its elections, jobs and groups again.");
  const isLast = !state.replicas.rows.some(other => other !== replica && takesPart(other));
  return action("take-out", "Take out", "It hands its work over, and only forwards requests, until you put it back or it restarts."
    + (isLast ? " No other replica takes part, so nothing will run." : ""));
}

// The problems that the page's own reads have found, and that no report has.
const problemsOfPage = () => state.problems.filter(({ name, kind }) =>
  !state.replicas.rows.some(({ report }) => report?.problems.some(problem => problem.name === name && problem.kind === kind)));

function showReplicas() {
  const rows = state.replicas.rows.filter(({ name, report }) => matchesSearch(name, report?.application, shortVersion(report?.version)));
  byId("replica-section").hidden = rows.length === 0;
  fill(byId("replica-rows"), rows, replicaKey, ["name", "name wide", "name", "name wide", "wide", "", "actions"], (cells, replica) => {
    put(cells[0], withoutOverrides(replica.name));
    putClipped(cells[1], replica.report?.application);
    putClipped(cells[2], shortVersion(replica.report?.version));
    putClipped(cells[3], shortVersion(replica.report?.tenureVersion));
    putTime(cells[4], replica.report?.started, "");
    const [condition, kind] = replicaCondition(replica);
    putMarked(cells[5], [[replica.report?.isTakenOut && "taken out", condition].filter(Boolean).join("; "), kind]);
    putActions(cells[6], [replicaAction(replica)], withoutOverrides(replica.name));
  });
  putOrHide(byId("replica-note"), state.replicas.note);
  showEmbedded();
  showProblems();
}

function showEmbedded() {
  const { embedded } = state;
  byId("embedded-section").hidden = !embedded;
  if (!embedded) return;
  fill(byId("embedded-rows"), embedded.rows, row => `${row.name} ${row.address}`, ["name", "name wide", "", ""], (cells, row) => {
    put(cells[0], row.name);
    put(cells[1], row.address);
    put(cells[2], row.role);
    putMarked(cells[3], row.fault ? [row.fault, "bad"] : [`lag ${row.lagMilliseconds} ms`, "good"]);
  });
  put(byId("embedded-note"), `Of the voters, ${embedded.tolerance}.`);
}

function showProblems() {
  const reported = state.replicas.rows.flatMap(replica => (replica.report?.problems ?? [])
    .map(problem => ({ ...problem, replica: replica.name, key: `${replicaKey(replica)} ${problem.kind} ${problem.name}` })));
  const ofPage = problemsOfPage().map(problem => ({ ...problem, replica: withoutAddress(state.replica), key: `${problem.kind} ${problem.name}` }));
  const all = [...ofPage, ...reported];
  const fullest = (message, known) => known?.startsWith(message ?? "") ? known : message;
  knownMessages = new Map(all.map(({ key, message }) => [key, fullest(message, knownMessages.get(key))]));

  const rows = all.filter(({ name, replica, kind, key }) => matchesSearch(name, replica, kind, knownMessages.get(key)));
  byId("problem-section").hidden = rows.length === 0;
  fill(byId("problem-rows"), rows, problem => problem.key, ["name", "name", "name bad"], (cells, problem) => {
    put(cells[0], problem.name);
    put(cells[1], problem.replica);
    put(cells[2], knownMessages.get(problem.key) ?? `${problem.kind}: see the replica’s log, or set KeepErrorMessages in MapTenure`);
  });
}
