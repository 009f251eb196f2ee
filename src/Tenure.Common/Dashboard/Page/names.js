// ---- The names of a group, those with a problem first. The user pages in one group at a time.

const namePageSize = 20;

const nameView = group =>
  shown.names?.group === group.name ? shown.names : { group: group.name, nameOffset: 0 };

// A bidirectional override could make one name read like another.
const withoutOverrides = name => name.replace(/[\u202A-\u202E\u2066-\u2069]/g, "\uFFFD");

function showNames(part, group) {
  part.hidden = !group.names;
  if (!group.names) return;
  const { rows, total, note } = group.names;
  const view = nameView(group);
  // The list has shrunk, and no longer has this page.
  if (rows.length === 0 && view.nameOffset > 0) return changeView({ names: { ...view, nameOffset: 0 } });

  putOrHide(part.querySelector(".note"), note && `Incomplete: ${note}.`);
  part.querySelector(".empty").hidden = rows.length > 0 || total === 0;
  showNamePager(part.querySelector("nav"), group, view);

  const table = part.querySelector("table");
  table.hidden = rows.length === 0;
  table.ariaLabel = `Names in ${group.name}`;
  const columns = ["name", "name wide", "", "wide", "number wide", "name wide", "actions"];
  fill(table.tBodies[0], rows, row => row.name, columns, (cells, row) => {
    put(cells[0], withoutOverrides(row.name));
    put(cells[1], row.owner && withoutAddress(row.owner));
    putMarked(cells[2], nameCondition(row));
    putTime(cells[3], row.since, "");
    put(cells[4], row.failures > 0 ? number.format(row.failures) : "");
    putClipped(cells[5], row.error);
    putActions(cells[6], [row.state === "SetAside" && releaseName(group, row.name)], row.name);
  });
}

function nameCondition(row) {
  if (row.setAsideUntil) return [`${row.description} until ${moment(row.setAsideUntil)}`, "bad"];
  if (row.hasProblem) return [row.description, "bad"];
  return [row.description, row.state === "Running" ? "good" : "warn"];
}

function showNamePager(pager, group, view) {
  pager.ariaLabel = `Pages of names in ${group.name}`;
  showPager(pager, group.names, view.nameOffset, namePageSize,
    nameOffset => changeView({ names: { ...nameView(group), nameOffset } }));
}
