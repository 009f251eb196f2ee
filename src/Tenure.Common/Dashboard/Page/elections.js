// ---- Elections, and the writes of their former leaders

function showRefused() {
  const refused = source.refused().filter(row => matchesSearch(row.election, row.holder));
  byId("refused").hidden = refused.length === 0;
  putOrHide(byId("no-refused"), source.refusedNote());
  fill(byId("refused-rows"), refused, row => `${row.token} ${row.election}`, ["", "name", "name", "number", "number wide", "name wide"], (cells, row) => {
    putTime(cells[0], row.last, "");
    put(cells[1], row.holder ?? "unknown");
    put(cells[2], row.election);
    put(cells[3], number.format(row.writes));
    put(cells[4], row.token);
    put(cells[5], row.key);
  });
}

function showElections() {
  const { rows, found, total } = state.elections;
  byId("elections").hidden = rows.length === 0;
  putOrHide(byId("no-elections"), rows.length > 0 ? "" : source.noElections(total));
  const columns = ["name", "name", "number token", "number cluster", "since", "name wide waiting"];
  fill(byId("election-rows"), rows, row => row.name, columns, (cells, row) => {
    putMarked(cells[1], leaderOf(row));
    put(cells[2], row.token);
    source.showElection(cells, row);
  });
  showMore(byId("more-elections"), found, rows);
}

function leaderOf(election) {
  if (election.error) return ["unknown", "bad"];
  return election.token === null ? ["nobody", "warn"] : [election.holder || "a lock’s holder", ""];
}
