// Explains the `metrics.go` line that the reader pastes. The line never leaves its field.

import { messageOf, one } from "./dom.js";
import { loadModule } from "./explainer.js";

/** The module refuses longer text, so it only needs to see that much. */
const MAX_LENGTH = 1_000_000;

const form = one(document, ".query-line", HTMLFormElement);
const field = one(form, "textarea", HTMLTextAreaElement);
const workers = one(form, "input", HTMLInputElement);

/** @param {string} text */
const showAnswer = async (text) => {
  const status = one(form, "[role=status]", HTMLElement);
  const error = one(form, ".error", HTMLElement);
  try {
    const { explainQueryLine } = await loadModule("static");
    const hasWorkers = workers.validity.valid && workers.value !== "";
    error.textContent = hasWorkers ? "" : "Enter the number of workers as a whole number, such as 12.";
    status.innerHTML = hasWorkers ? explainQueryLine(text.slice(0, MAX_LENGTH + 1), workers.valueAsNumber) : "";
  } catch (thrown) {
    // The answer for the example must not pass for that of the reader's line.
    status.replaceChildren();
    error.textContent = `Your line can’t be read, because this part of the page didn’t load: ${messageOf(thrown)}`;
  }
};

form.addEventListener("submit", (event) => event.preventDefault());
form.addEventListener("input", () => showAnswer(field.value));
field.addEventListener("paste", (event) => {
  const text = event.clipboardData?.getData("text") ?? "";
  if (text.length > MAX_LENGTH) {
    // Laying out that much text would freeze the tab.
    event.preventDefault();
    showAnswer(text);
  } else {
    // A click leaves the cursor inside the old line, and a mix of two lines would get a wrong answer.
    field.select();
  }
});
if (field.value !== field.defaultValue) showAnswer(field.value);
