// A question that readers answer before the run does, in lessons and in pages of others.

/** @typedef {{ apply(actions: string): Promise<void>, ask(question: string): Promise<string | null> }} Subject */
/** @typedef {HTMLElement & Subject} Figure */
/** @typedef {[string, string][]} Scene The attributes of a figure. */
/**
 * @typedef {object} Plan
 * @property {string} ask The question to the run.
 * @property {string} actions What happens before it, as in the attribute `do`.
 * @property {{ is: string, scene: Scene | null }[]} choices For each choice, the answer that makes it right.
 */

/**
 * Brings a figure to a state of a run.
 * @param {Figure} figure
 * @param {Scene} attributes
 */
const show = async (figure, attributes) => {
  // Only a page with a figure gets here, and the others shouldn't load its script.
  const { RUN_ATTRIBUTES } = await import("./ringside.js");
  const scene = Object.fromEntries(attributes);
  for (const name of [...RUN_ATTRIBUTES, "tokens", "stream", "show", "follow", "speed"]) {
    if (scene[name] === undefined) figure.removeAttribute(name);
    else if (figure.getAttribute(name) !== scene[name]) figure.setAttribute(name, scene[name]);
  }
};

/**
 * The run's answer for each choice.
 * @param {Plan} plan
 * @param {Subject} subject
 */
const run = async (plan, subject) => {
  // Only a figure has scenes, so only its plans use them.
  const figure = /** @type {Figure} */ (subject);
  /** @type {string[]} */
  const answers = [];
  // The choices about this cluster come first, because a scene replaces it.
  if (plan.actions && plan.choices.some(({ scene }) => !scene)) await subject.apply(plan.actions);
  const ownAnswer = await subject.ask(plan.ask);
  for (const { scene } of plan.choices) {
    if (scene) await show(figure, scene);
    answers.push((scene ? await subject.ask(plan.ask) : ownAnswer) ?? "nothing");
  }
  return answers;
};

/**
 * Lets a form ask its question.
 * @param {HTMLFormElement} form
 * @param {Plan} plan
 * @param {Subject} subject
 * @param {(claim: string, answer: string) => Promise<boolean>} holds Whether an answer makes a choice right.
 */
export const predict = (form, plan, subject, holds) => {
  const [button] = form.querySelectorAll("button");
  const labels = [...form.querySelectorAll("label")];
  const status = /** @type {HTMLElement} */ (form.querySelector("[role=status]"));
  form.addEventListener("change", () => (button.disabled = false));
  const answer = async () => {
    const chosen = labels.findIndex((label) => label.querySelector("input")?.checked);
    // The focus would be lost with the controls that are disabled.
    status.textContent = "Watch the figure\u2026";
    status.tabIndex = -1;
    status.focus({ preventScroll: true });
    form.querySelectorAll("fieldset, button").forEach((control) => control.setAttribute("disabled", ""));
    const answers = await run(plan, subject);
    const right = (await Promise.all(plan.choices.map((claim, place) => holds(claim.is, answers[place])))).indexOf(true);
    labels[chosen].classList.add("chosen");
    // Readers may have changed the cluster before they answered.
    if (right < 0) return `In this run, none of these is right. It says: ${plan.ask} ${answers[0]}.`;
    labels[right].classList.add("right");
    for (const place of [chosen, right]) labels[place].nextElementSibling?.removeAttribute("hidden");
    plan.choices.forEach(({ scene }, place) => {
      if (!scene) return;
      const textContent = `${plan.ask} ${answers[place].replace(/^(work|fail)s/, "$1")}`;
      labels[place].append(Object.assign(document.createElement("span"), { className: "said", textContent }));
      if (place === right) show(/** @type {Figure} */ (subject), scene);
    });
    status.dataset.result = chosen === right ? "right" : "wrong";
    return chosen === right ? "You were right." : "That isn\u2019t what happened.";
  };
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    status.textContent = await answer().catch((error) => `The run can\u2019t answer this. ${error.message ?? error}`);
  });
};
