// What every Copy button does.

const RESET_MILLIS = 2000;

/** @type {WeakMap<HTMLElement, string>} */
const labels = new WeakMap();

/**
 * Copies a text, and says so on the button for a moment.
 * @param {HTMLElement} button
 * @param {string} text
 * @param {() => unknown} select Without https there is no clipboard. This then selects the text, so that the reader can copy it.
 */
export const copy = async (button, text, select) => {
  const label = labels.get(button) ?? button.textContent ?? "";
  labels.set(button, label);
  try {
    await navigator.clipboard.writeText(text);
    button.textContent = "Copied";
  } catch {
    select();
    button.textContent = "Selected";
  }
  setTimeout(() => (button.textContent = label), RESET_MILLIS);
};
