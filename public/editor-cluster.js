// "Use my cluster" on the Embed page. What if's worker reads the files, and asks what they leave open.

import { messageOf, one } from "./dom.js";
import { acceptFiles, advance, BLANK_STATE, TABLE } from "./file-box.js";
import { isFromFiles, load, loadTab } from "./tab-files.js";
import { ask, lazyWorker } from "./workers.js";

/** @typedef {import("./page-state.js").Edit} Edit */
/** @typedef {{markdown: string, headline: string, facts: string, rows: string[][]}} Table */

const ROW_COUNT = 9;

const whatIf = lazyWorker();

/**
 * Computes what a cluster survives. Returns nothing once it `isOutdated`.
 * @param {string} settings A query string.
 * @param {() => boolean} isOutdated
 * @param {unknown} [files] With their outline, the question can be about the chart's version.
 * @returns {Promise<{table: Table, question: string} | undefined>} The question is HTML, and may be empty.
 */
export const computeTable = async (settings, isOutdated, files) => {
  const request = { name: "survives", settings: Object.fromEntries(new URLSearchParams(settings)), files };
  /** @type {{html: Record<string, string>, rows?: unknown[], table?: Table}} */
  let step = { html: {} };
  let question = "";
  while (!step.table) {
    step = await ask(await whatIf(), { ...request, rows: step.rows });
    if (isOutdated()) return undefined;
    question = step.html.ask ?? question;
  }
  return { table: step.table, question };
};

/**
 * What each event of the table does to a cluster, with the values that a block assumes. None if it is broken anyway.
 * @param {string} settings A query string.
 * @returns {Promise<unknown[]>}
 */
export const computeOutcomes = async (settings) => {
  const request = { name: "survives", settings: Object.fromEntries(new URLSearchParams(settings)) };
  /** @type {unknown[][] | undefined} */
  let rows = [];
  while (rows && rows.length < ROW_COUNT) {
    /** @type {{rows?: unknown[][]}} */
    const step = await ask(await whatIf(), { ...request, rows });
    rows = step.rows;
  }
  return (rows ?? []).map(([assumed]) => assumed);
};

const podNames = () => (isFromFiles() && loadTab()?.names) || undefined;

/**
 * @param {{clusterLines(settings: string, names?: string): string}} program
 * @param {(lines: string) => Promise<void>} useCluster
 * @returns {string} The lines of the cluster in the tab's files, if it has any.
 */
export const offerOwnCluster = (program, useCluster) => {
  const toggle = one(document, "#use-mine", HTMLButtonElement);
  const form = one(document, "#mine", HTMLElement);
  const values = one(form, "#values", HTMLTextAreaElement);
  const refusal = one(form, ".error", HTMLElement);
  const note = one(document, "#read", HTMLElement);
  const question = one(document, "#ask", HTMLElement);
  let state = BLANK_STATE;

  /** @param {boolean} isOpen */
  const show = (isOpen) => {
    form.hidden = !isOpen;
    toggle.ariaExpanded = String(isOpen);
    (isOpen ? values : toggle).focus();
  };

  /** @param {Edit | Promise<Edit>} pending */
  const apply = async (pending) => {
    refusal.textContent = question.textContent = "";
    note.textContent = "Reading…";
    try {
      const edit = await pending;
      const next = await advance("name" in edit ? state : BLANK_STATE, [edit]);
      if (next.unreadable) throw new Error(next.unreadable);
      // The table's page asks about files. The block is in the address, so Back leads to it.
      if ("change" in edit && loadTab()?.isAsking) return location.assign(TABLE);
      values.value = "";
      if (next.finding) throw new Error(`${next.finding.what} ${next.finding.explanation}`);
      state = next;
      await useCluster(program.clusterLines(state.settings, podNames()));
      show(false);
      note.textContent = next.note ?? "";

      const result = await computeTable(state.settings, () => state !== next, next.files);
      // The worker has escaped all text in it.
      if (result) question.innerHTML = result.question;
    } catch (error) {
      note.textContent = "";
      refusal.textContent = messageOf(error);
      show(true);
    }
  };

  if (new URLSearchParams(load("cluster")).get("from") === "what-if") {
    const lines = program.clusterLines(load("cluster")).split("\n").slice(0, 4);
    one(form, "#carried small", HTMLElement).textContent = lines.join(" · ");
    one(form, "#carried", HTMLElement).hidden = false;
  }
  toggle.disabled = false;
  toggle.addEventListener("click", () => show(toggle.ariaExpanded !== "true"));
  acceptFiles(form, (addition) => apply(Promise.resolve(addition).then((files) => ({ change: { ...files, startsOver: true } }))));
  one(form, "[value=carried]", HTMLElement).addEventListener("click", () => apply({ open: "" }));
  question.addEventListener("click", ({ target }) => {
    if (target instanceof HTMLButtonElement) apply({ name: target.name, value: question.querySelector("input")?.value ?? target.value });
  });
  question.addEventListener("keydown", ({ target, key }) => {
    if (target instanceof HTMLInputElement && key === "Enter") question.querySelector("button")?.click();
  });
  return isFromFiles() && !loadTab()?.finding ? program.clusterLines(load("cluster"), podNames()) : "";
};
