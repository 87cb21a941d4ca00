// "Change it". One worker counts, so that a click is answered at once, and another simulates.

import { offerSnippets, preload, withSite } from "./answer-page.js";
import { all, create, messageOf, one } from "./dom.js";
import { addFields, withOwnNames } from "./own-names.js";
import { apply, applyFiles, follow, revealAnswer, setPart, settings, state, whenApplied } from "./page-state.js";
import { ask, idle, open } from "./workers.js";

/** @typedef {{html: Record<string, string>, markdown: string, link: string | null, opensSize: boolean, offersCompose: boolean, share: Record<string, string>}} Answer */

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const source = one(document, "#source", HTMLDialogElement);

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
let markdown = Promise.resolve(main.dataset.markdown ?? "");

const PLACEHOLDERS = /\b(YOUR_[A-Z]+|NAMESPACE|POD|TOMORROW)\b/;
const offerFields = () => {
  for (const code of all(element("route"), "pre", HTMLElement)) addFields(code, PLACEHOLDERS, (name) => `Your ${name.replace("YOUR_", "").toLowerCase()}`);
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
  element("watch").ariaDisabled = String(!link);
  offerSnippets(share);
};

const compute = async () => {
  const mine = ++turn;
  const request = { name: "compare", settings: settings(), ring: state.ring, files: state.files, now: Math.floor(Date.now() / 1000) };
  // A large simulation takes longer to finish than a new worker takes to start.
  if (isSimulating) {
    workers.simulating?.then((worker) => worker.terminate(), () => {});
    delete workers.simulating;
  }
  isSimulating = false;
  main.ariaBusy = "true";
  main.classList.add("old");
  try {
    const counter = await workerFor("counting");
    // Of several quick changes, only the last is counted.
    await idle(counter);
    if (mine !== turn) return "";
    const counted = await ask(counter, { ...request, first: true });
    if (mine !== turn) return "";
    show(counted);
    revealAnswer();
    isSimulating = true;
    const simulator = await workerFor("simulating");
    const table = await ask(simulator, { ...request, table: true });
    if (mine !== turn) return "";
    show(table);
    const answer = await ask(simulator, request, (minutes) => {
      const progress = document.querySelector("#progress");
      if (mine === turn && progress) progress.textContent = `Simulating the steps: ${minutes} min so far\u2026`;
    });
    if (mine !== turn) return "";
    show(answer);
    return answer.markdown;
  } catch (error) {
    if (mine !== turn) return "";
    element("refused").textContent = messageOf(error);
    return "";
  } finally {
    if (mine === turn) [isSimulating, main.ariaBusy] = [false, null];
  }
};

const markChanges = () => {
  const values = settings();
  const changed = Object.keys(values).filter((name) => name.startsWith("after_") && values[name] !== values[name.replace("after_", "")]);
  for (const field of all(main, "input[name^=after_]", HTMLInputElement)) field.classList.toggle("changed", changed.includes(field.name));
  element("undo").textContent = changed.length ? `Undo ${changed.length} change${changed.length > 1 ? "s" : ""}` : "No change";
  element("undo").ariaDisabled = String(!changed.length);
  element("streams").textContent = values.streams_per_push === "1" ? "stream" : "streams";
  element("unread").hidden = "facts" in values;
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
  markChanges();
  markdown = compute();
};
element("undo").addEventListener("click", () => apply({ undo: true }));

element("copy").addEventListener("click", async () => {
  // Safari only lets a click write to the clipboard, so the text is promised while the simulation still runs.
  const latest = whenApplied().then(() => markdown);
  const text = latest.then((table) => (table ? new Blob([withOwnNames(withSite(table), PLACEHOLDERS)], { type: "text/plain" }) : Promise.reject(new Error("no answer"))));
  try {
    await navigator.clipboard.write([new ClipboardItem({ "text/plain": text })]);
    element("copy").textContent = "Copied";
  } catch {
    // Without https there is no clipboard.
    const href = await text.then(URL.createObjectURL, () => "");
    if (!href) return;
    create("a", { href, download: "comparison.md" }).click();
    element("copy").textContent = "Saved as a file";
  }
  setTimeout(() => (element("copy").textContent = "Copy as a checklist"), 2000);
});

element("route").addEventListener("click", async ({ target }) => {
  const code = target instanceof HTMLButtonElement && target.parentElement?.querySelector("pre");
  if (!code) return;
  try {
    await navigator.clipboard.writeText(code.textContent ?? "");
    target.textContent = "Copied";
  } catch {
    getSelection()?.selectAllChildren(code);
    target.textContent = "Selected";
  }
  setTimeout(() => (target.textContent = "Copy"), 2000);
});

// A recommendation opens the page at this address, for which the style sheet hides the controls until a script runs.
const editBoth = element("edit-both");
// On a phone, they would also push the answer to a shared link off the screen.
const isLinkOnPhone = location.search !== "" && matchMedia("(max-width: 600px)").matches;
editBoth.ariaExpanded = String(location.hash !== "#change" && !isLinkOnPhone);
editBoth.addEventListener("click", () => (editBoth.ariaExpanded = String(editBoth.ariaExpanded !== "true")));

const picker = one(source, "[type=file]", HTMLInputElement);
element("open-source").addEventListener("click", () => source.showModal());
source.addEventListener("click", async ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  const refusal = one(source, ".error", HTMLElement);
  refusal.textContent = "";
  if (target.value === "close") return source.close();
  refusal.textContent = await applyFiles(picker, one(source, "textarea", HTMLTextAreaElement).value, target.value);
  if (refusal.textContent) return;
  picker.value = "";
  source.close();
  element("ask").scrollIntoView({ block: "nearest" });
});

offerFields();
markChanges();
follow({ outdate, update });
preload(() => Promise.all([workerFor("counting"), workerFor("simulating")]));
