// "What your cluster survives". A worker computes one row for each request, so the page never waits.

import { offerSnippets, preload } from "./answer-page.js";
import { messageOf, one } from "./dom.js";
import { apply, applyFiles, follow, keepExample, revealAnswer, setPart, settings, state } from "./page-state.js";
import "./playhead.js";
import { ask, lazyWorker } from "./workers.js";

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const simulator = lazyWorker();

/** The number of the latest question. Answers to earlier ones are dropped. */
let turn = 0;

const outdate = () => {
  turn += 1;
  main.ariaBusy = "true";
  element("open-share").toggleAttribute("disabled", true);
};

const update = async () => {
  const mine = turn;
  const request = { name: "survives", settings: settings(), finding: state.finding, files: state.files };
  try {
    const worker = await simulator();
    /** @type {{html: Record<string, string>, rows?: unknown[], share?: Record<string, string>}} */
    let step = { html: {} };
    while (!step.share) {
      step = await ask(worker, { ...request, rows: step.rows });
      if (mine !== turn) return;
      for (const [id, content] of Object.entries(step.html)) setPart(id, content);
      revealAnswer();
    }
    offerSnippets(step.share);
    element("open-share").removeAttribute("disabled");
  } catch (error) {
    if (mine === turn) element("refused").textContent = messageOf(error);
  }
  if (mine === turn) main.ariaBusy = null;
};

const paste = element("paste");
const text = one(paste, "textarea", HTMLTextAreaElement);
const picker = one(paste, "[type=file]", HTMLInputElement);
/** @param {boolean} isOpen */
const showPaste = (isOpen) => {
  paste.hidden = !isOpen;
  (isOpen ? text : element("open-source")).focus();
};

const read = async () => {
  const refusal = await applyFiles(picker, text.value, "now");
  one(paste, ".error", HTMLElement).textContent = refusal;
  picker.value = "";
  if (!refusal) showPaste(false);
};

element("open-source").addEventListener("click", () => {
  showPaste(true);
  text.select();
});
text.addEventListener("input", (event) => event instanceof InputEvent && event.inputType === "insertFromPaste" && read());
picker.addEventListener("change", () => {
  text.value = "";
  read();
});
paste.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  if (target.value === "read") read();
  else if (target.value === "choose") picker.click();
  else showPaste(false);
});

const fold = element("fact-cluster");
fold.addEventListener("click", () => (fold.ariaExpanded = String(fold.ariaExpanded !== "true")));
element("undo-facts").addEventListener("click", () => apply({ undo: true }));
element("remedy").addEventListener("click", ({ target }) => target instanceof HTMLButtonElement && apply({ name: target.name, value: target.value }));
main.addEventListener("click", ({ target }) => target instanceof Element && target.closest("a.further, .further a") && state.isExample && !turn && keepExample());

// The search links to single rows.
const openLinkedRow = () => document.getElementById(location.hash.slice(1))?.querySelector(":scope > [name=event]")?.setAttribute("open", "");
addEventListener("hashchange", openLinkedRow);
openLinkedRow();

follow({ outdate, update });
preload(simulator);
