// ---- The source for `tenure serve`: one member, which also reports on its cluster

const hiddenByUsers = "Not shown here, because users are enabled.";
const noMajorityYet = "Unknown: this member has not reached a majority since its start.";

const source = {
  api: "dashboard",
  interval: 1000,
  timeout: 5000,
  silence: "This member does not respond.",
  advice: "Try the page of another member.",
  noOutput: () => "The error is in the log of the replica that ran the job. With KeepOutput, it is also on the application’s page.",
  refused: () => state.refused,
  origin: () => `Member ${nameOf(state.self)} serves this page.`,

  show() {
    showHeadline();
    showTimeline();
    showMembers();
    showChanges();
  },

  showElection(cells, row) {
    showElectionName(cells[0], row);
    put(cells[3], row.token === null ? "" : row.remaining === null ? "?" : `${row.remaining} of ${row.granted} s`);
    putTime(cells[4], row.since, row.token === null ? "" : `before ${moment(state.electionsSince)}`);
    put(cells[5], row.waiting);
  },

  noElections(total) {
    if (state.hasUsers) return hiddenByUsers;
    if (total === 0) return state.electionsSince ? "There is none in this cluster." : noMajorityYet;
    return shown.search ? "No election and no leader has this in its name."
      : "There are only idle jobs, which need no leader, or the seats of groups, which a search shows.";
  },

  refusedNote() {
    if (state.refused.length > 0) return "";
    if (state.hasUsers) return hiddenByUsers;
    if (!state.refusedSince) return noMajorityYet;
    return `None since ${moment(state.refusedSince)}: no former leader has tried to write keys here with its old token.`;
  },
};

// What the timeline can show, with the distance between two marks.
const ranges = [[5, "5 min", 1], [60, "1 h", 10], [720, "12 h", 120], [4320, "3 days", 720]].map(([length, name, step]) => ({ length: length * minute, name, step: step * minute }));

function size(bytes) {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

function nameOf(id) {
  const member = state.members.find(member => member.id === id);
  return member?.name || id;
}

function describeTrouble(trouble) {
  const length = span(trouble.milliseconds);
  return { StoodStill: `was paused for ${length}`, DiskSlow: `disk took ${length} for one write`, ClockJumped: `clock jumped by ${length}` }[trouble.kind];
}

function describeCause(change, before) {
  if (!before) return change.cause === "Started" ? "the cluster started" : "the earliest leader in the members’ history";
  const name = nameOf(before.leader);
  const causes = {
    Started: "the cluster was restarted",
    LeaderSilent: `${name} sent no heartbeats`,
    LeaderPortRefuses: `${name}’s process exited: its port refused connections`,
    QuorumSilent: `${name} could not reach a majority`,
    Transfer: `${name} handed over`,
    Removed: `${name} was removed from the cluster`,
    ElectionUndecided: "an election had no winner",
    // Members vote only when they no longer hear a leader. Whoever knows more does not answer now.
    HigherTerm: `the others stopped receiving from ${name}`,
  };
  const cause = causes[change.cause] ?? "no reachable member knows the reason";
  return change.trouble ? `${cause} (${name}: ${describeTrouble(change.trouble)})` : cause;
}

function showHeadline() {
  const { members, leaderships } = state;
  const silent = members.filter(member => member.isSilent);
  const answering = members.filter(member => member.role && !member.problem);
  const term = Math.max(...answering.map(member => member.term));
  const leader = answering.find(member => member.term === term && member.leader)?.leader;
  const last = leaderships[0];
  const faulty = answering.filter(member => member.health?.fault);
  const almostFull = answering.filter(isAlmostFull);
  // A faulty member may have missed the end of an alarm.
  const alarms = [...new Set(answering.filter(member => !faulty.includes(member)).flatMap(member => member.health?.alarms ?? []))];
  const voters = members.filter(member => !member.isLearner);
  const spare = Math.floor((voters.length - 1) / 2) - voters.filter(member => member.isSilent || faulty.includes(member)).length;

  const parts = alarms.map(alarm => `the alarm ${alarm} blocks writes`);
  if (leader && last) parts.push(`since ${moment(last.since)}`);
  if (!leader) parts.push(last ? `${nameOf(last.leader)} led last` : "none was elected yet");
  if (!leader && state.lostAt) parts.push(`no leader since ${moment(state.lostAt)}`);
  parts.push(silent.length === 0 ? (members.length === 1 ? "the only member" : `all ${members.length} members respond`)
    : `${silent.map(member => nameOf(member.id)).join(", ")} ${silent.length === 1 ? "does" : "do"} not respond`);
  parts.push(...faulty.map(member => `${nameOf(member.id)} ${member.health.fault}`));
  if (alarms.length === 0 && almostFull.length > 0) parts.push("the data is near its quota");
  const failed = silent.length + faulty.length;
  if (!leader && failed > 0) parts.push(`a leader needs ${Math.floor(voters.length / 2) + 1} of ${voters.length} voters`);
  if (leader && failed > 0) parts.push(spare > 0 ? `${spare} more may fail` : spare < 0 && faulty.length > 0 ? "too few voters are left for writes" : "no other voter may fail");
  if (leader) putHeadline(`${nameOf(leader)} leads the cluster`, parts, alarms.length > 0 || (spare < 0 && faulty.length > 0) ? "bad" : failed + almostFull.length > 0 ? "warn" : "good");
  else putHeadline("The cluster has no leader", parts, "bad");
}

function isAlmostFull({ health }) {
  return Boolean(health?.quotaBytes) && health.dataBytes > 0.8 * health.quotaBytes;
}

function describeData({ health }) {
  return !health ? "" : health.quotaBytes ? `${size(health.dataBytes)} of ${size(health.quotaBytes)}` : size(health.dataBytes);
}

function condition(member) {
  if (member.problem) return [member.problem, member.isSilent ? "bad" : "warn"];
  if (member.health?.fault) return [member.health.fault, "bad"];
  if (!member.leader) return ["waits for a leader", "warn"];
  if (member.health?.alarms.length > 0) return [`alarm ${member.health.alarms.join(", ")}`, "bad"];
  if (isAlmostFull(member)) return [`uses ${describeData(member)}`, "warn"];
  const recent = member.troubles.filter(trouble => new Date(state.now) - new Date(trouble.at) < 15 * minute).at(-1);
  return recent ? [`${describeTrouble(recent)} at ${moment(recent.at)}`, "warn"] : ["good", "good"];
}

function showMembers() {
  const commit = Math.max(...state.members.map(member => member.commit));
  const roles = { Leader: "leads", Follower: "follows", PreCandidate: "asks for votes", Candidate: "asks for votes" };
  fill(byId("member-rows"), state.members, member => member.id, ["name", "", "number wide", "number wide", "number", "number wide", "number wide", "wide", ""], (cells, member) => {
    const known = member.role && !member.problem;
    put(cells[0], member.name || member.id);
    cells[0].title = member.id;
    put(cells[1], !known ? "unknown" : member.isLearner ? "learns" : member.role === "Follower" && !member.leader ? "has no leader" : roles[member.role]);
    put(cells[2], member.role ? number.format(member.term) : "");
    put(cells[3], member.role ? number.format(member.applied) : "");
    put(cells[4], known ? number.format(commit - member.applied) : "?");
    put(cells[5], member.role ? size(member.logBytes) : "");
    put(cells[6], describeData(member));
    putTime(cells[7], member.startedAt, "");
    const [text, kind] = condition(member);
    put(cells[8], text);
    mark(cells[8], kind);
  });
}

function showChanges() {
  const all = state.leaderships;
  const some = shown.allChanges ? all : all.slice(0, 6);
  fill(byId("change-rows"), some, change => change.term, ["", "name", "number", "", "number wide"], (cells, change, index) => {
    const before = all[index + 1];
    putMoment(cells[0], change.since);
    put(cells[1], nameOf(change.leader));
    put(cells[2], change.gap === null ? "" : span(change.gap));
    put(cells[3], describeCause(change, before));
    put(cells[4], number.format(change.term));
  });
  byId("no-changes").hidden = all.length > 0;
  const more = byId("more-changes");
  more.hidden = shown.allChanges || all.length <= some.length;
  put(more, `Show all ${all.length}`);
}

function showElectionName(cell, row) {
  let button = cell.firstElementChild;
  if (!button) {
    button = document.createElement("button");
    button.type = "button";
    button.addEventListener("click", () => {
      if (!shown.open.delete(row.name)) shown.open.add(row.name);
      refresh();
    });
    cell.append(button);
  }
  put(button, row.name);
  const isOpen = shown.open.has(row.name);
  button.setAttribute("aria-expanded", String(isOpen));
  const lines = !isOpen || !row.history ? null : row.history.length === 0 ? [`No earlier leader since ${moment(state.electionsSince)}.`] : row.history.map(reign =>
    `${reign.holder || "a lock’s holder"}, token ${reign.token}, ${reign.since ? `from ${moment(reign.since)}` : "from earlier"} to ${moment(reign.until)}`);
  const key = lines?.join("\n") ?? "";
  if ((cell.dataset.history ?? "") === key) return;
  cell.dataset.history = key;
  cell.querySelector("ul")?.remove();
  if (!lines) return;
  const list = document.createElement("ul");
  list.className = "history";
  list.append(...lines.map(line => Object.assign(document.createElement("li"), { textContent: line })));
  cell.append(list);
}

// ---- The timeline: a lane for each member, with a bar while it led

function draw(kind, attributes, text) {
  const node = document.createElementNS("http://www.w3.org/2000/svg", kind);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  if (text !== undefined) {
    const target = kind === "text" ? node : node.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "title"));
    target.textContent = text;
  }
  return node;
}

// An hour, unless the cluster is younger than that, or has kept its leader for longer.
function fittingRange(now) {
  const age = change => change ? now - Date.parse(change.since) : 0;
  const fits = time => ({ length }) => time < length * 0.9;
  return ranges.slice(0, 1).find(fits(age(state.leaderships.at(-1)))) ?? ranges.slice(1).find(fits(age(state.leaderships[0]))) ?? ranges.at(-1);
}

function showTimeline() {
  const svg = byId("timeline");
  const now = Date.parse(state.now);
  const lost = state.lostAt && Date.parse(state.lostAt);
  const { length: range, name: rangeName, step } = shown.range ?? fittingRange(now);
  for (const input of byId("ranges").querySelectorAll("input")) input.checked = input.value === rangeName;

  const width = svg.clientWidth;
  // A job's details hide the timeline.
  if (width === 0) return;
  const left = Math.min(140, width * 0.25);
  const perPixel = range / (width - left);
  const picture = JSON.stringify([width, range, Math.floor(now / Math.max(perPixel, 1000)), state.leaderships, lost, state.members.map(member => [member.name, member.troubles.length])]);
  if (svg.dataset.picture === picture) return;
  svg.dataset.picture = picture;

  const lane = 26;
  const height = state.members.length * lane;
  const x = at => left + Math.max(0, (at - (now - range)) / perPixel);
  const parts = [];
  state.members.forEach((member, index) => {
    const y = index * lane;
    const name = member.name || member.id;
    const short = name.length > left / 8 ? `${name.slice(0, Math.floor(left / 8) - 1)}…` : name;
    parts.push(draw("text", { x: 0, y: y + 17, class: "name" }, short), draw("rect", { x: left, y: y + 4, width: width - left, height: lane - 8, class: "lane" }));
  });
  const zone = new Date(now).getTimezoneOffset() * minute;
  const distance = step * Math.ceil(60 * perPixel / step);
  for (let at = Math.ceil((now - range - zone) / distance) * distance + zone; at < now - 50 * perPixel; at += distance) {
    parts.push(draw("line", { x1: x(at), x2: x(at), y1: 0, y2: height, class: "axis" }));
    if (x(at) > left + 20) parts.push(draw("text", { x: x(at), y: height + 16, "text-anchor": "middle" }, range > 1440 * minute ? calendar.format(at) : hour.format(at)));
  }
  parts.push(draw("text", { x: width, y: height + 16, "text-anchor": "end" }, "now"));
  state.leaderships.forEach((change, index) => {
    const begin = Date.parse(change.since);
    const next = state.leaderships[index - 1];
    const end = next ? Date.parse(next.since) - (next.gap ?? 0) : lost ?? now;
    const y = state.members.findIndex(member => member.id === change.leader) * lane;
    if (end > now - range && y >= 0) parts.push(draw("rect",
      { x: x(begin), y: y + 4, width: Math.max(1, x(end) - x(begin)), height: lane - 8, class: "leads" },
      `${nameOf(change.leader)} led from ${moment(change.since)}${next ? ` for ${span(end - begin)}` : ""}`));
    if (change.gap && begin > now - range) parts.push(draw("rect",
      { x: x(begin - change.gap), y: 0, width: Math.max(2, x(begin) - x(begin - change.gap)), height, class: "gap" }, `No leader for ${span(change.gap)}`));
  });
  if (lost) parts.push(draw("rect", { x: x(lost), y: 0, width: Math.max(2, x(now) - x(lost)), height, class: "gap" }, `No leader since ${moment(lost)}`));
  state.members.forEach((member, index) => {
    for (const trouble of member.troubles.filter(trouble => Date.parse(trouble.at) > now - range)) {
      const [at, y] = [x(Date.parse(trouble.at)), index * lane + 6];
      parts.push(draw("path", { d: `M${at} ${y}l7 14h-14z`, class: "trouble" }, `${moment(trouble.at)}, ${nameOf(member.id)}: ${describeTrouble(trouble)}`));
    }
  });
  svg.setAttribute("height", height + 22);
  svg.setAttribute("viewBox", `0 0 ${width} ${height + 22}`);
  svg.replaceChildren(...parts);
}

for (const range of ranges) {
  const label = document.createElement("label");
  const input = Object.assign(document.createElement("input"), { type: "radio", name: "range", value: range.name });
  input.addEventListener("change", () => { shown.range = range; if (state) showTimeline(); });
  label.append(input, range.name);
  byId("ranges").append(label);
}
byId("more-changes").addEventListener("click", () => { shown.allChanges = true; showChanges(); });
addEventListener("resize", () => { if (state) showTimeline(); });
