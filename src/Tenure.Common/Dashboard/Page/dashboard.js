// ---- Polling the source

// Only the browser knows the page's address: a proxy may strip a prefix, and the last slash may be missing.
const apiUrl = `${location.origin}${location.pathname.replace(/\/*$/, "/")}${source.api}`;
const maxAge = 4500;
let timer = 0;
let staleTimer = 0;
let polls = 0;

// A token can have more digits than a number of JavaScript.
const keepTokens = (key, value, context) => key === "token" && value !== null ? context?.source ?? value : value;

// Returns the response's value, or an error as one line.
async function request(path, options = {}) {
  const loginExpired = { error: "Your login has expired. Reload the page to log in again.", status: 401 };
  // With this header, a cookie login responds with 401 or 403. Other logins redirect.
  const headers = { "X-Requested-With": "XMLHttpRequest", ...options.headers };
  try {
    const response = await fetch(`${apiUrl}/${path}`, { redirect: "manual", signal: AbortSignal.timeout(source.timeout), ...options, headers });
    if (response.type === "opaqueredirect" || response.status === 401) return loginExpired;
    const isJson = response.headers.get("Content-Type")?.includes("json");
    const value = isJson ? JSON.parse(await response.text(), keepTokens) : null;
    // Some gateways respond with their login form.
    if (response.ok) return isJson || response.status === 204 ? { value } : loginExpired;
    const { status } = response;
    return { error: value?.detail ?? (status === 403 ? "You are not authorized." : `The request failed with status ${status}.`), status };
  } catch {
    return { error: source.silence };
  }
}

function requestState(job) {
  // Above a job's details, only the headline shows.
  const query = new URLSearchParams(job ? { limit: 1 }
    : { limit: shown.limit, search: shown.search, filter: shown.filter, offset: shown.offset, jobLimit: pageSize, fold: !shown.search, tenantJobs: true, ...shown.names });
  for (const name of shown.open) query.append("open", name);
  for (const name of shown.unfolded) query.append("unfold", name);
  return request(`state?${query}`);
}

async function refresh() {
  clearTimeout(timer);
  const poll = ++polls;
  const job = chosenJob();
  rememberView();
  const [overview, details] = await Promise.all([requestState(job), job && request(`job?${new URLSearchParams(job)}`)]);
  // The user has typed or clicked since, and a newer request is under way.
  if (poll !== polls) return;
  if (document.hidden) return suspend();
  timer = setTimeout(refresh, source.interval);
  if (overview.error) return showFailure(overview.error);
  state = overview.value;
  show(job, details);
}

// The search and the filter are in the page's address, so that they outlast a reload and a login.
function rememberView() {
  const url = new URL(location);
  for (const [name, usual] of [["search", ""], ["filter", "all"]]) {
    if (shown[name] === usual) url.searchParams.delete(name);
    else url.searchParams.set(name, shown[name]);
  }
  // Chromium refuses a whole address if the page was opened with a user name in it.
  if (url.search !== location.search) history.replaceState(null, "", `${location.pathname.replace(/^\/+/, "/")}${url.search}${url.hash}`);
}

function restoreView() {
  const query = new URLSearchParams(location.search);
  const filter = [...byId("filters").elements].find(input => input.value === query.get("filter"))?.value ?? "all";
  putControls(query.get("search") ?? "", filter);
  changeView({ search: byId("search").value.trim(), filter });
}

function putControls(search, filter) {
  byId("search").value = search;
  byId("filters").querySelector(`[value=${filter}]`).checked = true;
}

function show(job, details) {
  // A replica that hangs lets a request wait for much longer. During an outage each response is that slow, and says so itself.
  clearTimeout(staleTimer);
  if (!isOutage()) staleTimer = setTimeout(() => document.hidden ? suspend() : showFailure(source.silence), maxAge);
  document.body.classList.remove("stale");
  document.body.classList.toggle("can-act", canAct());
  byId("stale").hidden = true;
  byId("overview").hidden = Boolean(job);
  source.show();
  put(byId("origin"), `${source.origin()} Times are in the time zone of this browser; point at one for its date and for UTC.`);
  if (job) return showJobDetails(job, details);
  showJobs();
  showGroups();
  showElections();
  showRefused();
  closeJobDetails();
  byId(shown.section)?.scrollIntoView({ block: "nearest" });
  shown.section = null;
}

function showFailure(error) {
  clearTimeout(staleTimer);
  document.body.classList.add("stale");
  putHeadline("The state is unknown", [], "bad");
  const sentences = [error, state && `You see its state as of ${moment(state.now)}.`, source.advice];
  putOrHide(byId("stale"), sentences.filter(Boolean).join(" "));
}

// A hidden tab does not poll, so its title must not go on reporting health.
function suspend() {
  clearTimeout(staleTimer);
  document.body.classList.add("stale");
  putHeadline("Loading …", [], "");
  document.title = "Tenure";
}

function changeView(change) {
  Object.assign(shown, change);
  refresh();
}

function showList(search, filter) {
  putControls(search, filter);
  if (chosenJob()) location.hash = "";
  changeView({ search, filter, offset: 0, names: null });
}

function openSection(event, { section, filter = "all" }) {
  event.preventDefault();
  shown.section = section;
  showList("", filter);
}

// Each new list costs reads at the backend, so the page waits for a pause in the typing.
function refreshAfterTyping() {
  polls++;
  clearTimeout(timer);
  timer = setTimeout(refresh, 200);
}

byId("search").addEventListener("input", event => {
  // Whoever types a name wants to find it, whatever an earlier click has filtered out.
  byId("filters").querySelector("[value=all]").checked = true;
  Object.assign(shown, { search: event.target.value.trim(), filter: "all", limit: pageSize, offset: 0, names: null });
  if (chosenJob()) location.hash = "";
  refreshAfterTyping();
});
byId("filters").addEventListener("change", event => changeView({ filter: event.target.value, offset: 0 }));
for (const id of ["more-groups", "more-elections"])
  byId(id).addEventListener("click", () => changeView({ limit: Math.min(1000, shown.limit * 4) }));
document.addEventListener("visibilitychange", () => { if (!document.hidden) refresh(); });
addEventListener("hashchange", () => {
  // After Back, a dialog would seem to be about the job behind it.
  byId("confirm").close();
  refresh();
});
restoreView();
