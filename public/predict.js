// A question that readers answer before the run does, in lessons and in pages of others.

import { holds, RUN_ATTRIBUTES } from "./ringside.js";

/** @typedef {{ apply(command: any): Promise<void>, ask(question: string): Promise<string | null> }} Subject */
/**
 * @typedef {HTMLElement & Subject & {
 *   currentTime: number, pause(): Promise<void>, load(): Promise<void>, until(condition: string): Promise<unknown>,
 *   trace(labels: string): Promise<void>, snapshot(): Promise<{ rings: unknown } | null>
 * }} Figure
 */
/** @typedef {Record<string, string>} Scene The attributes of a figure. */
/**
 * @typedef {object} Plan
 * @property {string} ask The question to the run.
 * @property {string[]} do The commands that come before it, as JSON.
 * @property {number} wait The seconds that pass after them.
 * @property {{ is: string, scene?: Scene }[]} claims For each choice, the answer that makes it right.
 */

const moves = !matchMedia("(prefers-reduced-motion: reduce)").matches;
const ATTRIBUTES = [...RUN_ATTRIBUTES, "tokens", "stream", "show", "follow", "speed"];

/**
 * Brings a figure to a state of a run.
 * @param {Figure} figure
 * @param {Scene} scene
 */
const show = (figure, scene) => {
  for (const name of ATTRIBUTES) {
    if (scene[name] === undefined) figure.removeAttribute(name);
    else if (figure.getAttribute(name) !== scene[name]) figure.setAttribute(name, scene[name]);
  }
};

/**
 * Runs the cluster for this many of its seconds, in a few real ones, and stops at the moment that was asked about.
 * @param {Figure} figure
 * @param {number} seconds
 */
const pass = async (figure, seconds) => {
  await figure.pause();
  const [start, startedAt, milliseconds] = [figure.currentTime, performance.now(), Math.min(seconds, 3) * 1000];
  for (let share = 0; share < 1; ) {
    share = moves ? Math.min(1, (performance.now() - startedAt) / milliseconds) : 1;
    await figure.until(`at:${(start + share * seconds).toFixed(3)}s`);
  }
};

/**
 * The run's answer for each choice. Either each choice is about its own cluster, or all are about this one.
 * @param {Plan} plan
 * @param {Subject} subject
 */
const run = async (plan, subject) => {
  // Only a figure has time and scenes, so only its plans use them.
  const figure = /** @type {Figure} */ (subject);
  /** @type {string[]} */
  const answers = [];
  for (const { scene } of plan.claims) {
    if (scene) show(figure, scene);
    else if (answers.length > 0) {
      answers.push(answers[0]);
      continue;
    } else {
      for (const command of plan.do) await subject.apply(JSON.parse(command));
      if (plan.wait > 0) await pass(figure, plan.wait);
    }
    answers.push((await subject.ask(plan.ask)) ?? "nothing");
  }
  return answers;
};

/**
 * Lets a form ask its question.
 * @param {HTMLFormElement} form
 * @param {Plan} plan
 * @param {Subject} subject
 */
export const predict = (form, plan, subject) => {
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
    const right = plan.claims.findIndex((claim, place) => holds(claim.is, answers[place]));
    labels[chosen].classList.add("chosen");
    // Readers may have changed the cluster before they answered.
    if (right < 0) return `In this run, none of these is right. It says: ${plan.ask} ${answers[0]}.`;
    labels[right].classList.add("right");
    for (const place of [chosen, right]) labels[place].nextElementSibling?.removeAttribute("hidden");
    plan.claims.forEach(({ scene }, place) => {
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
