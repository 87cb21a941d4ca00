// Computes a new answer when a setting changes, with the application's program in one worker per free processor. The
// first answer is part of the page.

import { ask, open } from "./workers.js";

const element = (id) => document.getElementById(id);
const words = (tag, text) => Object.assign(document.createElement(tag), { textContent: text });
const main = element("main");
const form = element("knobs");
const name = main.dataset.question;
const isEmbedded = "embedded" in document.documentElement.dataset;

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
/** The question whose finished answer is shown, with its runs if there were any. */
let shown = { name, settings: settings() };
/** The one that it is compared with. */
let kept;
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
  // Only finished answers are compared.
  element("keep").disabled = true;
  element("progress").textContent = workers ? "" : "Loading the simulator\u2026";
  element("stop").hidden = true;
  const all = await start();
  if (!is()) return;
  let now = await ask(all[0], { ...question, width, beside: kept });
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
    now = await ask(all[0], { ...question, width, beside: kept });
    if (!is()) return;
  }
  finish(now, question);
  if (!kept || now.beside) return;
  // The chart of the other answer came with the page. To draw it on the same scale takes its numbers.
  whenStopped = "Stopped. The two charts have different scales.";
  const before = { ...kept };
  before.samples = await run(all, before, await ask(all[0], before), is);
  if (!is()) return;
  kept = before;
  now = await ask(all[0], { ...question, width, beside: kept });
  if (is()) finish(now, question);
};

const finish = (now, question) => {
  shown = question;
  element("stop").hidden = true;
  element("keep").disabled = false;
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
          await estimate?.(worker, samples.map((runs) => runs.slice(0, 1)));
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
  if (now.beside) element("kept").querySelector("svg").replaceWith(drawn(now.beside));
  element("watch").hidden = !now.link;
  element("watch").href = `../#/simulate?${now.link}`;
  tell(now.share);
  const body = main.querySelector("tbody");
  const rows = now.rows.map(({ at, says, metrics }) => {
    const row = document.createElement("tr");
    row.dataset.says = says;
    row.append(words("th", at), ...metrics.map(([, value]) => words("td", value.toFixed(4))));
    return row;
  });
  rows[now.marked]?.setAttribute("aria-current", "true");
  body.replaceChildren(...rows);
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

/** The field that a button with a number fills. */
const numberOf = (size) => size.closest(".sizes").querySelector("input");

const change = () => {
  for (const slider of form.querySelectorAll("[type=range]")) slider.previousElementSibling.value = slider.value;
  for (const size of form.querySelectorAll(".sizes button")) size.setAttribute("aria-pressed", size.value === numberOf(size).value);
  history.replaceState(null, "", `?${new URLSearchParams([...looks, ...Object.entries(settings())])}`);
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
  unfit.delete(target.name);
  ignored = "";
  // Another setting varies, so the old values make no sense.
  if (target.name.startsWith("vary")) form.elements[target.name.replace("vary", "values")].value = target.selectedOptions[0].dataset.values ?? "";
  change();
});
form.addEventListener("click", ({ target }) => {
  if (!target.matches(".sizes button")) return;
  numberOf(target).value = target.value;
  unfit.delete(numberOf(target).name);
  change();
});
form.addEventListener("submit", (event) => event.preventDefault());

// Texts to copy name a site whose address is only known here.
const site = new URL("..", location.href).href;
let texts;
const write = () => {
  for (const [form, text] of Object.entries(texts)) element(`share-${form}`).value = text.replaceAll(main.dataset.site, site);
  // A frame without a theme follows the reader's system.
  const theme = element("share-theme").value;
  element("share-frame").value = element("share-frame").value.replace("&amp;theme=light", theme && `&amp;theme=${theme}`);
  element("whole").href = element("share-link").value;
};
const tell = (now) => {
  texts = now;
  write();
};
const dialog = element("share");
tell(Object.fromEntries([...dialog.querySelectorAll("input")].map(({ id, value }) => [id.replace("share-", ""), value])));
element("share-theme").addEventListener("change", write);
element("open-share").addEventListener("click", () => {
  element("shared").textContent = "";
  dialog.showModal();
});
dialog.addEventListener("click", async ({ target }) => {
  if (target.value === "close") dialog.close();
  if (target.value === "svg") save("svg");
  if (target.value !== "copy") return;
  const field = target.previousElementSibling;
  field.select();
  try {
    await navigator.clipboard.writeText(field.value);
    element("shared").textContent = "Copied.";
  } catch {
    element("shared").textContent = "The browser blocked copying. The text is selected: press Ctrl or \u2318 + C.";
  }
});

// The next answer is shown with this one under it.
element("keep").addEventListener("click", () => {
  kept = shown;
  const labels = [...form.querySelectorAll("legend, label:not(fieldset label)")].map((label) => label.firstChild.textContent.trim());
  const values = Object.values(kept.settings).flatMap((value, place) => (value ? `${labels[place]} ${value}` : []));
  const caption = document.createElement("figcaption");
  caption.append(words("span", `Before: ${values.join(", ")}`), words("strong", element("headline").textContent));
  element("kept").replaceChildren(caption, chart().cloneNode(true));
  element("kept").hidden = false;
  element("progress").textContent = "Change a setting to compare.";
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

// A link has its own settings. Each of them is taken or refused, so that the question is never another one than in the link.
const given = new URLSearchParams(location.search);
/** How the page looks in a frame: no setting, but part of its address. */
const looks = ["embed", "theme"].flatMap((key) => (given.has(key) ? [[key, given.get(key)]] : []));
looks.forEach(([key]) => given.delete(key));
/** Adds a value to a row of buttons, in the order of their numbers. */
const offer = (buttons, value) => {
  const label = buttons[0].closest("label").cloneNode(true);
  const after = [...buttons].find((button) => Number(button.value) > Number(value));
  label.querySelector("span").textContent = value;
  buttons[0].closest("label").parentElement.insertBefore(label, after?.closest("label") ?? null);
  Object.assign(label.querySelector("input"), { value, checked: true });
};
for (const [key, value] of given) {
  const field = form.elements.namedItem(key);
  if (!field) {
    const names = new Set([...form.elements].map((one) => one.name).filter(Boolean));
    ignored = `The link has a setting \u201c${key}\u201d that this question doesn\u2019t have. It has ${[...names].join(", ")}.`;
    continue;
  }
  field.value = value;
  if (value && form.querySelector(`.more [name="${CSS.escape(key)}"]`)) form.querySelector(".more").open = true;
  if (field.value === value) continue;
  if (field.options) field.add(new Option(value.length > 40 ? "Your run from Simulate" : value, value, true, true));
  else if (field instanceof RadioNodeList) offer(field, value);
  else unfit.set(key, value);
}
// The page opens with the answer to the usual settings.
if (ignored || unfit.size || JSON.stringify(settings()) !== JSON.stringify(shown.settings)) change();
// Readers of an answer often want another one, so the program loads when the page is idle; in a frame, when a reader comes near.
else addEventListener(isEmbedded ? "pointermove" : "load", () => (globalThis.requestIdleCallback ?? setTimeout)(() => start().catch(() => {})), { once: true });

// In a frame, links lead out of it. The page around it makes room, and can change the colours.
if (isEmbedded) {
  for (const link of main.querySelectorAll("a")) link.target = "_blank";
  new ResizeObserver(() => parent.postMessage({ ringside: 1, height: Math.ceil(main.getBoundingClientRect().height) }, "*")).observe(main);
  addEventListener("message", ({ data, source }) => {
    if (source === parent && data?.ringside === 1 && data.do === "theme") document.documentElement.dataset.theme = data.with;
  });
}
