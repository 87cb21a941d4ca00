// The steps of an error: the platform, the reader's own names, Copy, and fields that hand an output to My cluster.

import { copy, selectText } from "./clipboard.js";
import { all, create, one } from "./dom.js";
import { makeEditable, ownNames } from "./own-names.js";

const POLL_MILLIS = 100;

const runbook = one(document, ".runbook", HTMLElement);
const choices = all(runbook, "[data-runtime]", HTMLButtonElement);
const platforms = all(runbook, ".platform-steps", HTMLElement);

let chosen = 0;

choices.forEach((choice, index) =>
  choice.addEventListener("click", () => {
    chosen = index;
    choices.forEach((other) => (other.ariaPressed = String(other === choice)));
    platforms.forEach((steps, own) => (steps.hidden = own !== index));
  }),
);

for (const box of all(runbook, ".own-name", HTMLElement)) {
  makeEditable(box);
  // Tab only stops at the first box for each name.
  box.tabIndex = box.closest(".step-cards, details")?.querySelector(`[data-name=${box.dataset.name}]`) === box ? 0 : -1;
}

for (const command of all(runbook, "pre", HTMLElement)) {
  const button = create("button", { type: "button", ariaLive: "polite" }, "Copy");
  command.after(button);
  button.addEventListener("click", () => copy(button, command.textContent ?? "", () => selectText(command)));
}

/** @param {HTMLElement} part */
const toMarkdown = (part) => {
  const text = part.textContent ?? "";
  if (part.localName === "pre") return `\`\`\`sh\n${text}\n\`\`\``;
  return part.localName === "h3" ? `- [ ] **${text}**` : text;
};
const copySteps = one(runbook, "#copy-steps", HTMLButtonElement);
copySteps.addEventListener("click", () => {
  const parts = all(platforms[chosen], "h3, summary > span, p:not(:has(a)), pre", HTMLElement);
  copy(copySteps, [`**${runbook.dataset.error}**`, ...parts.map(toMarkdown)].join("\n\n"), () => selectText(runbook));
});

/** @type {Window | null} My cluster. All outputs go to the same tab, so that it has them together. */
let tab = null;

/**
 * Gives My cluster the output directly, because that may be a log, which goes into no storage. Returns whether the
 * browser allowed the tab.
 * @param {string} address
 * @param {string} output
 */
const handOver = (address, output) => {
  if (!showsMyCluster(tab)) tab = window.open(address);
  const target = tab;
  if (!target) return false;

  const detail = JSON.stringify([runbook.dataset.error, output, choices[chosen].dataset.runtime, ownNames()]);
  const timer = setInterval(() => {
    if (!target.closed && !showsMyCluster(target)) return;
    clearInterval(timer);
    if (!target.closed) target.dispatchEvent(new CustomEvent("check-output", { detail }));
  }, POLL_MILLIS);
  target.focus();
  return true;
};

/** @param {Window | null} tab */
const showsMyCluster = (tab) => {
  try {
    return Boolean(tab && !tab.closed && tab.document.getElementById("given"));
  } catch {
    // The reader has taken that tab to another site.
    return false;
  }
};

for (const link of all(runbook, "a.step-output", HTMLAnchorElement)) {
  const field = document.createElement("textarea");
  Object.assign(field, { className: link.className, rows: 1, spellcheck: false });
  Object.assign(field, { ariaLabel: "The command’s output", placeholder: "Paste the output here" });
  const button = create("button", { type: "button", className: "step-open", hidden: true }, "Open it in My cluster");
  const open = () => {
    button.hidden = !field.value.trim() || handOver(link.href, field.value);
    if (button.hidden) Object.assign(field, { value: "", placeholder: "My cluster has it, in another tab" });
  };

  field.addEventListener("input", (event) => {
    if (event instanceof InputEvent && event.inputType.startsWith("insertFrom")) open();
    else button.hidden = !field.value;
  });
  button.addEventListener("click", open);
  link.replaceWith(field, button);
}
