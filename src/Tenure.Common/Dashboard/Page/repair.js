// ---- The repair of all elections, jobs and groups. It shows its plan first, and again after each choice.

const maxSteps = 200;
let repairPlan = null;
let repairRequests = 0;

const repairChoices = () => [...new FormData(byId("repair-form")).values()].join(",");
const describeStep = ({ name, finding, action }) => `${withoutOverrides(name)}: ${finding}. Repair: ${action}.`;

function openRepair() {
  byId("repair-form").reset();
  byId("repair-steps").replaceChildren();
  byId("repair-lost").hidden = true;
  byId("repair").showModal();
  planRepair();
}

function beginRepairRequest(text) {
  repairPlan = null;
  put(byId("repair-text"), text);
  byId("repair-submit").ariaDisabled = true;
  byId("repair-error").hidden = true;
  return ++repairRequests;
}

async function planRepair() {
  const sent = beginRepairRequest("Comparing …");
  const { value, error } = await post("repair/plan", { choices: repairChoices() }, bulkTimeout);
  if (sent !== repairRequests) return;
  if (error) {
    put(byId("repair-text"), "Nothing was changed.");
    return putOrHide(byId("repair-error"), error);
  }

  const { compared, steps, omissions } = value;
  const lines = [
    ...steps.slice(0, maxSteps).map(describeStep),
    ...steps.length > maxSteps ? [`… and ${steps.length - maxSteps} more`] : [],
    ...omissions.map(omission => `Not compared: ${omission}`),
  ];
  put(byId("repair-text"), `Compared ${counted(compared, "name")}: ${steps.length > 0 ? counted(steps.length, "problem") : "nothing needs a repair"}.`);
  byId("repair-steps").replaceChildren(...lines.map(line => create("li", { textContent: line })));
  if (steps.some(step => step.problem === "effects_lost")) byId("repair-lost").hidden = false;
  repairPlan = steps.some(step => step.canApply) ? value : null;
  byId("repair-submit").ariaDisabled = !repairPlan;
}

async function applyRepair(event) {
  event.preventDefault();
  if (!repairPlan) return;
  const { plan, steps } = repairPlan;
  beginRepairRequest("Repairing …");
  const { error } = await post("repair/apply", { choices: repairChoices(), plan }, bulkTimeout);
  if (error && byId("repair").open) {
    await planRepair();
    return putOrHide(byId("repair-error"), error);
  }

  byId("repair").close();
  notify(error ?? `Repaired ${steps.filter(step => step.canApply).length} of ${counted(steps.length, "problem")}.`);
}

byId("repair-open").addEventListener("click", openRepair);
byId("repair-form").addEventListener("change", planRepair);
byId("repair-form").addEventListener("submit", applyRepair);
byId("repair-close").addEventListener("click", () => byId("repair").close());
