// What every Copy button does.

const RESET_MILLIS = 2000;

/** @typedef {string | Record<string, Blob | Promise<Blob>>} Content A plain text, or one blob for each media type. */

/** @type {WeakMap<HTMLElement, {label: string | null, timer: number}>} */
const resets = new WeakMap();

/**
 * Without HTTPS there is no `navigator.clipboard`, but a selection can still be copied.
 * @param {string} text
 */
const copyBySelecting = (text) => {
  const focused = document.activeElement;
  const field = Object.assign(document.createElement("textarea"), { value: text, readOnly: true });
  field.style.cssText = "position: fixed; top: 0; opacity: 0";
  // While a dialog is open, nothing outside it can be selected.
  (document.querySelector("dialog[open]") ?? document.body).append(field);
  field.focus();
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return isCopied;
};

/**
 * Returns whether the browser allowed it.
 * @param {Content} content
 */
export const writeToClipboard = async (content) => {
  try {
    await (typeof content === "string" ? navigator.clipboard.writeText(content) : navigator.clipboard.write([new ClipboardItem(content)]));
    return true;
  } catch {
    return typeof content === "string" && copyBySelecting(content);
  }
};

/**
 * Copies something, and says so on the button for a moment.
 * @param {HTMLElement} button
 * @param {Content} content
 * @param {() => string | Promise<string>} fallback Runs if the browser blocks copying, and returns what the button says instead.
 */
export const copy = async (button, content, fallback) => {
  const outcome = (await writeToClipboard(content)) ? "Copied" : await fallback();
  const { label, timer } = resets.get(button) ?? { label: button.textContent };
  clearTimeout(timer);
  button.textContent = outcome;
  resets.set(button, { label, timer: setTimeout(() => (button.textContent = label), RESET_MILLIS) });
};

/**
 * The usual fallback, which lets the reader copy the text with the keyboard.
 * @param {Element} source
 */
export const selectText = (source) => {
  getSelection()?.selectAllChildren(source);
  return "Selected";
};

/**
 * For dialogs and panels with a status line. Returns the sentence for that line.
 * @param {string} text
 * @param {() => void} select Selects the text if the browser blocks copying.
 */
export const copyWithStatus = async (text, select) => {
  if (await writeToClipboard(text)) return "Copied.";
  select();
  return "The browser blocked copying. The text is selected: press Ctrl or \u2318 + C.";
};
