// Connects a page of What if to its state (crates/features/whatif/src/page_state/). It sends the reader's edits, and copies the result
// to the form, the address and the tab's storage.

import { preload, revealSettings } from "./answer-page.js";
import { isEmbedded } from "./frame.js";
import { create, messageOf, one } from "./dom.js";
import { acceptAnswers, advance, startReader } from "./file-box.js";
import { load, loadOwnCluster, loadTab, store } from "./tab-files.js";

/**
 * @typedef {object} State
 * @property {string} name The question.
 * @property {string} settings A query string, like `cluster`.
 * @property {string} cluster What goes along to the tab's other pages.
 * @property {boolean} [isAside] Whether the page shows an example of its own in place of that.
 * @property {unknown} [ring]
 * @property {{what: string, explanation: string} | null} [finding] The words of a finding that stops Loki.
 * @property {unknown} [outline] What the steps need of the last files, without their secrets.
 * @property {unknown} [files] The same, if this cluster comes from them.
 * @property {string} [carried] Where the settings came from.
 * @property {string | null} [ask] The HTML of an open question, unless the answer brings that.
 * @property {Record<string, string>} [strip] The HTML of the facts, by ID.
 * @property {"files" | "sample" | "example" | "link" | "form" | "simulate"} [whose] Where the cluster is from.
 * @property {string | null} [trial] The changes to that cluster, in words.
 * @property {string} [note] What was read from the files.
 * @property {string} [ignored] What the link has and the question doesn't.
 * @property {string | null} [unreadable] Why the files of the last edit couldn't be read.
 */
/** @typedef {{open: string} | {name: string, value: string} | {answer: string, value: string} | {undo: true} | {own: true} | {change: import("./file-box.js").Change}} Edit */

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const form = one(main, ".settings", HTMLFormElement);

// While `data-awaits` is set, the style sheet hides what belongs to another cluster: the answer, and for "cluster" also the settings.
const root = document.documentElement;
export const hasAnswer = () => !root.dataset.awaits;
/** The answer on the page is that of `state`. */
export const revealAnswer = () => {
  main.classList.remove("old");
  delete root.dataset.awaits;
};

/** Lets Simulate name the trial that a link's run is about, and lead back here to undo it. */
export const markTrialLinks = () => {
  const marks = state.trial ? `&${new URLSearchParams({ trial: state.settings, from: state.name })}` : "";
  for (const anchor of main.querySelectorAll("a[href^='../#/simulate?s=']")) {
    anchor.setAttribute("href", anchor.getAttribute("href")?.split("&trial=")[0] + marks);
  }
};

/** @type {WeakMap<Element, string>} */
const parts = new WeakMap();
/**
 * Gives an element new content. If that takes the focused element away, the focus goes to the answer.
 * @param {string} id
 * @param {string} content
 * @returns {boolean} Whether it has changed.
 */
export const setPart = (id, content) => {
  const part = document.getElementById(id);
  if (!part || (parts.get(part) ?? part.innerHTML) === content) return false;
  // The reader still has to correct a refused answer.
  if (id === "ask" && part.querySelector(".error")) return false;
  const hasFocus = part !== document.activeElement && part.contains(document.activeElement);
  parts.set(part, content);
  part.innerHTML = content;
  if (hasFocus) (document.querySelector("#headline[tabindex]") instanceof HTMLElement ? element("headline") : main).focus({ preventScroll: true });
  return true;
};

const readForm = () => new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]));

/**
 * A field is empty for a moment while the reader replaces its number.
 * @param {unknown} field
 */
const isBeingReplaced = (field) => field instanceof HTMLInputElement && field.required && !field.value;

/**
 * A value that has no button gets one, and the answer says if it isn't allowed.
 * @param {string} name
 * @param {string} value
 */
const fill = (name, value) => {
  const field = form.elements.namedItem(name);
  if (!field || !("value" in field) || field.value === value) return;
  field.value = value;
  if (field.value === value) return;
  if (field instanceof HTMLSelectElement) field.add(new Option(value.length > 40 ? "Your run from Simulate" : value, value, true, true));
  if (!(field instanceof RadioNodeList)) return;
  const buttons = [...field];
  const button = document.createElement("input");
  for (const [key, text] of Object.entries({ type: "radio", name, value, form: form.id })) button.setAttribute(key, text);
  const label = document.createElement("label");
  label.append(button, create("span", { textContent: value }));
  const next = buttons.find((button) => Number(button.value) > Number(value));
  buttons[0].closest(".choices")?.insertBefore(label, next?.closest("label") ?? null);
  field.value = value;
};

const link = new URLSearchParams(location.search);
/** How the page looks in an iframe, which is part of its address but isn't a setting. */
const looks = [...link].filter(([key]) => ["embed", "theme", "only"].includes(key));
looks.forEach(([key]) => link.delete(key));

// Firefox fills in what a form had before the page was loaded again. The address has it all.
form.reset();
/** @type {State} */
export let state = { name: main.dataset.question ?? "compare", settings: main.dataset.settings ?? String(readForm()), cluster: main.dataset.cluster ?? "" };
export const settings = () => Object.fromEntries(new URLSearchParams(state.settings));
link.forEach((value, name) => value && fill(name, value));
let shown = readForm();

/** Whether a question about the tab's files takes the place of the answer. */
let isAsking = false;
/** The tab's files, if the page is about them. */
export const ownFiles = () => (isAsking || state.whose === "files" || state.whose === "sample" ? loadTab() : null);

const showQuestion = () => {
  history.replaceState(null, "", location.pathname);
  main.ariaBusy = null;
  main.dispatchEvent(new Event("state"));
  revealAnswer();
};

/** @param {boolean} isOpening */
const show = (isOpening) => {
  const values = new URLSearchParams(state.settings);
  for (const [name, value] of values) {
    const field = form.elements.namedItem(name);
    const isInUse = isBeingReplaced(field) && (isOpening || field === document.activeElement);
    if (value !== shown.get(name) && !isInUse) fill(name, value);
  }
  shown = readForm();
  revealSettings();
  if (!hasAnswer()) root.dataset.awaits = "answer";
  element("carried").textContent = state.carried ?? "";
  element("refused").textContent = state.ignored ?? "";
  for (const [id, content] of Object.entries({ ...state.strip, ask: state.ask })) if (typeof content === "string") setPart(id, content);
  main.dispatchEvent(new Event("state"));
  // Without this mark, a reload would make the example the tab's cluster.
  if (state.isAside) values.set("example", "");
  try {
    history.replaceState(null, "", `?${new URLSearchParams([...looks, ...values])}${location.hash}`);
  } catch {
    // WebKit allows 100 updates in 10 seconds, which a slider can exceed. The answer mustn't depend on it.
  }
};

/** @type {Edit[]} They stay here until the worker has applied them. */
const pending = [];
let applied = Promise.resolve();
export const whenApplied = () => applied;
let listener = { outdate() {}, update() {} };

const flush = async () => {
  if (!pending.length) return;
  try {
    await startReader();
    const edits = [...pending];
    state = await advance(state, edits);
    pending.splice(0, edits.length);
    const hasNewFiles = edits.some((edit) => "change" in edit) && !state.unreadable;
    if (hasNewFiles) isAsking = Boolean(loadTab()?.isAsking);
    if (pending.length || (hasNewFiles && !loadTab())) return;
    if (isAsking) return showQuestion();
    show(edits.some((edit) => "open" in edit));
    listener.update();
  } catch (error) {
    state.unreadable = element("refused").textContent = messageOf(error);
  } finally {
    if (!pending.length) element("trial").ariaBusy = null;
  }
};

/** @param {Edit[]} edits */
export const apply = (...edits) => {
  pending.push(...edits);
  element("ask").querySelector(".error")?.remove();
  if (edits.some((edit) => "change" in edit)) root.dataset.awaits ??= "answer";
  main.classList.add("old");
  element("trial").ariaBusy = "true";
  listener.outdate();
  return (applied = applied.then(flush));
};

/** Makes the page's example the cluster of a tab that has none, which needs no worker. */
export const keepExample = () => {
  if (!load("cluster")) store("cluster", state.cluster);
};

/** @param {typeof listener} page `outdate` drops the answer that is being computed, and `update` computes that of `state`. */
export const follow = (page) => {
  listener = page;
  revealAnswer();
  if (main.dataset.cluster && link.size === 1 && link.has("example") && !loadOwnCluster() && !load("aside")) {
    store("cluster", state.cluster);
  } else if (!link.size && !load("cluster") && loadTab()?.isAsking && document.querySelector("#files-bar")) {
    isAsking = true;
    state.cluster = "";
    showQuestion();
  } else if (link.size || load("cluster")) {
    root.dataset.awaits = "cluster";
    apply({ open: String(link) });
  }
  preload(startReader);
};

main.addEventListener("input", ({ target }) => {
  if (isBeingReplaced(target)) return;
  const changed = [...readForm()].filter(([name, value]) => value !== shown.get(name));
  shown = readForm();
  if (changed.length) apply(...changed.map(([name, value]) => ({ name, value })));
});
acceptAnswers(element("ask"), (edit) => apply(edit).then(() => state.unreadable));
element("trial").addEventListener("click", ({ target }) => {
  if (target instanceof HTMLButtonElement) apply(target.id === "undo-facts" ? { undo: true } : { own: true });
});
// Back can restore this page from memory, although other pages have changed the tab since.
addEventListener("pageshow", ({ persisted }) => {
  if (!persisted || load("cluster") === state.cluster) return;
  element("trial").ariaBusy = "true";
  location.reload();
});
// The next page has to get the last edit.
document.addEventListener("click", (event) => {
  const anchor = event.target instanceof Element ? event.target.closest("a") : null;
  // A link in an outdated answer has the earlier settings, and would bring them back.
  if ((anchor?.search || anchor?.matches(".plays, .try-row")) && anchor.closest(".old :is(header, #tour, #events, #remedy, #guides, #findings, #trade, #route, #picture, .notes)")) return event.preventDefault();
  const hasEdits = pending.some((edit) => !("open" in edit));
  if (!anchor || !hasEdits || !event.isTrusted || isEmbedded || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  applied.then(() => anchor.click());
});
