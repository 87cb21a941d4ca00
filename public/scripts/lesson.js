// A lesson: starts its explainers, and connects each step's question to the step's explainer.

import { all, one } from "./dom.js";
import { startExplainer } from "./explainer.js";
import { addEmbedLinks, figures } from "./figure-links.js";
import { predict } from "./predict.js";
import "./anchors.js";
import "./progress.js";

// In a frame, `?figure=modulo` leaves only the figure with that name.
const wanted = new URLSearchParams(location.search).get("figure");
const alone = figures.get(wanted ?? "");
if (wanted) {
  one(document, "main", HTMLElement).replaceChildren(alone ?? `This page has no figure “${wanted}”. Each figure’s Embed link has its address.`);
  document.body.classList.add("figure-alone");
  const main = one(document, "main", HTMLElement);
  const fit = () => {
    const height = main.offsetHeight + 1;
    if (parent !== window) parent.postMessage({ ringside: 1, height }, "*");
    // In an iframe that stays too low, a smaller figure is better than one without its controls.
    main.style.scale = String(Math.min(1, innerHeight / height));
  };
  new ResizeObserver(fit).observe(main);
  addEventListener("resize", fit);
} else {
  addEmbedLinks();
}

const explainerByStep = new Map(all(document, ".explainer", HTMLElement).map((element) => [element.parentElement, startExplainer(element)]));

for (const form of all(document, ".predict", HTMLFormElement)) {
  form.nextElementSibling?.remove(); // The answer for readers without this script.
  const plan = JSON.parse(form.dataset.plan ?? "");
  const explainer = explainerByStep.get(form.parentElement);
  if (!explainer) continue;
  const subject = { apply: async (/** @type {string} */ changes) => (await explainer).apply(JSON.parse(changes)), ask: async () => (await explainer).ask() };
  predict(form, plan, subject, async (claim, answer) => (await explainer).holds(claim, answer));
}

if (document.querySelector(".query-line")) import("./query-line.js");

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
