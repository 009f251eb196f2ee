"use strict";
// The page polls its source, and changes only what is different. Names and errors come from users, so they only ever become
// text nodes. All scripts share one scope: see PageFile.

const minute = 60_000;
const pageSize = 50;
const shown = { range: null, limit: pageSize, allChanges: false, open: new Set(), search: "", filter: "all", offset: 0, names: null };
let state = null;

const byId = id => document.getElementById(id);
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

// ---- Words

const clock = new Intl.DateTimeFormat([], { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const hour = new Intl.DateTimeFormat([], { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat([], { month: "short", day: "numeric" });
const calendarWithYear = new Intl.DateTimeFormat([], { year: "numeric", month: "short", day: "numeric" });
const number = new Intl.NumberFormat("en");

function moment(text) {
  const at = new Date(text);
  const today = new Date().toDateString() === at.toDateString();
  const day = at.getFullYear() === new Date().getFullYear() ? calendar : calendarWithYear;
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

const counted = (count, noun) => `${number.format(count)} ${noun}${count === 1 ? "" : "s"}`;
const needAttention = (count, noun) => `${counted(count, noun)} ${count === 1 ? "needs" : "need"} attention`;

// A candidate's name may end with its address, which would take three lines.
const withoutAddress = name => name.replace(/(?<=.)@[a-z][a-z0-9+.-]*:\/\/[^@]*$/, "");

// ---- Changing only what is different

function put(node, value) {
  const text = String(value ?? "");
  if (node.textContent !== text) node.textContent = text;
}

function putTime(cell, value, otherwise) {
  const key = value ?? otherwise;
  if (cell.dataset.value === key) return;
  cell.dataset.value = key;
  if (!value) return put(cell, otherwise);
  const time = document.createElement("time");
  time.dateTime = value;
  time.title = new Date(value).toISOString();
  time.textContent = moment(value);
  cell.replaceChildren(time);
}

function mark(node, name) {
  if (node.dataset.mark === name) return;
  node.classList.remove("good", "warn", "bad");
  if (name) node.classList.add(name);
  node.dataset.mark = name;
}

// Gives the table one row for each item. A row stays the same element as long as its key is there.
function fill(body, items, keyOf, classes, update) {
  const rows = new Map([...body.children].map(row => [row.dataset.key, row]));
  const focused = body.contains(document.activeElement) ? document.activeElement : null;
  items.forEach((item, index) => {
    const key = String(keyOf(item));
    let row = rows.get(key);
    rows.delete(key);
    if (!row) {
      row = document.createElement("tr");
      row.dataset.key = key;
      classes.forEach((name, column) => {
        const cell = document.createElement(column === 0 ? "th" : "td");
        if (column === 0) cell.scope = "row";
        if (name) cell.className = name;
        row.append(cell);
      });
    }
    if (body.children[index] !== row) body.insertBefore(row, body.children[index] ?? null);
    update(row.children, item, index);
  });
  for (const row of rows.values()) row.remove();
  // A row that moves loses the focus.
  if (focused?.isConnected && document.activeElement !== focused) focused.focus();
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

function putHeadline(summary, details, kind) {
  put(byId("summary"), summary);
  put(byId("details"), details.filter(Boolean).join(" · "));
  mark(byId("headline"), kind);
  document.title = `${{ bad: "✖ ", warn: "! " }[kind] ?? ""}${summary} – Tenure`;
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
