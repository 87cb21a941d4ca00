// The one way from any box to the tab's cluster. What if's worker reads the files (crates/features/whatif/src/files/).

import { all, create, one } from "./dom.js";
import { readFile, readFolder } from "./read-file.js";
import { isStored, load, loadTab, restoreFiles, setFilesAside, store } from "./tab-files.js";
import { ask, lazyWorker } from "./workers.js";

/** @typedef {{add: {name?: string, text: string}[], startsOver?: boolean, isFolder?: boolean, isExample?: boolean, others?: string[], unopened?: string[]}} Addition */
/** @typedef {Addition | {remove?: string, choose?: string, clear?: string}} Change */
/** @typedef {import("./page-state.js").State} State */

/** It never simulates, so an edit doesn't wait for a run. */
export const startReader = lazyWorker();

/** @type {State} */
export const BLANK_STATE = { name: "survives", settings: "", cluster: "" };

/**
 * Returns the state after the edits, and stores what the tab's other pages need of it.
 * @param {State} state
 * @param {import("./page-state.js").Edit[]} edits
 * @returns {Promise<State>}
 */
export const advance = async (state, edits) => {
  const worker = await startReader();
  if (edits.some((edit) => "own" in edit)) restoreFiles();
  const cluster = load("cluster") || (edits.some((edit) => "open" in edit) ? "" : state.cluster);
  const outline = JSON.parse(load("outline") || "null");
  const { tab, ...next } = await ask(worker, { state: { ...state, cluster, outline, tab: loadTab(), hasFilesAside: Boolean(load("aside")) }, edits });
  if (tab?.isExample) setFilesAside();
  else if (tab) store("aside", "");
  else if (tab === null && load("aside")) {
    // Without the example's files, the tab has the reader's again.
    restoreFiles();
    return advance(state, [{ own: true }]);
  }
  store("outline", JSON.stringify(next.outline));
  store("cluster", next.cluster);
  if (tab !== undefined) store("files", tab ? JSON.stringify(tab) : "");
  return next;
};

/**
 * Listens to the question in `box`. If an answer is refused, the field stays, and gets the reason.
 * @param {HTMLElement} box
 * @param {(edit: {answer: string, value: string}) => Promise<string | null | undefined>} send Returns why it was refused.
 */
export const acceptAnswers = (box, send) => {
  box.addEventListener("click", async ({ target }) => {
    if (!(target instanceof HTMLButtonElement)) return;
    const field = box.querySelector("input");
    const refusal = await send({ answer: target.name, value: field?.value ?? target.value });
    if (!field || !refusal) return box.querySelector("button")?.focus({ preventScroll: true });
    box.querySelector(".error")?.remove();
    box.append(create("p", { className: "error", role: "alert" }, refusal));
    field.ariaInvalid = "true";
    field.select();
  });
  box.addEventListener("keydown", ({ target, key }) => {
    if (target instanceof HTMLInputElement && key === "Enter") box.querySelector("button")?.click();
  });
};

export const TABLE = new URL("whatif/index.html", import.meta.url).href;

/**
 * Changes the tab's files from another page than the table's, and returns the address of that.
 * @param {Change} change
 */
export const handOver = async (change) => {
  const { unreadable, settings, cluster } = await advance(BLANK_STATE, [{ change }]);
  if (unreadable) throw new Error(unreadable);
  if (!cluster && !isStored("files")) throw new Error("This browser can\u2019t keep the files. Open What if, and add them there.");
  return isStored("cluster") ? TABLE : `${TABLE}?${settings}`;
};

/** @param {string[]} candidates */
const select = async (candidates) => ask(await startReader(), { candidates });
/** @param {FileSystemEntry[]} dropped */
export const readDropped = (dropped) => readFolder({ dropped }, select);
/** @param {File[]} files */
const readNamed = async (files) => ({ add: await Promise.all(files.map(readFile)) });

/**
 * Listens to a field with the buttons of crates/tools/site/src/files_bar.rs, and to drops anywhere on the page.
 * @param {HTMLElement} box
 * @param {(addition: Addition | Promise<Addition>) => void} take
 */
export const acceptFiles = (box, take) => {
  const field = one(box, "textarea", HTMLTextAreaElement);
  const [filePicker, folderPicker] = all(box, "[type=file]", HTMLInputElement);
  const takeText = () => (field.value.trim() ? take({ add: [{ text: field.value }] }) : field.focus());

  field.addEventListener("input", (event) => event instanceof InputEvent && event.inputType === "insertFromPaste" && takeText());
  one(box, "[value=read]", HTMLElement).addEventListener("click", takeText);
  one(box, "[value=choose]", HTMLElement).addEventListener("click", () => filePicker.click());
  one(box, "[value=folder]", HTMLElement).addEventListener("click", () => folderPicker.click());
  for (const picker of [filePicker, folderPicker]) {
    picker.addEventListener("change", () => {
      const chosen = [...(picker.files ?? [])];
      picker.value = "";
      if (chosen.length) take(picker === folderPicker ? readFolder({ chosen }, select) : readNamed(chosen));
    });
  }

  const root = document.documentElement;
  addEventListener("dragover", (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    root.dataset.dragging = "";
  });
  addEventListener("dragleave", ({ relatedTarget }) => relatedTarget ?? delete root.dataset.dragging);
  addEventListener("drop", (event) => {
    delete root.dataset.dragging;
    if (!event.dataTransfer?.files.length) return;
    event.preventDefault();
    const entries = [...event.dataTransfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
    take(entries.some((entry) => entry.isDirectory) ? readDropped(entries) : readNamed([...event.dataTransfer.files]));
  });
};
