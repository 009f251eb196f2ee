// ---- What runs have left behind: a panel for each, with its progress, its stack trace and its last log lines.
// Panels and lines stay the same elements, so that a refresh neither closes a panel nor clears a selection.

const libraryFrame = /^\s+at (System|Microsoft|Npgsql|MySqlConnector|Dapper|Polly|StackExchange|Amazon|Azure|Tenure(?!\S*\.Tests\.))\./;
const logLevels = { Trace: "trce", Debug: "dbug", Information: "info", Warning: "warn", Error: "fail", Critical: "crit" };

const runKey = run => `${run.tick} ${run.attempt} ${run.started}`;
const hasFailed = run => run.result === "Failed" && !run.isCancelled;

function showOutputs(job, runs) {
  const kept = runs.filter(run => run.output);
  const failure = runs.find(hasFailed);
  byId("job-outputs").hidden = kept.length === 0;
  putOrHide(byId("no-output"), failure && !failure.output ? source.noOutput(failure, kept.length > 0) : "");

  const cause = job.problem || job.failedTicks.length > 0
    ? kept.find(run => hasFailed(run) && (run === runs[0] || job.failedTicks.includes(run.tick))) ?? kept.find(hasFailed)
    : null;
  const createPanel = run => Object.assign(copyOf("output-template"), { open: run === cause || run.result === "Running" });
  const causeFirst = kept.toSorted((a, b) => (b === cause) - (a === cause));
  reconcile(byId("outputs"), causeFirst, run => `${job.id} ${runKey(run)}`, createPanel, showOutput);
}

function showOutput(panel, run) {
  const { stackTrace, lines, omittedLines, progress, progressText, traceId } = run.output;
  putMarked(panel.querySelector("summary .condition"), resultOf({ ...run, message: null }));
  put(panel.querySelector("summary .layout"), `· tick of ${moment(run.tick)} · on ${withoutAddress(run.runner)}`);

  const bar = panel.querySelector("progress");
  bar.parentElement.hidden = progress === null && !progressText;
  bar.hidden = progress === null;
  bar.value = progress ?? 0;
  put(bar.nextElementSibling, [progress !== null && `${Math.floor(progress * 100 + 1e-9)}%`, progressText].filter(Boolean).join(" · "));

  const frames = (stackTrace?.split(/\r?\n/) ?? []).map(line => ({ className: kindOfFrame(line), textContent: line }));
  rebuild(panel.querySelector(".stack"), stackTrace, () => foldLibraries(frames));
  // Below an ORM and its driver, the user's first frame can be a screen away.
  putOrHide(panel.querySelector(".origin"), originOf(frames));
  putOrHide(panel.querySelector(".omitted"), omittedLines > 0 ? `Only the log has the ${counted(omittedLines, "earlier line")}.` : "");
  showLog(panel.querySelector(".log"), lines, omittedLines);
  putOrHide(panel.querySelector(".trace"), traceId && `Trace id ${traceId}`);
}

// The frames of an ORM and its driver would push the log off the screen.
function foldLibraries(frames) {
  const parts = [];
  for (const frame of frames) {
    if (frame.className === "library" && parts.at(-1)?.[0].className === "library") parts.at(-1).push(frame);
    else parts.push([frame]);
  }
  return parts.map(part => {
    if (part.length === 1) return create("div", part[0]);
    const fold = create("details");
    fold.append(create("summary", { textContent: `${part.length} lines of libraries` }), ...part.map(frame => create("div", frame)));
    return fold;
  });
}

// Libraries seldom come with line numbers, and the filters around a work only pass its exception on.
function originOf(frames) {
  const end = frames.findIndex(frame => /^\s+at Tenure\.FilteredCall\./.test(frame.textContent));
  const own = frames.slice(0, end < 0 ? undefined : end).filter(frame => frame.className === "own").map(frame => frame.textContent.trim());
  return (own.find(text => text.includes(":line ")) ?? own.at(-1))
    ?.replace(/\(.*?\)/, "")
    .replace(/(<>c\w*\.)?<+(\w+)>\S*/, "$2");
}

function kindOfFrame(line) {
  if (libraryFrame.test(line) || /^\s*--- /.test(line)) return "library";
  return /^\s+at /.test(line) ? "own" : "";
}

// It follows the newest line, unless the user has scrolled up.
function showLog(log, lines, omittedLines) {
  const follows = log.scrollTop + log.clientHeight >= log.scrollHeight - 4;
  reconcile(log, lines, (line, index) => `${omittedLines + index} ${line.time}`, createLogLine, () => {});
  if (follows) log.scrollTop = log.scrollHeight;
}

function createLogLine({ time, level, category, message }) {
  const line = create("div", { className: level, title: category });
  line.append(create("span", { textContent: `${clock.format(new Date(time))} ${logLevels[level] ?? level} ${category.split(".").at(-1)} ` }), message);
  return line;
}
