// A lesson whose figure stands beside the text, and follows the reader from step to step.

import { all, create, messageOf, one } from "./dom.js";
import { show } from "./predict.js";
import "./progress.js";
import { askQuestions } from "./questions.js";

/** @typedef {import("./predict.js").Figure} Figure */
/** @typedef {{ pod: string | null, entries: { id: string, state: string, heartbeatAge: number, tokens: number }[] }} Ring */

const figure = /** @type {Figure} */ (one(document, "ringside-figure", HTMLElement));
const steps = all(document, ".lesson-step", HTMLElement);
// On a narrow screen, the figure covers the upper part.
const isNarrow = matchMedia("(max-width: 900px)").matches;

/** The step at the reader's eye level, the one that counts as current, and the one whose figure is shown. */
let [stepInSight, currentStep, shownStep] = [steps[0], steps[0], steps[0]];
let isWaiting = false;

const update = () => {
  // The figure stays with a question until it is answered or has left the screen.
  const askingStep = steps.find((step) => step.querySelector(".asking"));
  currentStep = askingStep && steps.indexOf(askingStep) < steps.indexOf(stepInSight) ? askingStep : stepInSight;
  for (const step of steps) step.classList.toggle("current", step === currentStep);
  const owner = steps.slice(0, steps.indexOf(currentStep) + 1).findLast((step) => step.dataset.figure) ?? shownStep;
  const mustWait = Boolean(owner.querySelector(".predict.open"));
  const isNewStep = owner !== shownStep;
  if (isNewStep || (mustWait && !isWaiting)) {
    /** @type {Record<string, string>} */
    const scene = JSON.parse(owner.dataset.figure ?? "{}");
    figure.setAttribute("idle", scene.idle);
    figure.setAttribute("play", mustWait ? "click" : "visible");
    show(figure, scene);
    // Two steps may start from the same state.
    figure.load();
  }
  [shownStep, isWaiting] = [owner, mustWait];
  figure.classList.toggle("waiting", mustWait);
};

let delay = 0;
/** @param {HTMLElement} step */
const goTo = (step) => {
  clearTimeout(delay);
  stepInSight = step;
  update();
};

const sight = new IntersectionObserver(
  (changes) => {
    const step = changes.findLast((change) => change.isIntersecting)?.target;
    // On a high screen, the second step is in the middle from the start.
    if (!(step instanceof HTMLElement) || scrollY === 0) return;
    // Scrolling past a step should not start its figure.
    clearTimeout(delay);
    delay = setTimeout(goTo, 150, step);
  },
  { rootMargin: isNarrow ? "-62% 0px -30% 0px" : "-42% 0px -48% 0px" },
);
// At the top of the page is the first step. On leaving it, the observer looks anew.
let isAtTop = scrollY === 0;
addEventListener("scroll", () => {
  if (isAtTop === (scrollY === 0)) return;
  isAtTop = !isAtTop;
  if (isAtTop) return goTo(steps[0]);
  sight.disconnect();
  steps.forEach((step) => sight.observe(step));
});
for (const step of steps) {
  sight.observe(step);
  // A reader who uses a step is there, wherever it is on the screen.
  for (const type of ["focusin", "change"]) step.addEventListener(type, () => goTo(step));
}
askQuestions(() => figure, isNarrow ? "-45% 0px 0px 0px" : "0px", update);
update();

/**
 * @param {HTMLTableElement} table
 * @param {Ring} ring
 */
const fillEntries = (table, { entries }) => {
  const listed = entries.filter(({ id }) => (table.dataset.only ?? id) === id);
  const rows = listed.map(({ id, state, heartbeatAge, tokens }) => {
    const cells = [id, state, `${heartbeatAge} s ago`, String(tokens)].map((text) => create("td", {}, text));
    return create("tr", { className: state === "UNHEALTHY" ? "bad" : "" }, ...cells);
  });
  table.tBodies[0].replaceChildren(...rows);
};

/** @param {Ring[]} rings */
const commandOutput = (rings) =>
  rings
    .flatMap(({ pod, entries }) => [...(pod && rings.length > 1 ? [`==> ${pod} <==`] : []), ...entries.map(({ id, state }) => `${id} ${state}`)])
    .join("\n");

// The ring's table and the command's output in the current step show the figure's cluster as it is now.
setInterval(async () => {
  const step = currentStep;
  const live = all(step, ".entries, .output samp", HTMLElement);
  if (live.length === 0 || document.hidden || step !== shownStep) return;
  const rings = /** @type {Ring[] | undefined} */ ((await figure.snapshot())?.rings);
  if (!rings || step !== shownStep) return;
  for (const element of live) {
    // The text below must not jump when an entry goes.
    const box = element.closest(".output, .entries-box");
    if (box instanceof HTMLElement) box.style.minHeight = `${box.offsetHeight}px`;
    if (element instanceof HTMLTableElement) fillEntries(element, rings[0]);
    else if (element.textContent?.trim() !== commandOutput(rings)) element.textContent = commandOutput(rings);
  }
}, 500);

// On a narrow screen, the reader can fold the figure away to have room for the text.
const foldButton = create("button", { type: "button", className: "fold-figure", ariaLabel: "Hide the figure" }, "Hide");
foldButton.addEventListener("click", () => {
  const isFolded = figure.parentElement?.classList.toggle("folded");
  foldButton.textContent = isFolded ? "Show the figure" : "Hide";
  foldButton.ariaLabel = isFolded ? null : "Hide the figure";
});
figure.after(foldButton);

// A meaning opens beside its word.
for (const word of all(document, ".word", HTMLButtonElement)) {
  word.popoverTargetElement?.addEventListener("beforetoggle", ({ target }) => {
    const { left, bottom } = word.getBoundingClientRect();
    const room = innerWidth - Math.min(512, innerWidth - 32) - 16;
    const position = { inset: "auto", left: `${Math.max(16, Math.min(left, room))}px`, top: `${bottom + 6}px` };
    if (target instanceof HTMLElement) Object.assign(target.style, position);
  });
}

for (const form of all(document, ".stream", HTMLFormElement)) {
  const field = one(form, "input", HTMLInputElement);
  const status = one(form, "[role=status]", HTMLElement);
  form.addEventListener("submit", (event) => event.preventDefault());
  field.addEventListener("input", async () => {
    try {
      await figure.trace(field.value);
      status.textContent = `It goes to ${await figure.ask("copies")}.`;
      field.ariaInvalid = "false";
    } catch (error) {
      status.textContent = messageOf(error);
      field.ariaInvalid = "true";
    }
  });
}

for (const form of all(document, ".losses", HTMLFormElement)) {
  const [ingesters, lost] = all(form, "input", HTMLInputElement);
  const rows = all(document, ".losses-table tbody tr", HTMLTableRowElement);
  const tell = () => {
    lost.max = String(Math.min(6, ingesters.valueAsNumber));
    all(form, "output", HTMLOutputElement).forEach((output, index) => (output.value = [ingesters, lost][index].value));
    const share = rows[ingesters.valueAsNumber - Number(ingesters.min)].cells[lost.valueAsNumber].textContent;
    const queries = lost.valueAsNumber > 1 ? "Every query for recent logs fails" : "Queries work, with no spare";
    one(form, "[role=status]", HTMLElement).textContent = `${queries}. Pushes fail for ${share} of the streams.`;
  };
  form.addEventListener("input", tell);
  tell();
}
