// ---- The groups of partitions: a row for each member, with a cell for each partition that it owns.

const nobody = 255;
// In a larger group the cells are too small for their numbers, which then show when the user points at a cell.
const maxNumberedCells = 256;

const seatsOf = text => Uint8Array.from(atob(text ?? ""), letter => letter.charCodeAt(0));
const partitionCount = count => counted(count, "partition");

function showGroups() {
  const { rows, found, total } = state.groups;
  byId("group-section").hidden = total === 0;
  byId("group-legend").hidden = rows.every(group => group.names);
  byId("no-groups").hidden = rows.length > 0;
  reconcile(byId("groups"), rows, group => group.name, () => copyOf("group-template"), showGroup);
  showMore(byId("more-groups"), found, rows);
}

function showGroup(part, group) {
  const [owners, successors] = [seatsOf(group.owners), seatsOf(group.successors)];
  const owned = new Map([...group.members.map(member => member.seat), nobody].map(seat => [seat, []]));
  owners.forEach((seat, partition) => owned.get(seat).push(partition));
  const unowned = owned.get(nobody).length;

  const [text, kind] = groupCondition(group, unowned, successors.filter(seat => seat !== nobody).length);
  put(part.querySelector("h3"), group.name);
  put(part.querySelector(".layout"), group.layout && `${layoutOf(group)} ·`);
  put(part.querySelector(".condition"), text);
  mark(part.querySelector(".condition"), kind);

  const rows = unowned > 0 ? [...group.members, { seat: nobody, name: "nobody" }] : group.members;
  const table = part.querySelector("table.owners");
  table.hidden = rows.length === 0;
  table.ariaLabel = `Owners in ${group.name}`;
  table.classList.toggle("dense", owners.length > maxNumberedCells);
  // A group of names has thousands of partitions, which mean nothing to its user.
  table.classList.toggle("of-names", Boolean(group.names));
  fill(table.tBodies[0], rows, member => member.seat, ["name", "wide", "number", "grid", "actions"], (cells, member) => {
    const [status, statusKind] = memberStatus(member, owned.get(member.seat).length);
    put(cells[0], withoutAddress(member.name));
    cells[0].title = member.seat === nobody ? "" : `${member.name} on seat ${member.seat}`;
    put(cells[1], status);
    mark(cells[1], statusKind);
    put(cells[2], group.names ? nameCountOf(member) : number.format(owned.get(member.seat).length));
    mark(cells[3], member.hasLease ? "" : "bad");
    if (!group.names) showCells(cells[3], owned.get(member.seat).map(partition => [partition, group.members.find(next => next.seat === successors[partition])?.name]));
    putActions(cells[4], memberActions(group, member, owned.get(nobody)), member.name);
  });
  putActions(part.querySelector("span.actions"), groupActions(group, owners.length), group.name);
  showNames(part.querySelector(".names"), group);
  showGroupChanges(part, group);
}

const layoutOf = ({ layout, names }) =>
  names?.total > 0 ? `${number.format(names.running)} of ${counted(names.total, "name")} running` : layout;

function nameCountOf({ seat, nameCount }) {
  if (seat === nobody) return "";
  return nameCount === null ? "unknown" : counted(nameCount, "name");
}

function groupCondition(group, unowned, moving) {
  if (group.error) return ["cannot be read", "bad"];
  if (!group.layout) return ["record is damaged, or from a later version", "bad"];
  if (!group.members.some(member => member.hasLease)) return ["no member runs", "bad"];
  if (group.names?.problems > 0) return [needAttention(group.names.problems, "name"), "bad"];
  if (group.members.some(member => !member.hasLease)) return ["a member has lost its lease", "warn"];
  if (unowned > 0) return [`${partitionCount(unowned)} without an owner`, "warn"];
  return moving > 0 ? [`${partitionCount(moving)} moving`, "warn"] : ["good", "good"];
}

function memberStatus(member, owned) {
  if (member.seat === nobody) return ["", ""];
  if (!member.hasLease) return ["lease expired", "bad"];
  return member.isDraining ? [owned > 0 ? "draining" : "drained", "warn"] : ["active", ""];
}

// Each entry is a partition, and the name of the member to which it moves.
function showCells(cell, entries) {
  const key = entries.join(" ");
  if (cell.entries === key) return;
  cell.entries = key;
  const cells = document.createElement("div");
  for (const [partition, successor] of entries) {
    const moves = successor !== undefined;
    cells.append(Object.assign(document.createElement("span"),
      { textContent: partition, className: moves ? "moving" : "", title: `partition ${partition}${moves ? ` moves to ${successor}` : ""}` }));
  }
  cell.replaceChildren(cells);
}

function showGroupChanges(part, group) {
  const [last] = group.changes;
  part.querySelector("details").hidden = !last;
  put(part.querySelector("summary"), last && `Last change ${relative(last.at)}: ${last.reason}`);
  const table = part.querySelector("table.changes");
  table.ariaLabel = `Changes of ${group.name}`;
  fill(table.tBodies[0], [...group.changes.keys()], index => index, ["", "number", "name"], (cells, index) => {
    const change = group.changes[index];
    putTime(cells[0], change.at, "");
    put(cells[1], change.partitions > 0 ? number.format(change.partitions) : "");
    put(cells[2], change.reason);
  });
}
