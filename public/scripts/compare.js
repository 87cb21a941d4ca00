// "The steps". One worker counts, so that a click is answered at once, and another simulates.

import { offerSnippets, preload, withSite } from "./answer-page.js";
import { isEmbedded } from "./frame.js";
import { copy, selectText } from "./clipboard.js";
import { all, create, messageOf, one } from "./dom.js";
import "./files-bar.js";
import { addFields, withOwnNames } from "./own-names.js";
import { apply, follow, hasAnswer, markTrialLinks, revealAnswer, setPart, settings, state, whenApplied } from "./page-state.js";
import { ask, idle, open } from "./workers.js";

/** @typedef {{html: Record<string, string>, markdown: string, link: string | null, opensSize: boolean, offersCompose: boolean, share: Record<string, string>}} Answer */

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");

/** @type {Record<string, Promise<Worker> | undefined>} */
const workers = {};
/** @param {"counting" | "simulating"} job */
const workerFor = (job) =>
  (workers[job] ??= open().catch((error) => {
    delete workers[job]; // The next change tries again.
    throw error;
  }));

/** The number of the latest question. Answers to earlier ones are dropped. */
let turn = 0;
let isSimulating = false;
/** The table with everything filled in, as soon as that is there. */
let markdown = Promise.resolve("");

const PLACEHOLDERS = /\b(YOUR_[A-Z]+|NAMESPACE|POD|TOMORROW)\b/;
const offerFields = () => {
  for (const code of all(element("route"), "pre", HTMLElement)) addFields(code, PLACEHOLDERS);
};

/** The reader's own choice holds until the answer asks for the opposite. */
let isSizeWanted = true;

/** @param {Answer} answer */
const show = ({ html, link, opensSize, offersCompose, share }) => {
  for (const [id, content] of Object.entries(html)) if (setPart(id, content) && id === "route") offerFields();
  if (opensSize !== isSizeWanted) element("load").toggleAttribute("open", (isSizeWanted = opensSize));
  element("platform").hidden = !offersCompose;
  if (link) element("watch").setAttribute("href", `../#/simulate?${link}`);
  else element("watch").removeAttribute("href");
  markTrialLinks();
  element("watch").ariaDisabled = String(!link);
  // Without a change or an anchor, the link would open Try a change.
  offerSnippets(hasChange(settings()) ? share : { ...share, link: `${share.link}#load` });
};

/** @param {Record<string, string>} values */
const hasChange = (values) => Object.entries(values).some(([name, value]) => name.startsWith("after_") && value && value !== values[name.replace("after_", "")]);

/** The part of the answer that the address names, until the page has scrolled to it. */
const findAnchor = () => all(element("answer"), "[id]", HTMLElement).find(({ id }) => location.hash === `#${id}`);
let anchor = findAnchor();

/**
 * Gives a task a way to ask about the current settings, which ends the task once those are outdated.
 * @template T
 * @param {(askNow: (job: "counting" | "simulating", request: object) => Promise<any>) => Promise<T>} task
 */
const run = async (task) => {
  const mine = turn;
  const question = { name: "compare", settings: settings(), ring: state.ring, files: state.files, now: Math.floor(Date.now() / 1000) };
  const checkTurn = () => {
    if (mine !== turn) throw new Error("outdated");
  };
  /** @param {number} minutes */
  const showProgress = (minutes) => mine === turn && document.querySelector("#progress")?.replaceChildren(`Simulating the steps: ${minutes} min so far\u2026`);
  try {
    return await task(async (job, request) => {
      const worker = await workerFor(job);
      // Of several quick changes, only the last is asked about.
      await idle(worker);
      checkTurn();
      isSimulating ||= job === "simulating";
      const response = await ask(worker, { ...question, ...request }, showProgress);
      checkTurn();
      if (job === "simulating") isSimulating = false;
      return response;
    });
  } catch (error) {
    if (mine !== turn) return;
    element("refused").textContent = messageOf(error);
    element("edit").ariaExpanded = "true";
  }
};

/** @param {(job: "counting" | "simulating", request: object) => Promise<Answer>} askNow */
const fillAnswer = async (askNow) => {
  show(await askNow("counting", { first: true }));
  revealAnswer();
  anchor?.closest("details")?.setAttribute("open", "");
  anchor?.scrollIntoView();
  anchor = undefined;

  show(await askNow("simulating", { table: true }));
  const answer = await askNow("simulating", {});
  show(answer);
  return answer.markdown;
};

const compute = async () => {
  const mine = ++turn;
  // A large simulation takes longer to finish than a new worker takes to start.
  if (isSimulating) {
    workers.simulating?.then((worker) => worker.terminate(), () => {});
    delete workers.simulating;
  }
  isSimulating = false;
  main.ariaBusy = "true";
  const text = await run(fillAnswer);
  if (mine === turn) main.ariaBusy = null;
  return text ?? "";
};

/** The link and the table to copy are those of the earlier settings. */
const outdate = () => {
  turn += 1;
  markdown = Promise.resolve("");
  main.ariaBusy = "true";
  element("watch").removeAttribute("href");
  element("watch").ariaDisabled = "true";
};
const update = () => {
  const values = settings();
  element("streams").textContent = values.streams_per_push === "1" ? "stream" : "streams";
  element("unread").hidden = "facts" in values;
  markdown = compute();
};

element("copy").addEventListener("click", () => {
  // Safari only lets a click write to the clipboard, so the text is promised while the simulation still runs.
  const latest = whenApplied().then(() => markdown);
  const text = latest.then((table) => (table ? new Blob([withOwnNames(withSite(table), PLACEHOLDERS)], { type: "text/plain" }) : Promise.reject(new Error("no answer"))));
  copy(element("copy"), { "text/plain": text }, async () => {
    const href = await text.then(URL.createObjectURL, () => "");
    if (href) create("a", { href, download: "comparison.md" }).click();
    return href ? "Saved as a file" : "Not copied";
  });
});

element("route").addEventListener("click", ({ target }) => {
  const code = target instanceof HTMLButtonElement && target.parentElement?.querySelector("pre");
  if (code) copy(target, code.textContent ?? "", () => selectText(code));
});

element("edit").addEventListener("click", () => (element("edit").ariaExpanded = String(element("edit").ariaExpanded !== "true")));
addEventListener("hashchange", () => {
  anchor = findAnchor();
  if (anchor) whenApplied().then(update);
});

const link = new URLSearchParams(location.search);
if (isEmbedded || anchor || hasChange(Object.fromEntries(link))) {
  follow({ outdate, update });
  // Released frames and anchors without settings show 6 ingesters that become 4.
  if (hasAnswer()) apply({ open: "after_ingesters=4" });
  document.documentElement.dataset.awaits ??= "answer";
  preload(() => Promise.all([workerFor("counting"), workerFor("simulating")]));
} else {
  location.replace(link.has("ingesters") ? `try.html#${new URLSearchParams({ settings: String(link) })}` : "try.html");
}
