// A question that readers answer before the run does, in lessons and in pages of others.

import { holds } from "./ringside.js";

const moves = !matchMedia("(prefers-reduced-motion: reduce)").matches;
const ATTRIBUTES = ["state", "scenario", "seed", "t", "observer", "tokens", "stream", "show", "follow", "speed"];

/** Brings a figure to a state of a run. */
export const show = (figure, scene) => {
  for (const name of ATTRIBUTES) {
    if (scene[name] === undefined) figure.removeAttribute(name);
    else if (figure.getAttribute(name) !== scene[name]) figure.setAttribute(name, scene[name]);
  }
};

/** Runs the cluster for this many of its seconds, in a few real ones. */
const pass = async (figure, seconds) => {
  const end = figure.currentTime + seconds;
  const { top, bottom } = figure.getBoundingClientRect();
  // A figure out of sight doesn't play.
  if (!moves || bottom < 0 || top > innerHeight) return figure.until(`at:${end}s`);
  figure.setAttribute("speed", Math.max(1, seconds / 5));
  await figure.play();
  return new Promise((done) => {
    const look = () => {
      if (figure.currentTime < end) return requestAnimationFrame(look);
      figure.setAttribute("speed", 1);
      done();
    };
    look();
  });
};

/**
 * Lets a form ask its question. The plan has the question to the run (`ask`), what happens before it (`do` and `wait`),
 * and for each choice the answer that makes it right (`claims`).
 */
export const predict = (form, plan, figure) => {
  const button = form.querySelector("button");
  const labels = [...form.querySelectorAll("label")];
  const status = form.querySelector("[role=status]");
  form.addEventListener("change", () => (button.disabled = false));
  const answer = async () => {
    const chosen = labels.findIndex((label) => label.querySelector("input").checked);
    form.querySelector("fieldset").disabled = button.disabled = true;
    status.textContent = "Watch the figure\u2026";
    const answers = [];
    /** If each choice is about its own cluster, each shows its result: `pushes fail`. */
    const tell = (label, answer) => {
      const said = document.createElement("span");
      said.className = "said";
      said.textContent = `${plan.ask} ${answer.replace(/^(work|fail)s/, "$1")}`;
      label.append(said);
    };
    for (const claim of plan.claims) {
      // Either each choice is about its own cluster, or all are about this one.
      if (claim.scene) show(figure, claim.scene);
      else if (answers.length > 0) {
        answers.push(answers[0]);
        continue;
      } else {
        for (const command of plan.do) await figure.apply(JSON.parse(command));
        if (plan.wait > 0) await pass(figure, plan.wait);
      }
      answers.push((await figure.ask(plan.ask)) ?? "nothing");
      if (claim.scene) tell(labels[answers.length - 1], answers.at(-1));
    }
    const right = plan.claims.findIndex((claim, place) => holds(claim.is, answers[place]));
    labels[chosen].classList.add("chosen");
    // Readers may have changed the cluster before they answered.
    if (right < 0) {
      status.textContent = `In this run, none of these is right. It says: ${plan.ask} ${answers[0]}.`;
      return;
    }
    labels[right].classList.add("right");
    for (const place of new Set([chosen, right])) labels[place].nextElementSibling.hidden = false;
    // Show the cluster of the right choice.
    if (plan.claims[right].scene) show(figure, plan.claims[right].scene);
    status.textContent = chosen === right ? "You were right." : "That isn\u2019t what happened.";
  };
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    answer().catch((error) => (status.textContent = `The run can't answer this. ${error.message ?? error}`));
  });
};
