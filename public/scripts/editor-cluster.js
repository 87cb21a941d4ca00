// "Use my cluster" on the Embed page. What if's worker reads the files, and asks what they leave open.

import { messageOf, one } from "./dom.js";
import { acceptAnswers, acceptFiles, advance, BLANK_STATE, TABLE } from "./file-box.js";
import { load, loadOwnCluster, loadTab } from "./tab-files.js";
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

/**
 * The block of a cluster's tour.
 * @param {string} settings A query string.
 * @param {import("./page-state.js").State["whose"]} whose
 * @returns {Promise<string>}
 */
export const computeTour = async (settings, whose) => {
  const request = { name: "survives", settings: Object.fromEntries(new URLSearchParams(settings)), whose };
  /** @type {{tour: string | null}} */
  const { tour } = await ask(await whatIf(), { ...request, tour: true });
  if (!tour) throw new Error((await computeTable(settings, () => false))?.table.headline);
  return tour;
};

/** The comment that names the changes in a block of a trial, with the parameters that undo them. */
export const TRIAL_LINE = /^# (Trial with .*) \((was_\S*)\)\n/m;

/**
 * @param {{clusterLines(settings: string, names?: string): string}} program
 * @param {import("./page-state.js").State} state
 */
const toLines = (program, { settings, trial, whose }) => {
  const marks = new URLSearchParams([...new URLSearchParams(settings)].filter(([name]) => name.startsWith("was_")));
  const names = (whose === "files" && loadTab()?.names) || undefined;
  return (trial ? `# ${trial} (${marks})\n` : "") + program.clusterLines(settings, names);
};

/**
 * The cluster lines for a link of What if. Only its worker can name a trial's changes.
 * @param {Parameters<typeof toLines>[0]} program
 * @param {string} link A query string.
 */
export const readLink = async (program, link) => (link.includes("&was_") ? toLines(program, await advance(BLANK_STATE, [{ open: link }])) : program.clusterLines(link));

/**
 * @param {Parameters<typeof toLines>[0]} program
 * @param {(lines: string) => Promise<void>} useCluster
 * @returns {string} The lines of the cluster in the tab's files, if it has any. They never have a trial.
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

  /**
   * @param {Edit | Promise<Edit>} pending
   * @returns {Promise<string | void>} Why an answer was refused.
   */
  const apply = async (pending) => {
    const earlierNote = note.textContent;
    refusal.textContent = "";
    note.textContent = "Reading…";
    try {
      const edit = await pending;
      const next = await advance("answer" in edit ? state : BLANK_STATE, [edit]);
      if (next.unreadable && "answer" in edit) {
        note.textContent = earlierNote;
        return next.unreadable;
      }
      question.textContent = "";
      if (next.unreadable) throw new Error(next.unreadable);
      // The table's page asks about files. The block is in the address, so Back leads to it.
      if ("change" in edit && loadTab()?.isAsking) return location.assign(TABLE);
      values.value = "";
      if (next.finding) throw new Error(`${next.finding.what} ${next.finding.explanation}`);
      state = next;
      await useCluster(toLines(program, state));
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

  /** The reader's own cluster comes before one that the tab is only visiting. */
  const offerCarried = () => {
    const tab = new URLSearchParams(load("cluster"));
    const settings = loadOwnCluster() || tab.get("visited");
    one(form, "#carried", HTMLElement).hidden = !settings;
    one(form, "#carried strong", HTMLElement).textContent = loadOwnCluster() ? "From your files" : "From What if";
    if (settings) one(form, "#carried small", HTMLElement).textContent = program.clusterLines(loadOwnCluster() || `${settings}&${tab.get("trial")}`).split("\n").slice(0, 4).join(" · ");
  };
  toggle.disabled = false;
  toggle.addEventListener("click", () => {
    offerCarried();
    show(toggle.ariaExpanded !== "true");
  });
  acceptFiles(form, (addition) => apply(Promise.resolve(addition).then((files) => ({ change: { ...files, startsOver: true } }))));
  one(form, "[value=carried]", HTMLElement).addEventListener("click", () => apply(loadOwnCluster() ? { own: true } : { open: "" }));
  acceptAnswers(question, async (edit) => (await apply(edit)) ?? null);
  return loadOwnCluster() && !loadTab()?.finding ? program.clusterLines(loadOwnCluster(), loadTab()?.names ?? undefined) : "";
};
