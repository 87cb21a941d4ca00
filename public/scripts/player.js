// The player: one step of a story in the whole window. The address holds the step and, outside the tour, the block.

import { copy } from "./clipboard.js";
import { all, create, messageOf, one } from "./dom.js";
import { offerHandle } from "./player-stream.js";
import { markFinished } from "./progress.js";
import { load } from "./ringside.js";

/** @typedef {import("./story.js").Span} Span */
/** @typedef {import("./story.js").Verdict} Verdict */
/** @typedef {{headline: Span[], body: Span[], button: string, when: string}} Step */
/** @typedef {{verdicts: Verdict[], outcome: string, description: string, copies: string, notes: string, simulated: string}} Status */
/**
 * @typedef {object} Playback
 * @property {() => string} outline
 * @property {(index: number) => void} play
 * @property {(index: number) => void} jumpTo
 * @property {(milliseconds: number, isMotionReduced: boolean) => string | undefined} advance
 * @property {(canvas: HTMLCanvasElement, width: number, height: number) => void} paint
 * @property {() => number | undefined} progress
 * @property {() => number} fade
 * @property {() => boolean} isSeeking
 * @property {() => string | undefined} simulateQuery
 * @property {() => void} free
 */
/** @typedef {Playback & import("./player-stream.js").MovableStream} Player */

/** A longer headline is set in smaller type. */
const MAX_HEADLINE_CHARS = 80;
const ENDING = "end";
/** @type {Map<string, string>} Links to the tour have these steps too. */
const MOVED_TOUR_STEPS = new Map([["9", "8"], ["10", "5"]]);

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const picture = element("picture");
const go = one(main, "#go", HTMLButtonElement);
const back = one(main, "#back", HTMLButtonElement);
const takeOver = one(main, "#take-over", HTMLAnchorElement);
const about = one(main, "#about", HTMLDetailsElement);
const canvas = create("canvas", { role: "img" });
/** The picture of the step before, which fades out above a new one. */
const previousPicture = create("canvas", {});
const hasEnding = Boolean(main.querySelector("#ending"));
/** The part of Learn that this story is, if any. */
const tour = hasEnding ? "tour" : new URLSearchParams(location.search).get("tour");
/** What marks the story's cluster as a trial on the pages of What if, such as `&was_gateway=1`. */
const trial = [...new URLSearchParams(location.search)].filter(([name]) => name.startsWith("was_")).map((pair) => `&${new URLSearchParams([pair])}`).join("");
const undoTrial = main.querySelector("#undo-trial");
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

/** @type {Player | undefined} */
let player;
/** The text that `player` was made from. */
let block = "";
/** @type {Step[]} */
let steps = [];
/** @type {string | null} The address of the steps, if the story's last run changes a setting. */
let comparison = null;
/** @type {string | null} The address of the table of the story's cluster. */
let table = null;
/** The ending comes after the last step. */
let index = 0;
let frameRequest = 0;
/** @type {number | undefined} */
let lastFrameAt;

const handle = offerHandle(picture, canvas, () => player, () => requestFrame());

const readAddress = () => new URLSearchParams(location.hash.slice(1));

/** @param {number} target */
const addressOf = (target) => {
  const step = target === steps.length ? ENDING : String(target + 1);
  return `#${new URLSearchParams(main.dataset.block ? { step } : { block, step })}`;
};

/** @param {Span[]} spans */
const toText = (spans) => spans.map(({ text }) => text).join("");

/** @param {Span} span */
const toNodes = ({ style, text }) => {
  if (style !== "plain") return [create(style === "bold" ? "strong" : "code", {}, text)];
  // A pod's name stays on one line.
  return text.split(/(\b[\w-]{1,24}-\d+\b[.,;:!?]*)/).map((part, place) => (place % 2 ? create("span", { className: "whole" }, part) : part));
};

/**
 * An unchanged text is left alone, or a screen reader would read it again.
 * @param {HTMLElement} target
 * @param {string} text
 */
const setText = (target, text) => {
  if (target.textContent !== text) target.textContent = text;
};

/** @param {string} message */
const fail = (message) => {
  player = undefined;
  main.dataset.shows = "error";
  element("reason").textContent = message;
  Object.assign(element("edit"), { href: `../embed/index.html${block && `#${new URLSearchParams({ block })}`}` });
  element("restart").hidden = true;
};

const isPlaying = () => player?.progress() !== undefined;

const showButton = () => {
  const last = comparison ? "How to make this change" : undefined;
  const next = steps[index + 1]?.button ?? (hasEnding && index < steps.length ? "Finish" : last);
  setText(go, isPlaying() ? "Skip ahead" : (next ?? "Start again"));
  go.className = isPlaying() ? "playing" : next ? "primary" : "";
  go.style.setProperty("--progress", String(player?.progress() ?? 0));
};

/** Smaller type comes before scrolling. */
const fitWords = () => {
  const words = element("words");
  words.classList.remove("dense");
  words.classList.toggle("dense", words.scrollHeight > words.clientHeight + 1);
  words.scrollTop = 0;
};

const showStep = () => {
  const step = steps[index];
  main.dataset.shows = step ? "step" : "ending";
  if (index === 0 && document.activeElement === back) go.focus();
  back.disabled = index === 0;
  if (tour && index >= steps.length - 1) markFinished(tour);
  element("table").hidden = index > 0 || !table;
  undoTrial?.toggleAttribute("hidden", index > 0 || !table || !trial);
  all(element("steps"), "a", HTMLAnchorElement).forEach((link, place) => {
    link.ariaCurrent = place === index ? "step" : null;
    link.classList.toggle("done", place < index);
  });
  element("count").textContent = step ? `${index + 1} of ${steps.length}` : "";
  element("when").textContent = step?.when ?? "";
  element("outcome").textContent = "";
  showButton();
  if (!step) return setText(element("announcement"), all(element("ending"), "h1, h1 + p", HTMLElement).map((part) => part.textContent).join(" "));

  element("headline").replaceChildren(...step.headline.flatMap(toNodes));
  element("headline").classList.toggle("long", toText(step.headline).length > MAX_HEADLINE_CHARS);
  element("caption").replaceChildren(...step.body.flatMap(toNodes));
  fitWords();
  const place = [`Step ${index + 1} of ${steps.length}`, step.when].filter(Boolean).join(", ");
  setText(element("announcement"), `${place}. ${toText(step.headline)} ${toText(step.body)}`);
};

const linkToSimulate = () => {
  const query = player?.simulateQuery();
  takeOver.hidden = !query;
  const marks = table && trial ? `&${new URLSearchParams({ trial: table.split("?")[1], from: "survives" })}` : "";
  takeOver.href = `../#/simulate?${query}${marks}`;
};

/** @param {Status} status */
const showStatus = ({ verdicts, outcome, description, copies, notes, simulated }) => {
  /** @param {Verdict} verdict */
  const toRow = ({ tone, text, note, recovery }) => {
    const ending = recovery ? [", ", create("b", { className: "good" }, recovery)] : [];
    return create("li", { className: `lab-verdict ${tone}` }, create("span", {}, text, " ", create("small", {}, note, ...ending)));
  };
  element("verdicts").replaceChildren(...verdicts.map(toRow));
  element("verdicts").classList.remove("pending");
  // Beside the picture, the verdicts take their room from the words.
  if (!isPlaying()) fitWords();
  canvas.ariaLabel = description;
  handle.describe(copies);
  setText(one(about, "summary", HTMLElement), simulated);
  setText(one(about, "p", HTMLElement), notes);
  if (isPlaying()) return;
  linkToSimulate();
  if (steps[index]) setText(element("outcome"), outcome);
};

/** What scrolls must be within reach of the keyboard. */
const offerScrolling = () => {
  const words = element("words");
  if (words.scrollHeight <= words.clientHeight + 1) words.removeAttribute("tabindex");
  else if (!words.hasAttribute("tabindex")) words.tabIndex = 0;
};

/** @param {number} opacity */
const paintPreviousPicture = (opacity) => {
  const context = canvas.getContext("2d");
  if (!context || opacity <= 0) return;
  context.save();
  context.resetTransform();
  context.globalAlpha = opacity;
  context.drawImage(previousPicture, (canvas.width - previousPicture.width) / 2, (canvas.height - previousPicture.height) / 2);
  context.restore();
};

/** @param {number} now */
const drawFrame = (now) => {
  frameRequest = 0;
  if (!player) return;
  const status = player.advance(now - (lastFrameAt ?? now), reducedMotion.matches);
  lastFrameAt = now;
  const isSeeking = player.isSeeking();
  if (status) showStatus(JSON.parse(status));
  if (!isSeeking && picture.clientWidth) {
    // The height is rounded, and a fraction too much would be cut off.
    player.paint(canvas, picture.clientWidth, picture.clientHeight - 1);
    paintPreviousPicture(player.fade());
    if (!canvas.isConnected) picture.replaceChildren(canvas);
    handle.place();
  }
  picture.ariaBusy = String(isSeeking);
  showButton();
  offerScrolling();
  if (isSeeking || isPlaying() || (steps[index] && !reducedMotion.matches)) requestFrame();
  else lastFrameAt = undefined;
};

const requestFrame = () => {
  frameRequest ||= requestAnimationFrame((now) => {
    try {
      drawFrame(now);
    } catch (error) {
      fail(messageOf(error));
    }
  });
};

/**
 * @param {number} target
 * @param {"play" | "jumpTo"} way
 */
const goTo = (target, way) => {
  if (!player || target < 0) return;
  // The verdicts of another step would be wrong under this caption.
  element("verdicts").classList.toggle("pending", target !== index);
  Object.assign(previousPicture, { width: canvas.width, height: canvas.height }).getContext("2d")?.drawImage(canvas, 0, 0);
  index = target;
  if (steps[index] && way === "play" && !reducedMotion.matches) player.play(index);
  else player.jumpTo(Math.min(index, steps.length - 1));
  showStep();
  requestFrame();
};

/** @type {typeof goTo} */
const moveTo = (target, way) => {
  goTo(target, way);
  if (player) history.replaceState(null, "", addressOf(index));
};

const pressButton = () => {
  if (isPlaying()) moveTo(index, "jumpTo");
  else if (index + 1 < steps.length + Number(hasEnding)) moveTo(index + 1, "play");
  else if (comparison) location.assign(comparison);
  else moveTo(0, "jumpTo");
};

/**
 * @param {{Player: new (text: string) => Player}} program
 * @param {string} text
 */
const openBlock = (program, text) => {
  player?.free();
  player = undefined;
  block = text;
  element("title").textContent = element("when").textContent = "";
  if (!text.trim()) throw new Error("This link has no story in it. Write one on the Embed page, and press Present.");
  player = new program.Player(text);
  /** @type {{title: string, steps: Step[], table: string | null, comparison: string | null}} */
  const outline = JSON.parse(player.outline());
  steps = outline.steps;
  table = hasEnding ? null : outline.table && `../whatif/survives.html?${outline.table}${trial}`;
  comparison = outline.comparison && `../whatif/compare.html?${outline.comparison}${trial}#change`;
  if (table) element("table").setAttribute("href", table);
  undoTrial?.setAttribute("href", `${table}&undo=`);
  main.querySelector("#embed")?.setAttribute("href", `../embed/index.html#${new URLSearchParams({ block })}`);
  element("title").textContent = outline.title;
  document.title = `${outline.title || "A story"} · Ringside`;
  /** @type {(step: Step, place: number) => HTMLElement} */
  const toLink = ({ headline }, place) =>
    create("li", {}, create("a", { href: addressOf(place), title: toText(headline), ariaLabel: `Step ${place + 1}: ${toText(headline)}` }, String(place + 1)));
  element("steps").replaceChildren(...steps.map(toLink));
};

/** @param {Parameters<typeof openBlock>[0]} program */
const openAddress = (program) => {
  const text = main.dataset.block ?? readAddress().get("block") ?? "";
  try {
    if (!player || text !== block) openBlock(program, text);
  } catch (error) {
    return fail(messageOf(error));
  }
  const asked = readAddress().get("step") ?? "1";
  const step = (main.dataset.block && MOVED_TOUR_STEPS.get(asked)) || asked;
  const target = hasEnding && step === ENDING ? steps.length : steps.findIndex((_, place) => String(place + 1) === step);
  if (target >= 0) return goTo(target, "jumpTo");
  player?.free();
  fail(`This link asks for step “${step.slice(0, 20)}”, but the story’s last step is ${steps.length}.`);
  Object.assign(element("restart"), { hidden: false, href: addressOf(0) });
};

// The tour's page comes with its first step, which mustn't show for another.
if ((readAddress().get("step") ?? "1") !== "1") {
  for (const id of ["caption", "picture", "verdicts"]) element(id).replaceChildren();
  element("headline").textContent = go.textContent = "Loading…";
}

/** A reader on a slow connection may press the button before the module has arrived. */
let wasPressedEarly = false;
go.addEventListener("click", () => {
  if (player) return pressButton();
  wasPressedEarly = true;
  go.textContent = "Loading…";
});
back.addEventListener("click", () => moveTo(index - 1, "jumpTo"));
addEventListener("keydown", (event) => {
  if (event.key === "Escape") about.open = false;
  if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey || event.repeat) return;
  if (event.key !== "ArrowLeft" && event.key !== "ArrowRight") return;
  event.preventDefault();
  // An arrow key only moves between the steps, and never leaves the page.
  if (event.key === "ArrowRight" && comparison && index + 1 === steps.length && !isPlaying()) return;
  (event.key === "ArrowRight" ? go : back).click();
});
addEventListener("click", ({ target }) => target instanceof Node && !about.contains(target) && (about.open = false));
// While a step plays, the link has to catch up with the moment.
for (const name of ["click", "pointerdown"]) takeOver.addEventListener(name, () => player && linkToSimulate());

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

new ResizeObserver(requestFrame).observe(picture);
addEventListener("resize", fitWords);
addEventListener("theme", requestFrame);
reducedMotion.addEventListener("change", requestFrame);

try {
  const program = await load("player");
  addEventListener("hashchange", () => openAddress(program));
  openAddress(program);
  if (wasPressedEarly && player && index === 0) pressButton();
} catch (error) {
  fail(`The player didn’t load: ${messageOf(error)}. Reload the page to try again.`);
}
