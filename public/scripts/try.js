// "Try a change". The block in the address is the page's whole state. The tab's cluster is only read.

import { copy } from "./clipboard.js";
import { all, messageOf, one } from "./dom.js";
import { askWriter, cancelRuns, preloadWorkers, runExperiment } from "./experiment-runs.js";
import { isEmbedded } from "./frame.js";
import { load } from "./tab-files.js";

/** How long the playhead takes for the whole axis. */
const PLAY_MILLIS = 12000;

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const root = document.documentElement;
const main = element("main");
const menus = element("menus");

/** The number of the latest block. Answers to earlier ones are dropped. */
let turn = 0;
let block = "";
/** The block without the lines that the menus stand for. */
let rest = main.dataset.rest ?? "";
/** What the worker calls the pictures on the page. */
let pictures = "";

/** @param {string} text */
const addressOf = (text) => new URL(`try.html#${new URLSearchParams({ block: text })}`, location.href).href;

/** @type {Map<string, string>} */
const shownParts = new Map();
/** @param {Record<string, string>} html */
const showParts = (html) => {
  const focused = document.activeElement;
  for (const [id, content] of Object.entries(html)) {
    if (shownParts.get(id) !== content || id === "menus") element(id).innerHTML = content;
    shownParts.set(id, content);
  }
  if (focused && !focused.isConnected) (document.getElementById(focused.id) ?? element("headline")).focus({ preventScroll: true });
};

/** @param {boolean} wantsCost */
const compute = async (wantsCost) => {
  const mine = turn;
  await runExperiment(block, {
    wantsCost,
    pictures,
    isWanted: () => mine === turn,
    show: (step) => {
      showParts(step.html);
      pictures = step.pictures;
      element("result").hidden = false;
    },
  });
};

/** @param {() => Promise<void>} task It replaces the page's earlier work. */
const begin = async (task) => {
  const mine = ++turn;
  cancelRuns();
  main.ariaBusy = "true";
  try {
    await task();
  } catch (error) {
    if (mine !== turn) return;
    element("refused").textContent = messageOf(error);
    shownParts.delete("refused");
    delete root.dataset.awaits;
  }
  if (mine === turn) main.ariaBusy = null;
};

const openAddress = () =>
  begin(async () => {
    const mine = turn;
    const address = new URLSearchParams(`${location.hash.slice(1)}&${location.search.slice(1)}`);
    const given = Object.fromEntries(["block", "preset", "settings", "state", "after"].map((name) => [name, address.get(name) ?? ""]));
    const opened = await askWriter({ open: { ...given, cluster: load("cluster") } });
    if (mine !== turn) return;
    ({ block, rest } = opened);
    // A preset depends on the tab's cluster, but the address has to show the same to everyone.
    if (given.preset || given.settings) history.replaceState(null, "", addressOf(block));
    showParts(opened.html);
    element("start").hidden = !opened.html.presets && !opened.recommends;
    element("result").hidden = true;
    element("whole").setAttribute("href", addressOf(block));
    delete root.dataset.awaits;

    if (opened.runs) return compute(!isEmbedded);
    if (!opened.recommends) return;
    const { html } = await askWriter({ recommend: { block } });
    if (mine === turn) showParts(html);
  });

/** @param {EventTarget | null} changed The field that the reader has just changed. */
const writeLines = (changed) => {
  const lines = [];
  for (const group of all(menus, ".event", HTMLElement)) {
    const kind = one(group, "select", HTMLSelectElement);
    const fields = all(group, "input", HTMLInputElement).filter(({ name }) => changed !== kind || name === "after");
    const given = fields.filter(({ value, dataset }) => value.trim() && value.trim() !== dataset.usual);
    if (kind.value) lines.push([`event: ${kind.value}`, ...given.map(({ name, value }) => `${name}=${value.trim()}`)].join(", "));
  }
  // A setting alone would only get an error.
  const needsEvent = !lines.length && menus.querySelector(".event") && changed instanceof Element && changed.closest(".change");
  for (const group of all(menus, ".change", HTMLElement)) {
    const setting = one(group, "select", HTMLSelectElement);
    const field = group.querySelector("[name=value]");
    const value = changed !== setting && field && "value" in field ? field.value : setting.selectedOptions[0].dataset.suggested;
    if (setting.value) lines.push(`compare: ${setting.value}=${String(value ?? "").trim()}`);
  }
  return needsEvent && lines.length ? ["event: crash", ...lines] : lines;
};

/**
 * Gives the block's cluster another value, so that two new ones can be compared.
 * @param {HTMLInputElement} field
 */
const changeToday = (field) => {
  const key = field.closest(".change")?.querySelector("select")?.value;
  const others = rest.trimEnd().split("\n").filter((line) => !line.replaceAll("_", "-").startsWith(`${key}:`));
  rest = `${others.join("\n")}\n${field.value.trim() && `${key}: ${field.value.trim()}\n`}`;
};

menus.addEventListener("submit", (event) => event.preventDefault());
menus.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.name === "today") changeToday(target);
  const lines = writeLines(target);
  location.assign(addressOf(lines.length ? `${rest}\n${lines.join("\n")}\n` : rest));
});

/** @param {number} second */
const showMoment = (second) => {
  const clock = `${Math.floor(second / 60)}:${String(second % 60).padStart(2, "0")}`;
  element("clock").textContent = element("playhead").ariaValueText = clock;
  for (const frame of all(element("pictures"), "[data-from]", HTMLElement)) {
    frame.hidden = second < Number(frame.dataset.from) || second >= Number(frame.dataset.to);
  }
};

/** @param {HTMLElement} button */
const togglePlay = (button) => {
  const playhead = one(document, "#playhead", HTMLInputElement);
  button.ariaLabel = button.ariaLabel === "Play" ? "Pause" : "Play";
  const [startedAt, end] = [performance.now(), Number(playhead.max)];
  const first = "hasMoved" in playhead.dataset && playhead.valueAsNumber < end ? playhead.valueAsNumber : 0;
  playhead.dataset.hasMoved = "";
  button.dataset.startedAt = String(startedAt);
  const advance = () => {
    if (!button.isConnected || button.ariaLabel === "Play" || button.dataset.startedAt !== String(startedAt)) return;
    playhead.valueAsNumber = first + ((performance.now() - startedAt) / PLAY_MILLIS) * end;
    showMoment(playhead.valueAsNumber);
    if (playhead.valueAsNumber < end) requestAnimationFrame(advance);
    else button.ariaLabel = "Play";
  };
  advance();
};

element("pictures").addEventListener("input", ({ target }) => {
  if (!(target instanceof HTMLInputElement)) return;
  element("play").ariaLabel = "Play";
  target.dataset.hasMoved = "";
  showMoment(target.valueAsNumber);
});
main.addEventListener("click", ({ target }) => {
  if (!(target instanceof HTMLElement)) return;
  if (target.id === "more-fields") {
    menus.classList.add("unfolded");
    all(menus, ".usual input", HTMLInputElement)[0]?.focus();
  }
  if (target.id === "play") togglePlay(target);
  if (target.id === "find-cost") begin(() => compute(true));
  if (target.id === "copy-link") copy(target, addressOf(block), () => "Copy it from the address bar");
});

addEventListener("hashchange", openAddress);
if (location.hash.length > 1 || root.dataset.awaits) {
  root.dataset.awaits = "cluster";
  openAddress();
}
addEventListener("load", () => preloadWorkers().catch(() => {}));
