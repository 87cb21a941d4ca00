// "What your cluster survives". A worker computes one row for each request, so the page never waits.

import { offerSnippets, preload } from "./answer-page.js";
import { messageOf, one } from "./dom.js";
import "./files-bar.js";
import { apply, follow, keepExample, ownFiles, revealAnswer, setPart, settings, state } from "./page-state.js";
import { storeOwnTour } from "./tab-files.js";
import { ask, lazyWorker } from "./workers.js";

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const simulator = lazyWorker();

/** The number of the latest question. Answers to earlier ones are dropped. */
let turn = 0;

const outdate = () => {
  turn += 1;
  main.ariaBusy = "true";
  element("open-share").toggleAttribute("disabled", true);
};

const update = async () => {
  const mine = turn;
  const request = { name: "survives", settings: settings(), finding: state.finding, files: state.files, whose: state.whose };
  setPart("first-fix", "");
  // The tab's cluster doesn't have the changes that are on trial here.
  element("try").setAttribute("href", `try.html${state.trial ? `#${new URLSearchParams({ settings: state.settings })}` : ""}`);
  try {
    const worker = await simulator();
    /** @type {{html: Record<string, string>, rows?: unknown[], share?: Record<string, string>}} */
    let step = { html: {} };
    let rows;
    while (!step.share) {
      rows = step.rows;
      step = await ask(worker, { ...request, rows });
      if (mine !== turn) return;
      for (const [id, content] of Object.entries(step.html)) setPart(id, content);
      revealAnswer();
    }
    offerSnippets({ ...step.share, markdown: step.share.markdown + (ownFiles()?.markdown ?? "") });
    element("open-share").removeAttribute("disabled");

    /** @type {{html: {tour: string}, tour: string | null}} */
    const { html, tour } = await ask(worker, { ...request, rows, tour: true });
    if (mine !== turn) return;
    setPart("tour", html.tour);
    if (state.whose === "files" && !state.trial) storeOwnTour(tour ?? "");
  } catch (error) {
    if (mine === turn) element("refused").textContent = messageOf(error);
  }
  if (mine === turn) main.ariaBusy = null;
};

const fold = element("fact-cluster");
fold.addEventListener("click", () => (fold.ariaExpanded = String(fold.ariaExpanded !== "true")));
element("remedy").addEventListener("click", ({ target }) => target instanceof HTMLButtonElement && apply({ name: target.name, value: target.value }));
main.addEventListener("click", ({ target }) => target instanceof Element && target.closest("a.further, .further a, #remedy a") && keepExample());

follow({ outdate, update });
preload(simulator);
