// The Embed page: a block beside its figure. The block is in the address, and the figure is the real element.

import { all, create, messageOf, one } from "./dom.js";
import { computeOutcomes, computeTour, offerOwnCluster, readLink, TRIAL_LINE } from "./editor-cluster.js";
import { linkTo, offerExports } from "./editor-export.js";
import { load } from "./ringside.js";

/** @typedef {{isTable: boolean, isExperiment: boolean, stepLines: number[], title: string | null, id: string | null, fenced: string}} Block */
/** @typedef {{text: string, line: number | null}} Remark */
/** @typedef {{errors: Remark[], warnings: Remark[]}} Review */

const REDRAW_MILLIS = 300;
/** It stays in the block, so the warning outlasts a reload and reaches those who get the link. */
const STALE_CAPTIONS = "# The captions were written for another cluster. Check them, and delete this line.\n";
/** Starting a larger cluster blocks the page for a moment, which must not happen between two keys. */
const MAX_INGESTERS_WHILE_TYPING = 100;

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const source = one(document, "#block", HTMLTextAreaElement);
const templates = all(element("templates"), "a", HTMLAnchorElement);
const figure = Object.assign(document.createElement("ringside-figure"), { className: "pasted" });
// A block's line `site` is for the author's docs. A link to this page must not make it frame another site.
figure.setAttribute("site", new URL(".", import.meta.url).href);

const program = await load("player").catch((/** @type {unknown} */ error) => {
  element("loading").textContent = messageOf(error);
  throw error;
});
const exports = offerExports(program);

/** The lines of the author's own cluster, which templates then use. */
let cluster = "";
/** @type {import("./page-state.js").State["whose"]} Whose those lines are. */
let whose = "files";
/** @type {Map<string, string>} The outcomes of a table as JSON, by its cluster lines. */
const outcomes = new Map();
/** @type {Map<string, string>} The block of a tour, by its cluster lines. */
const tours = new Map();
/** @type {number[]} */
let stepLines = [];
/** @type {Review} */
let review = { errors: [], warnings: [] };
let timer = 0;

/** @param {string | undefined} name */
const template = (name) => (name === "tour" ? tours.get(cluster) : program.template(name, cluster, outcomes.get(cluster) ?? "[]"));

/** The name of the template that the block still is. */
const currentTemplate = () => templates.find(({ dataset }) => template(dataset.name) === source.value)?.dataset.name;

/** Draws the lines behind the text area: their numbers, the current step, the mistakes and the warnings. */
const mirror = () => {
  const step = Number(figure.getAttribute("step") ?? 1);
  const [from, to = Infinity] = review.errors.length ? [] : stepLines.slice(step - 1);
  const marks = new Map(review.warnings.map(({ line }) => [line, "doubtful"]));
  for (const { line } of review.errors) marks.set(line, "wrong");
  const toRow = (/** @type {string} */ text, /** @type {number} */ index) => {
    const isInStep = text.trim() && from <= index + 1 && index + 1 < to;
    return create("div", { className: marks.get(index + 1) ?? (isInStep ? "current" : "") }, text || " ");
  };
  element("mirror").replaceChildren(...source.value.split("\n").map(toRow));
};

const followCursor = () => {
  if (document.activeElement !== source) return;
  const line = lineAt(source.selectionStart);
  const step = String(stepLines.findLastIndex((first) => first <= line) + 1);
  if (step === "0" || step === figure.getAttribute("step")) return;
  figure.setAttribute("step", step);
  mirror();
};

/** @param {string} pane */
const showPane = (pane) => {
  main.dataset.shown = pane;
  for (const button of all(element("panes"), "button", HTMLButtonElement)) button.ariaPressed = String(button.value === pane);
};

/** @param {number} line */
const selectLine = (line) => {
  const lines = source.value.split("\n");
  const end = lines.slice(0, line).join("\n").length;
  source.focus();
  source.setSelectionRange(end - lines[line - 1].length, end);
};

/** @param {Remark} remark */
const toParagraph = ({ line, text }) => {
  const link = line ? create("button", { type: "button", className: "line", onclick: () => selectLine(line) }, `Line ${line}`) : "";
  return create("p", {}, link, ` ${text}`);
};

/** @param {number} index The position of a character in the block. */
const lineAt = (index) => source.value.slice(0, index).split("\n").length;

/** @returns {Remark[]} */
const findStaleCaptions = () => {
  const index = source.value.indexOf(STALE_CAPTIONS);
  const text = "The captions were written for another cluster, so they may contradict the figure. Rewrite them, or choose a template.";
  return index < 0 ? [] : [{ text, line: lineAt(index) }];
};

/** @returns {HTMLElement[]} */
const describeTrial = () => {
  const [, trial, marks] = TRIAL_LINE.exec(source.value) ?? [];
  const undo = async () => useCluster(await readLink(program, `${program.tableSettings(source.value)}&${marks}&undo=`));
  const button = create("button", { type: "button", id: "undo-trial", className: "line", disabled: review.errors.length > 0, onclick: undo }, "Undo the trial");
  return trial ? [create("p", {}, button, ` ${trial}.`)] : [];
};

/** @param {Review} next After an error, the last good figure stays. */
const showReview = (next) => {
  review = next;
  const [mistake] = review.errors;
  element("mistake").replaceChildren(...review.errors.map(toParagraph));
  element("warnings").replaceChildren(...describeTrial(), ...review.warnings.map(toParagraph));
  Object.assign(element("outdated"), { hidden: !mistake, textContent: mistake?.line ? `Not updated: see line ${mistake.line}` : "Not updated" });
  main.classList.toggle("has-mistake", Boolean(mistake));
  main.classList.toggle("has-warning", element("warnings").hasChildNodes());
  source.ariaInvalid = String(Boolean(mistake));
};

const redraw = () => {
  clearTimeout(timer);
  /** @type {Block & Review} */
  const block = JSON.parse(program.checkBlock(source.value));
  showReview({ errors: block.errors, warnings: [...findStaleCaptions(), ...block.warnings] });
  if (block.errors.length) {
    exports.withdraw();
  } else {
    stepLines = block.stepLines;
    figure.setAttribute("block", source.value);
    if (!figure.isConnected) element("preview").append(figure);
    exports.update(source.value, block);
    followCursor();
  }
  const href = `../present/index.html#${new URLSearchParams({ block: source.value })}`;
  Object.assign(element("present"), { href, hidden: block.errors.length > 0 || !stepLines.length });
  element("loading").textContent = "";
  const name = currentTemplate();
  for (const link of templates) link.ariaCurrent = link.dataset.name === name ? "true" : null;
  mirror();
};

/**
 * @param {string} text
 * @param {"pushState" | "replaceState"} method With the first, the browser's Back undoes it.
 */
const setBlock = (text, method) => {
  source.value = program.stripFences(text) ?? text;
  if (element("read").querySelector("button")) element("read").textContent = "";
  history[method](null, "", linkTo(source.value));
  figure.removeAttribute("step");
  redraw();
};

/**
 * A story of the author's own cluster has to wait for its table.
 * @param {string | undefined} name
 * @param {"pushState" | "replaceState"} method
 */
const useTemplate = async (name, method) => {
  const lines = cluster;
  const text = source.value;
  const isMissing = name === "tour" ? !tours.has(lines) : lines && (name === "incident" || name === "zone") && !outcomes.has(lines);
  if (isMissing) {
    element("loading").textContent = name === "tour" ? "Preparing the tour…" : "Finding the worst event for your cluster…";
    try {
      const settings = program.tableSettings(lines || template("pods"));
      if (name !== "tour") outcomes.set(lines, JSON.stringify(await computeOutcomes(settings)));
      else tours.set(lines, await computeTour(settings, lines ? whose : "example"));
    } catch (error) {
      return showReview({ errors: [{ text: `Your cluster couldn’t be simulated: ${messageOf(error)}`, line: null }], warnings: [] });
    } finally {
      element("loading").textContent = "";
    }
  }
  if (lines === cluster && text === source.value) setBlock(template(name), method);
};

/** @param {string} lines */
const isOtherCluster = (lines) => {
  try {
    return program.tableSettings(source.value) !== program.tableSettings(lines);
  } catch {
    return true; // The block has a mistake, or no cluster lines.
  }
};

/** @param {string} lines */
const useCluster = async (lines) => {
  const name = currentTemplate();
  [cluster, whose] = [lines, "files"];
  if (name) return useTemplate(name, "pushState");
  const isStale = /^(step|caption):/m.test(source.value) && !source.value.includes(STALE_CAPTIONS) && isOtherCluster(lines);
  setBlock(program.replaceCluster(source.value.replace(TRIAL_LINE, ""), isStale ? lines + STALE_CAPTIONS : lines), "pushState");
};

/** Other pages link here with a run or a cluster, which becomes a block. */
const openAddress = async () => {
  const address = new URLSearchParams(location.hash.slice(1));
  const [block, state, settings] = ["block", "state", "cluster"].map((name) => address.get(name));
  // The skip link leads to an element, and must leave the block alone.
  if (location.hash === "#main" && source.value) return history.replaceState(null, "", linkTo(source.value));
  try {
    if (state) return setBlock(program.blockOfRun(state, settings ?? ""), "replaceState");
    // Not every question of What if has a cluster.
    if (settings && new URLSearchParams(settings).has("ingesters")) [cluster, whose] = [await readLink(program, settings), "link"];
    if (block === null) return await useTemplate(address.get("template") ?? "incident", "replaceState");
    setBlock(block, "replaceState");
    // Templates go on with the cluster of a colleague's figure, unless the tab has one of its own.
    if (!cluster && !currentTemplate() && !review.errors.length && /^mode:/m.test(block)) [cluster, whose] = [program.clusterLines(program.tableSettings(block)), "link"];
  } catch (error) {
    showReview({ errors: [{ text: `This link can’t be read: ${messageOf(error)}`, line: null }], warnings: [] });
    element("loading").textContent = "";
  }
};

const isLarge = () => {
  const sizes = [...source.value.matchAll(/(?:ingesters:|scale .*?to) *([\d,]+)/g)];
  return sizes.some(([, size]) => Number(size.replaceAll(",", "")) > MAX_INGESTERS_WHILE_TYPING);
};

const applyEdit = () => {
  redraw();
  history.replaceState(null, "", linkTo(source.value));
};

source.addEventListener("input", () => {
  // “Copy the block” gives it with its fences.
  const unfenced = program.stripFences(source.value);
  if (unfenced !== undefined) source.value = unfenced;
  mirror();
  exports.withdraw();
  clearTimeout(timer);
  if (isLarge()) Object.assign(element("outdated"), { hidden: false, textContent: "A large cluster: click here to draw it" });
  else timer = setTimeout(applyEdit, REDRAW_MILLIS);
});
source.addEventListener("change", () => isLarge() && applyEdit());
for (const name of ["keyup", "pointerup"]) source.addEventListener(name, followCursor);
figure.addEventListener("step", mirror);
for (const link of templates) {
  link.addEventListener("click", async (event) => {
    event.preventDefault();
    const wasEdited = !currentTemplate();
    await useTemplate(link.dataset.name, "pushState");
    const undo = create("button", { type: "button", className: "line", onclick: () => history.back() }, "Undo");
    if (wasEdited) element("read").replaceChildren("The template has replaced your block.", undo);
  });
}
element("panes").addEventListener("click", ({ target }) => target instanceof HTMLButtonElement && showPane(target.value));
addEventListener("hashchange", openAddress);
cluster = offerOwnCluster(program, useCluster);
openAddress();
