// A lesson in one column, in which each step has an explainer of its own.

import { all } from "./dom.js";
import { startExplainer } from "./explainer.js";
import "./progress.js";
import { askQuestions } from "./questions.js";

const explainerByStep = new Map(all(document, ".explainer", HTMLElement).map((element) => [element.parentElement, startExplainer(element)]));

/** @param {HTMLFormElement} form */
const subjectOf = (form) => ({
  apply: async (/** @type {Record<string, number | string>} */ changes) => (await explainerByStep.get(form.parentElement))?.apply(changes),
  ask: async () => (await (await explainerByStep.get(form.parentElement))?.ask()) ?? null,
});
askQuestions(subjectOf, "0px", () => {});
