// A lesson in one column, in which each step has an explainer of its own.

import { all, messageOf, one } from "./dom.js";
import { Explainer, loadModule } from "./explainer.js";
import "./progress.js";
import { askQuestions } from "./questions.js";

const elements = all(document, ".explainer", HTMLElement);

/** An explainer waits while the question about it is open. */
const lockAsked = () => {
  for (const element of elements) {
    one(element, "fieldset", HTMLFieldSetElement).disabled = Boolean(element.parentElement?.querySelector(".predict.open"));
  }
};

try {
  const explain = await loadModule();
  const explainerByStep = new Map(elements.map((element) => [element.parentElement, new Explainer(element, explain)]));
  askQuestions((form) => /** @type {Explainer} */ (explainerByStep.get(form.parentElement)), "0px", lockAsked);
  lockAsked();
} catch (error) {
  for (const element of elements) {
    one(element, ".error", HTMLElement).textContent = `This figure can’t be changed, because it didn’t load: ${messageOf(error)}`;
  }
}
