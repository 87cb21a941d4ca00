// Change it's list of named changes (crates/features/whatif/src/survives/change_list.rs). A row is a link before its quote arrives.

import { all, one } from "./dom.js";
import { revealAnswer, setPart } from "./page-state.js";

/** @typedef {{html: Record<string, string>, changes: Record<string, string>, rows?: string[]}} Step */
/** @typedef {(job: "counting" | "simulating", request: object) => Promise<Step>} Ask Rejects once the cluster has changed. */

const SIZE_ROW = "option-size";
const options = one(document, "#options", HTMLElement);

/** @type {Record<string, string>} The change that each row names. */
let named = {};
let isResized = false;
/** @type {Promise<unknown>} */
let quoting = Promise.resolve();

/** @param {Step} step */
const show = ({ html, changes }) => {
  const focused = options.querySelector("button:focus")?.id;
  for (const [id, content] of Object.entries(html)) setPart(id, content);
  Object.assign(named, changes);
  if (focused) document.getElementById(focused)?.focus();
};

/**
 * Quotes one row at a time, so that the sizes which the stepper has passed are skipped.
 * @param {Ask} ask
 * @param {string} row
 */
const quote = (ask, row) => {
  const change = named[row];
  const quoted = quoting.then(async () => {
    if (!change || named[row] !== change) return;
    const step = await ask("simulating", { settings: Object.fromEntries(new URLSearchParams(change)), list: { quote: row } });
    if (named[row] === change) show(step);
  });
  quoting = quoted.catch(() => {});
  return quoted;
};

/** @param {Ask} ask */
export const fillList = async (ask) => {
  const layout = await ask("counting", { list: {} });
  named = {};
  isResized = false;
  quoting = Promise.resolve();
  for (const row of all(options, ".option", HTMLElement)) row.hidden = !layout.rows?.includes(row.id);
  show(layout);
  revealAnswer();

  const ranking = await ask("simulating", { list: { rank: true } });
  // The reader's own size stays, even if another is recommended.
  for (const parts of isResized ? [ranking.html, ranking.changes] : []) {
    for (const id of Object.keys(parts)) if (id.startsWith(SIZE_ROW)) delete parts[id];
  }
  show(ranking);
  for (const row of layout.rows ?? []) if (row !== SIZE_ROW || !isResized) await quote(ask, row);
};

/** @type {Promise<unknown>} */
let turning = Promise.resolve();

/**
 * Each click waits for the one before, which gives the button its next size.
 * @param {Ask} ask
 * @param {string} buttonId
 */
export const turnStepper = async (ask, buttonId) => {
  const turned = turning.then(async () => {
    const size = Number(one(options, `#${buttonId}`, HTMLButtonElement).value);
    if (!size) return false;
    isResized = true;
    show(await ask("counting", { list: { size } }));
    return true;
  });
  turning = turned.catch(() => {});
  if (await turned) await quote(ask, SIZE_ROW);
};
