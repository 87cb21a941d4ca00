// Computes a new answer when a setting changes, with the application's program in one worker per free processor. The
// first answer is part of the page.

import { FURTHER_SETTINGS, given, givesOwnCluster, offerSnippets, preload, revealSettings, storeCluster, storedCluster, updateAddress } from "./answer-page.js";
import { ask, open } from "./workers.js";

const element = (id) => document.getElementById(id);
const main = element("main");
const form = element("knobs");
const name = main.dataset.question;

/** Runs that a worker takes at a time. */
const BATCH = 4;
const COUNT = Math.max(1, Math.min(8, (navigator.hardwareConcurrency ?? 2) - 1));

let workers;
const start = () =>
  (workers ??= Promise.all(Array.from({ length: COUNT }, open)).catch((error) => {
    workers = undefined; // The next question tries again.
    throw error;
  }));

/** Values of the link that their fields can't hold. Until such a field changes, its value stays in the question, which says why it is refused. */
const unfit = new Map();
const settings = () => ({ ...Object.fromEntries(new FormData(form)), ...Object.fromEntries(unfit) });
/** The latest question. Answers to earlier ones are dropped. */
let turn = 0;
let answer;
// Firefox fills in what a form had before the page was loaded again. The address has it all.
form.reset();
/** The settings of the answer that came with the page. */
const usual = JSON.stringify(settings());
/** The old answer stays until the new one is ready, but is marked as old. */
const dim = (isOld) => main.classList.toggle("old", isOld);
/** What the page says once it is stopped. */
let whenStopped;
/** What the link has and the question doesn't. */
let ignored = "";

const compute = async () => {
  const mine = ++turn;
  const is = () => mine === turn;
  const question = { name, settings: settings() };
  const width = element("chart").clientWidth;
  dim(true);
  element("progress").textContent = workers ? "" : "Loading the simulator\u2026";
  element("stop").hidden = true;
  const all = await start();
  if (!is()) return;
  let now = await ask(all[0], { ...question, width });
  if (!is()) return;
  if (now.jobs) {
    whenStopped = "Stopped. The answer is still the one from before your last change.";
    question.samples = await run(all, question, now, is, async (worker, samples) => {
      const estimate = await ask(worker, { ...question, width, runs: 1, samples });
      if (!is()) return;
      show(estimate);
      whenStopped = "Stopped. This is a first estimate from one run of each point.";
    });
    if (!is()) return;
    now = await ask(all[0], { ...question, width });
    if (!is()) return;
  }
  element("stop").hidden = true;
  show(now);
};

/** Everything that has to be run for a question, a piece at a time on each worker. `estimate` gets the first run of each point. */
const run = async (all, question, plan, is, estimate) => {
  // One run of each first, so that there is something to see; then the rest.
  const samples = Array.from({ length: plan.jobs }, () => Array(plan.runs));
  const pieces = [];
  for (let from = 0; from < plan.runs; from += from ? BATCH : 1) {
    for (let job = 0; job < plan.jobs; job += 1) pieces.push({ job, from, to: Math.min(plan.runs, from ? from + BATCH : 1) });
  }
  let done = 0;
  let first = plan.jobs;
  const began = performance.now();
  element("stop").hidden = false;
  await Promise.all(
    all.map(async (worker) => {
      for (let piece = pieces.shift(); piece && is(); piece = pieces.shift()) {
        const { samples: part } = await ask(worker, { ...question, ...piece });
        part.forEach((sample, place) => (samples[piece.job][piece.from + place] = sample));
        done += part.length;
        if (piece.from === 0) first -= 1;
        if (!is()) return;
        const total = plan.jobs * plan.runs;
        const left = ((performance.now() - began) / 1000 / done) * (total - done);
        element("progress").textContent = `${done} of ${total} runs${first <= 0 && left > 20 ? `, about ${time(left)} left` : ""}`;
        if (first === 0) {
          first = -1;
          await estimate(worker, samples.map((runs) => runs.slice(0, 1)));
        }
      }
    }),
  );
  return samples;
};
const time = (seconds) => (seconds < 90 ? `${Math.ceil(seconds / 10) * 10} seconds` : `${Math.round(seconds / 60)} minutes`);

element("stop").addEventListener("click", () => {
  turn += 1;
  // The old workers would finish their runs first. New ones start quickly.
  workers.then((all) => all.forEach((worker) => worker.terminate()));
  workers = undefined;
  element("stop").hidden = true;
  element("progress").textContent = whenStopped;
  element("chart").focus();
});

const drawn = (svg) => document.importNode(new DOMParser().parseFromString(svg, "image/svg+xml").documentElement, true);

const show = (now) => {
  answer = now;
  dim(false);
  element("headline").textContent = now.headline;
  element("detail").textContent = now.detail;
  element("method").textContent = now.method;
  element("progress").textContent = "";
  element("refused").textContent = ignored;
  element("chart").replaceChildren(drawn(now.svg));
  element("watch").hidden = !now.link;
  element("watch").href = `../#/simulate?${now.link}`;
  offerSnippets(now.share);
  for (const [id, content] of Object.entries(now.html)) element(id).innerHTML = content;
  look(-1);
};

/** The visible chart: the page has a wide and a narrow one. */
const chart = () => [...element("chart").children].find((one) => one.getClientRects().length > 0);

// An invisible shape covers each group. The text below the chart shows the numbers of the group under the pointer or
// chosen with the arrow keys, or else of the group in the headline.
const groups = () => [...chart().querySelectorAll("[opacity='0']")];
const look = (at) => {
  groups().forEach((group, place) => group.classList.toggle("looked-at", place === at));
  const rows = main.querySelector("tbody");
  element("group").textContent = (rows.rows[at] ?? rows.querySelector("[aria-current]"))?.dataset.says ?? "";
};
element("chart").addEventListener("pointermove", ({ target }) => look(groups().indexOf(target)));
element("chart").addEventListener("pointerdown", ({ target }) => look(groups().indexOf(target)));
element("chart").addEventListener("pointerleave", ({ pointerType }) => pointerType === "mouse" && look(-1));
element("chart").addEventListener("keydown", (event) => {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  const all = groups();
  if (!step || !all.length) return;
  event.preventDefault();
  const at = all.findIndex((group) => group.classList.contains("looked-at"));
  look(at < 0 && step < 0 ? all.length - 1 : Math.max(0, Math.min(all.length - 1, at + step)));
});

const CLUSTER_SETTINGS = ["ingesters", "zones", "replication_factor", "zone_awareness", ...FURTHER_SETTINGS];
const keepCluster = () => !unfit.size && form.checkValidity() && storeCluster(settings());
/**
 * Sets a field if it allows the value.
 * @param {string} key
 * @param {string} value
 * @returns {boolean} Whether the question has the value.
 */
const take = (key, value) => {
  const field = form.elements[key];
  if (!field) return false;
  const buttons = field instanceof RadioNodeList ? [...field] : [];
  const { min, max } = buttons[0]?.closest(".choices").dataset ?? field;
  if (field.type === "text" || buttons.some((one) => one.value === value)) field.value = value;
  else if (!(Number(value) >= min && Number(value) <= max)) return false;
  else if (buttons.length) offer(field, value);
  else field.value = value;
  return true;
};
/** Fills in the tab's cluster, and says which of its numbers this question can't take. */
const carryCluster = () => {
  const cluster = storedCluster();
  const [ingesters, zones = "1", factor = "3"] = ["ingesters", "zones", "replication_factor"].map((key) => cluster.get(key)?.match(/^\d{1,6}$/)?.[0]);
  for (const [key, value] of cluster) if (FURTHER_SETTINGS.includes(key)) take(key, value);
  if (!ingesters || !form.elements.ingesters) return;
  const isAware = Number(zones) > 1 && cluster.get("zone_awareness") === "on";
  const zoneWords = Number(zones) > 1 ? `${zones} zones with${isAware ? "" : "out"} zone awareness` : "no zones";
  const taken = [];
  const refused = [];
  const report = (isTaken, text, instead) => (isTaken ? taken.push(text) : refused.push(`${text} (${instead})`));
  const instead = (key, otherwise) => (form.elements[key] ? `it uses ${form.elements[key].value.replace(/^0$/, "none")}` : otherwise);
  report(take("ingesters", ingesters), `${ingesters} ingester${ingesters === "1" ? "" : "s"}`, instead("ingesters"));
  if (form.elements.zone_awareness) {
    const fits = take("zones", zones) && take("zone_awareness", isAware ? "on" : "off");
    report(fits, Number(zones) > 1 ? zoneWords : "a cluster without zones", `it uses ${form.elements.zones.value} zones`);
  } else if (form.elements.zones || Number(zones) > 1) {
    report(take("zones", isAware ? zones : "0"), zoneWords, instead("zones", "it has no setting for zones"));
  }
  report(take("replication_factor", factor) || factor === "3", `replication factor ${factor}`, instead("replication_factor", "it uses 3"));
  const streams = cluster.get("streams");
  if (streams && form.elements.streams && !take("streams", streams)) report(false, `${streams} streams`, instead("streams"));
  const source = cluster.get("from") === "what-if" ? "your last question" : "Simulate";
  const sentences = [taken.length ? `Your cluster from ${source}: ${taken.join(", ")}.` : "", refused.length ? `This question can\u2019t take ${refused.join(" or ")}.` : ""];
  Object.assign(element("carried"), { textContent: sentences.join(" ").trim(), hidden: false });
};
/**
 * Keeps the number of ingesters and the zones' sizes in agreement.
 * @param {string} edited The name of the setting that the reader changed.
 */
const matchZoneSizes = (edited) => {
  const { ingesters, zones, zone_sizes: sizes } = form.elements;
  if (!sizes?.value) return;
  if (edited === "ingesters" || edited === "zones") sizes.value = "";
  if (edited !== "zone_sizes" || !/^\s*\d+\s*(,\s*\d+\s*)*$/.test(sizes.value) || Number(zones.value) < 2) return;
  const counts = sizes.value.split(",").map(Number);
  if (counts.length === 1) ingesters.value = counts[0] * zones.value;
  else if (counts.length === Number(zones.value)) ingesters.value = counts.reduce((sum, count) => sum + count);
};
/** @param {string} [key] The name of the setting that the reader changed. */
const edit = (key) => {
  unfit.delete(key);
  ignored = "";
  matchZoneSizes(key);
  if ([...CLUSTER_SETTINGS, "zone_sizes"].includes(key)) {
    element("carried").hidden = true;
    keepCluster();
  }
  change();
};

/** Compare starts from this question's cluster. */
const linkComparison = () => {
  const all = { ...Object.fromEntries(storedCluster()), ...(form.elements.zones && { zone_awareness: "on" }), ...settings() };
  if (all.zone_awareness === "off") all.zones = "0";
  if (all.added) all.after_ingesters = Number(all.ingesters) + Number(all.added);
  const keys = ["ingesters", "after_ingesters", "zones", "replication_factor", "streams_per_push", "down_minutes", ...FURTHER_SETTINGS];
  element("compare")?.setAttribute("href", `compare.html?${new URLSearchParams(Object.entries(all).filter(([key]) => keys.includes(key)))}`);
};

const change = () => {
  revealSettings();
  updateAddress(settings());
  linkComparison();
  const computing = compute();
  const mine = turn;
  computing.catch((error) => {
    // What was wrong with an earlier question says nothing about this one.
    if (mine !== turn) return;
    element("progress").textContent = "";
    element("stop").hidden = true;
    element("refused").textContent = error.message;
  });
};
form.addEventListener("input", ({ target }) => {
  // Another setting varies, so the old values make no sense.
  if (target.name?.startsWith("vary")) form.elements[target.name.replace("vary", "values")].value = target.selectedOptions[0].dataset.values ?? "";
  edit(target.name);
});

/** The chart with the colours that it has on this page. */
const picture = () => {
  const colours = getComputedStyle(document.documentElement);
  const copy = chart().cloneNode(true);
  copy.style.background = colours.getPropertyValue("--ground");
  return new XMLSerializer().serializeToString(copy).replace(/var\((--[\w-]+)\)/g, (_, role) => colours.getPropertyValue(role).trim());
};
const files = {
  csv: () => new Blob([answer.csv], { type: "text/csv" }),
  json: () => new Blob([JSON.stringify(answer.json, null, 1)], { type: "application/json" }),
  svg: () => new Blob([picture()], { type: "image/svg+xml" }),
};
const save = async (kind) => {
  if (!answer && kind !== "svg") await compute();
  const href = URL.createObjectURL(files[kind]());
  Object.assign(document.createElement("a"), { href, download: `${name}.${kind}` }).click();
  URL.revokeObjectURL(href);
};
element("files").addEventListener("click", ({ target: { value: kind } }) => kind && save(kind));
element("share").querySelector("[value=svg]").addEventListener("click", () => save("svg"));

/** Adds a value to a row of buttons, in the order of their numbers. */
const offer = (buttons, value) => {
  const label = buttons[0].closest("label").cloneNode(true);
  const after = [...buttons].find((button) => Number(button.value) > Number(value));
  label.querySelector("span").textContent = value;
  buttons[0].closest("label").parentElement.insertBefore(label, after?.closest("label") ?? null);
  Object.assign(label.querySelector("input"), { value, checked: true });
};
// A link has its own settings. Each of them is taken or refused, so that the question is never another one than in the link.
for (const [key, value] of given) {
  const field = form.elements.namedItem(key);
  if (!field) {
    const names = new Set([...form.elements].map((one) => one.name).filter(Boolean));
    ignored = `The link has a setting \u201c${key}\u201d that this question doesn\u2019t have. It has ${[...names].join(", ")}.`;
    continue;
  }
  field.value = value;
  if (field.value === value) continue;
  if (field.options) field.add(new Option(value.length > 40 ? "Your run from Simulate" : value, value, true, true));
  else if (field instanceof RadioNodeList) offer(field, value);
  else unfit.set(key, value);
}
// What a link leaves out has its default, so only an address without settings takes the tab's cluster.
if ([...given].length === 0) carryCluster();
else if (givesOwnCluster) keepCluster();
// The page opens with the answer to the usual settings.
if (ignored || unfit.size || JSON.stringify(settings()) !== usual) change();
else preload(start);
linkComparison();
