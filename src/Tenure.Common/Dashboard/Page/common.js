"use strict";
// The page polls its source, and changes only what is different. Names and errors come from users, so they only ever become
// text nodes. All scripts share one scope: see PageFile.

const minute = 60_000;
const pageSize = 50;
const shown = { range: null, limit: pageSize, allChanges: false, open: new Set(), unfolded: new Set(), search: "", filter: "all", offset: 0, names: null, section: null };
let state = null;

const byId = id => document.getElementById(id);
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const copyOf = template => byId(template).content.firstElementChild.cloneNode(true);
const matchesSearch = (...texts) => texts.some(text => text?.toLowerCase().includes(shown.search.toLowerCase()));

// ---- Words

const clock = new Intl.DateTimeFormat([], { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const hour = new Intl.DateTimeFormat([], { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat([], { month: "short", day: "numeric" });
const calendarWithYear = new Intl.DateTimeFormat([], { year: "numeric", month: "short", day: "numeric" });
const number = new Intl.NumberFormat("en");

function moment(text) {
  const at = new Date(text);
  const today = new Date(state.now).toDateString() === at.toDateString();
  const day = at.getFullYear() === new Date(state.now).getFullYear() ? calendar : calendarWithYear;
  return today ? clock.format(at) : `${day.format(at)}, ${clock.format(at)}`;
}

function span(milliseconds) {
  const seconds = Math.abs(milliseconds) / 1000;
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 100) return `${Math.round(seconds)} s`;
  if (seconds < 5400) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}

// The browser's clock may be wrong, so the present is that of the last response.
function relative(text) {
  const age = Date.parse(state.now) - Date.parse(text);
  if (Math.abs(age) < 1000) return "now";
  const length = Math.abs(age) < 10_000 ? `${Math.round(Math.abs(age) / 1000)} s` : span(age);
  return age > 0 ? `${length} ago` : `in ${length}`;
}

const counted = (count, noun) => `${number.format(count)} ${noun}${count === 1 ? "" : "s"}`;
const needAttention = (count, noun) => `${counted(count, noun)} ${count === 1 ? "needs" : "need"} attention`;

// A candidate's name may end with its address, which would take three lines.
const withoutAddress = name => name.replace(/(?<=.)@[a-z][a-z0-9+.-]*:\/\/[^@]*$/, "");

// ---- Changing only what is different

function put(node, value) {
  const text = String(value ?? "");
  if (node.textContent !== text) node.textContent = text;
}

function putTime(cell, value, otherwise, format = relative) {
  if (!value) return put(cell, otherwise);
  if (cell.firstElementChild?.dateTime !== value)
    cell.replaceChildren(create("time", { dateTime: value, title: `${moment(value)} (${new Date(value).toISOString()})` }));
  put(cell.firstElementChild, format(value));
}

// For a time that identifies its row, such as a tick.
const putMoment = (cell, value) => putTime(cell, value, "", moment);

// Keeps the cell on one line, so that a long text moves nothing. The whole text shows when the user points at it.
function putClipped(cell, text) {
  put(cell, text);
  cell.classList.add("clipped");
  cell.title = text ?? "";
}

function mark(node, name) {
  if (node.dataset.mark === name) return;
  node.classList.remove("good", "warn", "bad");
  if (name) node.classList.add(name);
  node.dataset.mark = name;
}

// Gives the parent one child for each item. A child stays the same element as long as its key is there.
function reconcile(parent, items, keyOf, createChild, update) {
  const keys = items.map((item, index) => String(keyOf(item, index)));
  const wanted = new Set(keys);
  const focused = parent.contains(document.activeElement) ? document.activeElement : null;
  const children = new Map();
  // Removing comes first, because a child that moves loses its selection.
  for (const child of [...parent.children]) {
    if (wanted.delete(child.dataset.key)) children.set(child.dataset.key, child);
    else child.remove();
  }
  items.forEach((item, index) => {
    const child = children.get(keys[index]) ?? createChild(item);
    children.delete(keys[index]);
    child.dataset.key ??= keys[index];
    if (parent.children[index] !== child) parent.insertBefore(child, parent.children[index] ?? null);
    update(child, item, index);
  });
  // It also loses the focus.
  if (focused?.isConnected && document.activeElement !== focused) focused.focus();
}

// Gives the table one row for each item, with a cell for each of the classes.
function fill(body, items, keyOf, classes, update) {
  const createRow = () => {
    const row = create("tr");
    row.append(...classes.map((className, column) => column === 0 ? create("th", { className, scope: "row" }) : create("td", { className })));
    return row;
  };
  reconcile(body, items, keyOf, createRow, (row, item, index) => update(row.children, item, index));
}

function putMarked(node, [text, kind]) {
  put(node, text);
  mark(node, kind);
}

// Shows the node only if there is a text.
function putOrHide(node, text) {
  put(node, text);
  node.hidden = !text;
}

// Replaces the node's children, unless they were built from the same data.
function rebuild(node, data, build) {
  const key = JSON.stringify(data);
  if (node.builtFrom === key) return;
  node.builtFrom = key;
  node.replaceChildren(...build());
}

// Each part is a text, or a link to a section.
function putParts(node, parts) {
  rebuild(node, parts, () => parts.map(part => part.section
    ? create("a", { href: `#${part.section}`, textContent: part.text, onclick: event => openSection(event, part) }) : part));
}

function putHeadline(summary, details, kind) {
  putParts(byId("summary"), [summary].flat());
  putParts(byId("details"), details.filter(Boolean).flatMap(part => [" · ", part]).slice(1));
  mark(byId("headline"), kind);
  document.title = `${{ bad: "✖ ", warn: "! " }[kind] ?? ""}${byId("summary").textContent} – Tenure`;
}

function showPager(pager, { rows, found }, offset, size, goTo) {
  const [previous, next, range] = pager.children;
  const end = offset + rows.length;
  pager.hidden = found <= size;
  // A disabled button would lose the focus.
  previous.ariaDisabled = offset === 0;
  next.ariaDisabled = end >= found;
  previous.onclick = () => goTo(Math.max(0, offset - size));
  next.onclick = () => { if (end < found) goTo(offset + size); };
  put(range, `${number.format(offset + 1)} to ${number.format(end)} of ${number.format(found)}`);
}

function showMore(button, found, rows) {
  button.hidden = found <= rows.length;
  put(button, `Show more of ${number.format(found)}`);
}
