// The bar that says whose cluster a page is about, with the list of files and the questions about them.

import { isEmbedded } from "./frame.js";
import { copy, selectText } from "./clipboard.js";
import { messageOf, one } from "./dom.js";
import { acceptFiles, handOver, TABLE } from "./file-box.js";
import { apply, ownFiles, setPart, state } from "./page-state.js";
import { loadTab } from "./tab-files.js";

/** @typedef {import("./file-box.js").Change} Change */

const TITLES = {
  files: "Your cluster",
  example: "An example, not your cluster",
  link: "The cluster of this link",
  form: "The cluster that you entered",
  simulate: "The cluster from Simulate",
};
const TRIAL_TITLE = "A trial, based on your files";
const NO_FILES = { "open-source": "Paste your files", "file-question": "", "file-list": "", "file-command": "", "finding-count": "", findings: "" };

const main = one(document, "#main", HTMLElement);
const bar = one(main, "#files-bar", HTMLElement);
const toggle = one(bar, "#open-source", HTMLElement);
const box = one(bar, "#paste", HTMLElement);
const field = one(box, "textarea", HTMLTextAreaElement);
const refusal = one(box, ".error", HTMLElement);
const usualHint = field.placeholder;
const isTable = main.dataset.question === "survives";

/** @param {boolean} isOpen */
const showBox = (isOpen) => {
  box.hidden = !isOpen;
  toggle.ariaExpanded = String(isOpen);
};

const needsAttention = () => Boolean(box.querySelector(".needed") ?? (ownFiles()?.isAsking && box.querySelector("li")));

main.addEventListener("state", () => {
  const tab = ownFiles();
  const whose = tab?.isExample || state.whose === "sample" ? "example" : (state.whose ?? "example");
  bar.dataset.whose = whose;
  main.toggleAttribute("data-asking", Boolean(tab?.isAsking));
  setPart("whose", whose === "files" && state.trial ? TRIAL_TITLE : TITLES[whose]);
  field.placeholder = tab?.hint ?? usualHint;
  const parts = { ...(tab?.html ?? NO_FILES), ...(isTable ? {} : { "finding-count": "" }) };
  const changed = Object.entries(parts).filter(([id, content]) => setPart(id, content));
  if (changed.length && needsAttention()) showBox(true);
});

/** @param {Change | Promise<Change>} pending */
const change = async (pending) => {
  refusal.textContent = "";
  bar.ariaBusy = "true";
  try {
    // Files that the page doesn't list must not complete these.
    const change = { ...(await pending), startsOver: !ownFiles() };
    if (!isTable) return location.assign(await handOver(change));
    await apply({ change });
    if (state.unreadable) throw new Error(state.unreadable);
    field.value = "";
    if (!loadTab()) return location.assign(TABLE);
    showBox(needsAttention());
    one(bar, ownFiles()?.isAsking ? "h1" : "#open-source", HTMLElement).focus();
  } catch (error) {
    refusal.textContent = messageOf(error).replace(/^these/, "These");
    showBox(true);
    field.select();
  } finally {
    bar.ariaBusy = null;
  }
};

if (!isEmbedded) acceptFiles(box, change);
toggle.addEventListener("click", () => {
  showBox(toggle.ariaExpanded !== "true");
  field.focus({ preventScroll: true });
});
box.addEventListener("keydown", ({ key }) => {
  if (key !== "Escape" || ownFiles()?.isAsking) return;
  showBox(false);
  toggle.focus();
});
bar.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  if (target.name === "show") target.ariaExpanded = String(target.ariaExpanded !== "true");
  else if (["remove", "choose", "clear"].includes(target.name)) change({ [target.name]: target.value });
});
main.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement) || !target.dataset.copy) return;
  copy(target, target.dataset.copy, () => selectText(target.nextElementSibling ?? target.previousElementSibling ?? target));
});
