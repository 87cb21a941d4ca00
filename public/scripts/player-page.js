// The player in the whole window. The address holds the step and, outside the tour, the block.

import { copy } from "./clipboard.js";
import { all, messageOf, one } from "./dom.js";
import { Player } from "./player.js";
import { markFinished } from "./progress.js";
import { load } from "./ringside.js";
import { loadOwnTour } from "./tab-files.js";

const ENDING = "end";
/** @type {Map<string, string>} Links to the tour have these steps too. */
const MOVED_TOUR_STEPS = new Map([["9", "8"], ["10", "5"]]);

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const go = element("go");
const takeOver = one(main, "#take-over", HTMLAnchorElement);
const hasEnding = Boolean(main.querySelector("#ending"));
/** The part of Learn that this story is, if any. */
const tour = hasEnding ? "tour" : new URLSearchParams(location.search).get("tour");
/** What marks the story's cluster as a trial on the pages of What if, such as `&was_gateway=1`. */
const trial = [...new URLSearchParams(location.search)].filter(([name]) => name.startsWith("was_")).map((pair) => `&${new URLSearchParams([pair])}`).join("");
const undoTrial = main.querySelector("#undo-trial");

/** The text that the player's run was made from. */
let block = "";
/** @type {string | null} The address of the steps, if the story's last run changes a setting. */
let comparison = null;
/** @type {string | null} The address of the table of the story's cluster. */
let table = null;

const readAddress = () => new URLSearchParams(location.hash.slice(1));

/** @param {number} target */
const addressOf = (target) => {
  const step = target === player.steps.length ? ENDING : String(target + 1);
  return `#${new URLSearchParams(main.dataset.block ? { step } : { block, step })}`;
};

/** @param {string} message */
const fail = (message) => {
  main.dataset.shows = "error";
  element("reason").textContent = message;
  Object.assign(element("edit"), { href: `../embed/index.html${block && `#${new URLSearchParams({ block })}`}` });
  element("restart").hidden = true;
};

const linkToSimulate = () => {
  const query = player.run?.simulateQuery();
  takeOver.hidden = !query;
  const marks = table && trial ? `&${new URLSearchParams({ trial: table.split("?")[1], from: "survives" })}` : "";
  takeOver.href = `../#/simulate?${query}${marks}`;
};

const followStep = () => {
  const { index, steps } = player;
  if (tour && index >= steps.length - 1) markFinished(tour);
  element("table").hidden = index > 0 || !table;
  undoTrial?.toggleAttribute("hidden", (index > 0 && !steps[index]?.chapter) || !table || !trial);
  if (!steps[index]) element("announcement").textContent = all(element("ending"), "h1, h1 + p", HTMLElement).map((part) => part.textContent).join(" ");
};

/** @type {Player} */
const player = new Player(main, {
  repeatMillis: Infinity,
  movesUnasked: true,
  hasEnding,
  wayOn: () => (comparison ? { label: "How to make this change", address: comparison } : undefined),
  onChoose() {
    followStep();
    history.replaceState(null, "", addressOf(player.index));
  },
  onSettle: linkToSimulate,
  onFail: fail,
});

const recolour = () => player.recolour((property) => getComputedStyle(main).getPropertyValue(property).trim());

/**
 * @param {{Player: new (text: string) => import("./player.js").Run}} program
 * @param {string} text
 */
const openBlock = (program, text) => {
  player.close();
  block = text;
  element("title").textContent = element("when").textContent = "";
  if (!text.trim()) throw new Error("This link has no story in it. Write one on the Embed page, and press Present.");
  const run = new program.Player(text);
  main.dataset.shows = "step";
  const outline = player.open(run);
  recolour();
  table = hasEnding ? null : outline.table && `../whatif/survives.html?${outline.table}${trial}`;
  comparison = outline.comparison && `../whatif/compare.html?${outline.comparison}${trial}#change`;
  if (table) element("table").setAttribute("href", table);
  undoTrial?.setAttribute("href", `${table}&undo=`);
  main.querySelector("#embed")?.setAttribute("href", `../embed/index.html#${new URLSearchParams({ block })}`);
  document.title = `${outline.title || "A story"} · Ringside`;
};

/**
 * Chats and mail programs shorten long links, and what is left then ends in the middle of a line.
 * @param {string} message
 */
const explainMistake = (message) =>
  message.startsWith(`Line ${block.split("\n").length},`) ? `The link seems to be cut off, so ask for the whole of it. ${message}` : message;

/** @param {Parameters<typeof openBlock>[0]} program */
const openAddress = (program) => {
  const text = main.dataset.block ?? readAddress().get("block") ?? "";
  try {
    if (!player.run || text !== block) openBlock(program, text);
  } catch (error) {
    return fail(explainMistake(messageOf(error)));
  }
  const { steps } = player;
  const asked = readAddress().get("step") ?? "1";
  const step = (main.dataset.block && MOVED_TOUR_STEPS.get(asked)) || asked;
  const target = hasEnding && step === ENDING ? steps.length : steps.findIndex((_, place) => String(place + 1) === step);
  if (target >= 0) {
    player.goTo(target);
    return followStep();
  }
  player.close();
  fail(`This link asks for step “${step.slice(0, 20)}”, but the story’s last step is ${steps.length}.`);
  Object.assign(element("restart"), { hidden: false, href: addressOf(0) });
};

const ownTour = hasEnding && !location.hash && loadOwnTour();
if (ownTour) location.replace(`../present/index.html?tour=tour#${new URLSearchParams({ block: ownTour })}`);
// The tour's page comes with its first step, which mustn't show for another.
if (ownTour || (readAddress().get("step") ?? "1") !== "1") {
  for (const id of ["caption", "picture", "verdicts"]) element(id).replaceChildren();
  element("headline").textContent = go.textContent = "Loading…";
}

/** A reader on a slow connection may press the button before the module has arrived. */
let wasPressedEarly = false;
go.addEventListener("click", () => {
  if (player.run) return;
  wasPressedEarly = true;
  go.textContent = "Loading…";
});
addEventListener("keydown", (event) => player.handleKey(event));
// While a step plays, the link has to catch up with the moment.
for (const name of ["click", "pointerdown"]) takeOver.addEventListener(name, () => player.run && linkToSimulate());

const copyLink = main.querySelector("#copy-link");
if (copyLink instanceof HTMLButtonElement) {
  const showLink = () => {
    prompt("Copy this link:", location.href);
    return "Selected";
  };
  copyLink.addEventListener("click", () => copy(copyLink, new URL(addressOf(0), location.href).href, showLink));
}

const fullScreen = element("full-screen");
fullScreen.hidden = !document.fullscreenEnabled;
fullScreen.addEventListener("click", () => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen()));
addEventListener("fullscreenchange", () => (fullScreen.textContent = document.fullscreenElement ? "Leave full screen" : "Full screen"));

addEventListener("theme", recolour);
matchMedia("(prefers-reduced-motion: reduce)").addEventListener("change", () => player.redraw());

try {
  const program = await load("player");
  addEventListener("hashchange", () => openAddress(program));
  if (!ownTour) openAddress(program);
  if (wasPressedEarly && player.run && player.index === 0) player.press();
} catch (error) {
  fail(messageOf(error));
}
