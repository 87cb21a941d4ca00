// Computes a new answer when a setting changes, with the application's program in one worker per free processor. The
// first answer is part of the page.

import { offerSnippets, preload } from "./answer-page.js";
import { follow, hasAnswer, markTrialLinks, revealAnswer, settings, state } from "./page-state.js";
import "./playhead.js";
import { load } from "./tab-files.js";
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

/** The latest question. Answers to earlier ones are dropped. */
let turn = 0;
let answer;
/** What the page says once it is stopped. */
let whenStopped;

/** The ring that My cluster has left in the tab, as long as the question is about a cluster of its shape. */
const handedRing = () => {
  const ring = location.hash === "#ring" && name === "lose-ingesters" && JSON.parse(load("ring") || "null");
  if (!ring) return undefined;
  const { ingesters, zones, zone_sizes } = settings();
  const zoneCount = new Set(ring.shards.map(({ zone }) => zone).filter(Boolean)).size;
  return Number(ingesters) === ring.shards.length && [0, zoneCount].includes(Number(zones)) && !zone_sizes ? ring : undefined;
};

const compute = async () => {
  const mine = ++turn;
  const is = () => mine === turn;
  const question = { name, settings: settings(), ring: handedRing() };
  const width = form.clientWidth;
  main.classList.add("old");
  element("progress").textContent = workers ? "" : "Loading the simulator\u2026";
  element("stop").hidden = true;
  const all = await start();
  if (!is()) return;
  let now = await ask(all[0], { ...question, width });
  if (!is()) return;
  if (now.jobs) {
    whenStopped = hasAnswer() ? "Stopped. The answer is still the one from before your last change." : "Stopped. Change something to start again.";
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
  main.focus({ preventScroll: true });
});

const drawn = (svg) => document.importNode(new DOMParser().parseFromString(svg, "image/svg+xml").documentElement, true);

const show = (now) => {
  answer = now;
  revealAnswer();
  element("headline").textContent = now.headline;
  element("detail").textContent = now.detail;
  element("method").textContent = now.method;
  element("progress").textContent = "";
  element("refused").textContent = state.ignored ?? "";
  element("chart").replaceChildren(drawn(now.svg));
  element("watch").hidden = !now.link;
  element("watch").href = `../#/simulate?${now.link}`;
  offerSnippets(now.share);
  for (const [id, content] of Object.entries(now.html)) element(id).innerHTML = content;
  markTrialLinks();
  look(-1);
};

/** The visible chart: the page has a wide and a narrow one. Beside a run, it is only there to be saved. */
const chart = () => [...element("chart").children].find((one) => one.getClientRects().length > 0) ?? element("chart").firstElementChild;

// An invisible shape covers each group. The text below the chart shows the numbers of the group under the pointer or
// chosen with the arrow keys, or else of the group in the headline.
const groups = () => [...chart().querySelectorAll("[opacity='0']")];
const look = (at) => {
  groups().forEach((group, place) => group.classList.toggle("looked-at", place === at));
  const rows = element("table").tBodies[0];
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

const usual = settings();
const update = () => {
  // The page opens with the answer to the usual settings.
  if (!answer && !handedRing() && Object.entries(settings()).every(([key, value]) => usual[key] === value)) {
    element("progress").textContent = "";
    return revealAnswer();
  }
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

const outdate = () => {
  turn += 1;
  element("stop").hidden = true;
  element("progress").textContent = workers ? "" : "Loading the simulator\u2026";
};
follow({ outdate, update });
preload(start);
