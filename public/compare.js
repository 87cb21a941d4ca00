// "From this cluster to that one". One worker counts, so that a click is answered at once, and another simulates.

import { FURTHER_SETTINGS, given, givesOwnCluster, offerSnippets, preload, revealSettings, storeCluster, storedCluster, updateAddress, withSite } from "./answer-page.js";
import { all, create, messageOf, one } from "./dom.js";
import { ask, idle, open } from "./workers.js";

/** @typedef {{html: Record<string, string>, markdown: string, link: string | null, share: Record<string, string>}} Answer */

/** The settings that each of the two clusters has. Those of the second start with `after_`. */
const KEYS = ["ingesters", "zones", "replication_factor", "volumes", "flush_on_shutdown", "heartbeat_timeout", "how"];
/** What a text says about the cluster that runs today, so the text for After must not replace it. */
const NOW_ONLY = ["chart", "storage", "not_active"];

/** @param {string} id */
const element = (id) => one(document, `#${id}`, HTMLElement);
const main = element("main");
const form = one(document, "#clusters", HTMLFormElement);
const source = one(document, "#source", HTMLDialogElement);
/** @param {string} key */
const inputs = (key) => all(main, `input[name="${CSS.escape(key)}"]`, HTMLInputElement);
const settings = () => Object.fromEntries([...new FormData(form)].map(([key, value]) => [key, String(value)]));

/**
 * A value that has no button gets one, and the answer says if it isn't allowed.
 * @param {string} key
 * @param {string} value
 */
const set = (key, value) => {
  const fields = inputs(key);
  const chosen = fields.find((field) => field.value === value);
  if (fields[0].type !== "radio") fields[0].value = value;
  else if (chosen) chosen.checked = true;
  else {
    const field = Object.assign(document.createElement("input"), { type: "radio", name: key, value, checked: true });
    const label = document.createElement("label");
    label.append(field, Object.assign(document.createElement("span"), { textContent: value }));
    fields[0].closest(".choices")?.append(label);
  }
};
const undo = () => KEYS.forEach((key) => set(`after_${key}`, settings()[key]));

/** @type {Record<string, Promise<Worker> | undefined>} */
const workers = {};
/** @param {"counting" | "simulating"} job */
const workerFor = (job) =>
  (workers[job] ??= open().catch((error) => {
    delete workers[job]; // The next change tries again.
    throw error;
  }));

// Firefox fills in what a form had before the page was loaded again. The address has it all.
form.reset();
let previous = settings();
/** The number of the latest question. Answers to earlier ones are dropped. */
let turn = 0;
let isSimulating = false;
let isExample = true;
/**
 * A pasted ring with ingesters that aren't ACTIVE. It stays out of the address, because it has their names.
 * @type {unknown}
 */
let ring;
/** The table with everything filled in, as soon as that is there. */
let markdown = Promise.resolve(main.dataset.markdown ?? "");

/** @param {Answer} answer */
const show = ({ html, link, share }) => {
  for (const [id, content] of Object.entries(html)) if (element(id).innerHTML !== content) element(id).innerHTML = content;
  if (link) element("watch").setAttribute("href", `../#/simulate?${link}`);
  else element("watch").removeAttribute("href");
  element("watch").ariaDisabled = String(!link);
  offerSnippets(share);
};

const compute = async () => {
  const mine = ++turn;
  const request = { name: "compare", settings: settings(), ring };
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
    main.classList.remove("old");
    isSimulating = true;
    const simulator = await workerFor("simulating");
    const table = await ask(simulator, { ...request, table: true });
    if (mine !== turn) return "";
    show(table);
    const answer = await ask(simulator, request, (minutes) => {
      if (mine === turn) element("progress").textContent = `Simulating the steps: ${minutes} min so far\u2026`;
    });
    if (mine !== turn) return "";
    show(answer);
    return answer.markdown;
  } catch (error) {
    if (mine !== turn) return "";
    element("refused").textContent = messageOf(error);
    element("watch").removeAttribute("href");
    element("watch").ariaDisabled = "true";
    return "";
  } finally {
    if (mine === turn) [isSimulating, main.ariaBusy] = [false, null];
  }
};

/** @param {string} [note] Where the numbers came from. */
const change = (note = "") => {
  previous = settings();
  isExample = false;
  const changed = KEYS.filter((key) => previous[key] !== previous[`after_${key}`]);
  for (const key of KEYS) inputs(`after_${key}`).forEach((field) => field.classList.toggle("changed", changed.includes(key)));
  revealSettings();
  element("undo").textContent = changed.length ? `Undo ${changed.length} change${changed.length > 1 ? "s" : ""}` : "No change";
  element("undo").ariaDisabled = String(!changed.length);
  element("streams").textContent = previous.streams_per_push === "1" ? "stream" : "streams";
  element("carried").textContent = note;
  element("carried").classList.remove("warn");
  element("refused").textContent = "";
  updateAddress(previous);
  markdown = compute();
};

const keepCluster = () => form.checkValidity() && storeCluster(settings());

/** @param {string} key The setting that the reader changed. */
const edit = (key) => {
  // The page opens with an example, which must not slip into the reader's own question.
  if (isExample && key !== "after_ingesters" && KEYS.includes(key.replace("after_", ""))) set("after_ingesters", settings().ingesters);
  // What the reader hasn't changed under After follows Now.
  if (KEYS.includes(key) && previous[key] === previous[`after_${key}`]) set(`after_${key}`, settings()[key]);
  keepCluster();
  change();
};
// A field is empty for a moment while its number is replaced.
main.addEventListener("input", ({ target }) => target instanceof HTMLInputElement && target.form === form && (target.value || !target.required) && edit(target.name));
element("undo").addEventListener("click", () => {
  undo();
  change();
});

element("copy").addEventListener("click", async () => {
  // Safari only lets a click write to the clipboard, so the text is promised while the simulation still runs.
  const text = markdown.then((table) => (table ? new Blob([withSite(table)], { type: "text/plain" }) : Promise.reject(new Error("no answer"))));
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
  setTimeout(() => (element("copy").textContent = "Copy as Markdown"), 2000);
});

element("open-source").addEventListener("click", () => source.showModal());
source.addEventListener("click", async ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  const refusal = one(source, ".error", HTMLElement);
  refusal.textContent = "";
  if (target.value === "close") return source.close();
  try {
    const read = await ask(await workerFor("counting"), { read: one(source, "textarea", HTMLTextAreaElement).value });
    const isNow = target.value === "now";
    if (!isNow && !isExample && read.settings.mode && read.settings.mode !== settings().mode) {
      throw new Error("These values have another deployment mode than Now. A change of mode replaces the ingesters, and can delete their volumes, so check it in Before you merge.");
    }
    for (const [key, value] of Object.entries(read.settings)) {
      if (isNow || !NOW_ONLY.includes(key)) set(isNow || !KEYS.includes(key) ? key : `after_${key}`, String(value));
    }
    if (isNow) undo();
    if (isNow && "ring" in read) ring = read.ring;
    source.close();
    element("unread").hidden = "volumes" in read.settings;
    keepCluster();
    change(read.note);
    if (read.settings.ingesters) return;
    element("carried").classList.add("warn");
    inputs(isNow ? "ingesters" : "after_ingesters")[0].select();
  } catch (error) {
    refusal.textContent = messageOf(error);
  }
});

const cluster = storedCluster();
if (given.size) {
  const known = [...given].filter(([key]) => inputs(key).length);
  known.forEach(([key, value]) => value && set(key, value));
  KEYS.forEach((key) => given.get(`after_${key}`) || set(`after_${key}`, settings()[key]));
  if (givesOwnCluster) keepCluster();
  change();
  const unknown = [...given.keys()].find((key) => !inputs(key).length);
  if (unknown) element("refused").textContent = `The link has a setting \u201c${unknown}\u201d that this question doesn\u2019t have.`;
} else if (Number(cluster.get("ingesters")) > 100) {
  change(`This page can\u2019t take the ${Number(cluster.get("ingesters"))} ingesters from Simulate. It takes up to 100.`);
} else if (cluster.has("ingesters")) {
  set("ingesters", cluster.get("ingesters") ?? "");
  set("zones", cluster.get("zone_awareness") === "on" && cluster.get("zones") !== "1" ? (cluster.get("zones") ?? "0") : "0");
  set("replication_factor", cluster.get("replication_factor") ?? "3");
  for (const [key, value] of cluster) if (FURTHER_SETTINGS.includes(key)) set(key, value);
  undo();
  change(`Now is your cluster from ${cluster.get("from") === "what-if" ? "your last question" : "Simulate"}.`);
} else {
  inputs("after_ingesters")[0].classList.add("changed");
  preload(() => Promise.all([workerFor("counting"), workerFor("simulating")]));
}
