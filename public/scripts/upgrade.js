// "Before you merge": asks a worker what a change of files does. The answer comes as the HTML of each part of the page.
// The page opens with what it had before a reload, or with the tab's files, or else with the answer to an example.

import { offerSnippets, preload, withSite } from "./answer-page.js";
import { copy } from "./clipboard.js";
import { guessOrder } from "./file-order.js";
import { readFile } from "./read-file.js";
import { loadChart, loadFiles } from "./tab-files.js";
import { ask, open } from "./workers.js";

/** @typedef {import("./tab-files.js").TextFile} TextFile */
/** @typedef {import("./file-order.js").Clue} Clue */
/** @typedef {{sides: [text: string, isFromTab: boolean][], layers: TextFile[], names: object, settings: object, masking: object, clue?: Clue}} Kept */

const element = (id) => document.getElementById(id);
const main = element("main");
const fields = ["old", "new", "ring"].map(element);
const [now, after, ring] = fields;
const site = new URL("..", document.baseURI).href;

/** Time after the last key before an answer is computed. */
const PAUSE = 500;

/** Some browsers keep what was in the fields when a page is loaded again. */
let isExample = fields.every((field) => field.value === field.defaultValue);
/** The tab's files, until the reader starts over. */
let layers = [];
/** The names of chosen files, and the assumptions that the reader changed. */
let names = {};
let settings = {};
/** What a link says about how its files were masked. */
let masking = {};
/** @type {Clue | undefined} Why two files that came together are in this order, until the reader decides. */
let clue;

const isFromTab = (field) => field.classList.contains("from-tab");
const fill = (field, text, comesFromTab = false) => {
  field.value = text;
  field.classList.toggle("from-tab", comesFromTab);
};
const clear = () => {
  isExample = false;
  for (const field of fields) fill(field, "");
  layers = [];
  names = {};
  settings = {};
  masking = {};
  clue = undefined;
};

/** The history's state outlasts a reload, but unlike the address it is never shared, and no other page can read it. */
const keep = () => {
  const isWorthKeeping = !isExample && fields.some((field) => field.value && !(field === now && isFromTab(now)));
  /** @type {Kept} */
  const plan = { sides: fields.map((field) => [field.value, isFromTab(field)]), layers, names, settings, masking, clue };
  // A browser may refuse a large state, and the previous one must not pass for it.
  for (const state of [isWorthKeeping ? { plan } : null, null]) {
    try {
      return history.replaceState(state, "");
    } catch {
      // The fields still have it.
    }
  }
};
/** A later document overrides an earlier one, as a later values file does. */
const join = (files) => files.map(({ text }) => text).join("\n---\n");
const showFields = (isOpen) => (element("edit").ariaExpanded = String(isOpen));

/** A single file is explained, in whichever field it is. */
const alone = () => {
  const given = [now, after].filter((field) => field.value.trim());
  return given.length === 1 ? given[0].id : undefined;
};
const question = () => {
  const single = alone();
  const files = single ? { old: "", new: element(single).value, new_name: names[single] } : { old: now.value, new: after.value, old_name: names.old, new_name: names.new };
  const version = layers.length ? /\d+\.\d+\.\d+$/.exec(loadChart())?.[0] : undefined;
  return { ...files, ...masking, settings: { [single ? "chart_version" : "old_chart_version"]: version, ...settings }, ...(ring.value.trim() && { ring: ring.value }) };
};

let worker;
const start = () =>
  (worker ??= open("plan").catch((error) => {
    worker = undefined;
    throw error;
  }));
/** The latest question. Answers to earlier ones are dropped. */
let turn = 0;
let isBusy = false;
let pause;

/** `isWhole` says that a whole file has arrived, so that the answer can take the place of the fields. */
const compute = async ({ plan = question(), fix = false, isWhole = false } = {}) => {
  const mine = ++turn;
  const is = () => mine === turn;
  clearTimeout(pause);
  pause = undefined;
  complain();
  showOrder();
  keep();
  if (isBusy) {
    // It would first finish what is no longer asked. A new one starts quickly.
    worker.then((busy) => busy.terminate());
    worker = undefined;
    isBusy = false;
  }
  if (!plan.link && !plan.new.trim()) return show();
  const awaitsAfter = layers.length > 0 && alone() === "old";
  if (!awaitsAfter) main.classList.add("old");
  if (!awaitsAfter) element("progress").textContent = worker ? "Computing\u2026" : "Loading the simulator\u2026";
  try {
    const own = await start();
    if (!is()) return;
    isBusy = true;
    // The reader may also paste a masked text back in.
    const masked = [now, after].some((field) => isFromTab(field) || field.value.includes("REDACTED"));
    const request = { plan, address: site, masked, today: new Date().toISOString().slice(0, 10) };
    const first = await ask(own, { ...request, first: true, fix });
    if (!is()) return;
    show(awaitsAfter ? { html: { "old-what": first.html["old-what"] } } : first);
    if (fix) keep();
    if (isWhole && !alone()) {
      showFields(false);
      element("headline").focus();
    }
    if (first.is_first && !awaitsAfter) {
      element("progress").textContent = "Simulating the rollout\u2026";
      const whole = await ask(own, fix ? { ...request, plan: first.asked } : request);
      if (!is()) return;
      show({ ...whole, asked: undefined });
    }
    isBusy = false;
  } catch (error) {
    if (!is()) return;
    isBusy = false;
    if (error.isStopped) worker = undefined;
    element("progress").textContent = "";
    complain(error.message);
  }
};

/** Without a verdict, the page asks for files. */
const show = ({ html = {}, asked, verdict, link } = {}) => {
  main.classList.remove("old");
  main.firstElementChild.classList.toggle("asking", !verdict);
  if (asked) {
    for (const field of fields) field.value = asked[field.id] ?? "";
    settings = asked.settings ?? {};
    masking = { has_masked_secrets: asked.has_masked_secrets, is_trimmed: asked.is_trimmed };
    names = { old: asked.old_name, new: asked.new_name };
    showOrder();
  }
  if (!verdict) {
    showFields(true);
    html.headline = now.value ? "Paste the new values." : "Paste your current and your new values.";
    html.reason = "See what fails while they roll out, and what is different afterwards. Your files stay in this browser.";
  }
  html.cluster = html["old-what"];
  html.subject = isExample ? "New values" : alone() ? "One file, with nothing to compare" : "Your new values";
  if (alone() === "new") html["old-what"] = "";
  for (const id of PARTS) replace(element(id), html[id] ?? "");
  element("sides-note").textContent = describeSides();
  element("example").hidden = !isExample;
  element("clear").textContent = isExample ? "Use your own files" : "Start over";
  element("open-share").hidden = !link;
  offerSnippets({ link: `${site}whatif/plan.html#${link ?? ""}` });
};
const PARTS = ["subject", "cluster", "old-what", "new-what", "headline", "reason", "progress", "found", "runs", "assumed", "unchecked"];

const CLUES = { dates: " That is a guess from the files’ dates.", nothing: " Their names don’t say which is newer, so check that." };

/** A change that is read backwards gets the opposite answer, so the names stay in sight while the fields are closed. */
const showOrder = () => {
  const isPair = now.value.trim() && after.value.trim() && (names.old || names.new);
  element("order").hidden = !isPair;
  // The tab's files are what runs now.
  element("swap").hidden = isFromTab(now);
  /** @param {string} [name] */
  const toWord = (name) => (name ? Object.assign(document.createElement("strong"), { textContent: name }) : "your pasted text");
  const words = ["The new file is ", toWord(names.new), ", and the current one is ", toWord(names.old), `.${CLUES[clue] ?? ""}`];
  const line = element("order-words");
  // A screen reader would repeat the same words after every edit.
  if (line.textContent !== words.map((word) => word.textContent ?? word).join("")) line.replaceChildren(...words);
};

const describeSides = () => {
  const notes = [];
  if (fields.some(isFromTab)) notes.push("A grey field only has Loki’s parts of your files, with secrets masked, so don’t deploy its text. To compare the secrets too, choose the files again.");
  if (layers.length > 1) notes.push(`Now has ${layers.map(({ name }) => name).join(", then ")}. After needs them all: start from Now, or choose those that change.`);
  return notes.join(" ");
};

/** Replaces what an element holds, unless the reader is typing there. The keyboard stays where it is. */
const replace = (at, html) => {
  const active = at.contains(document.activeElement) && document.activeElement;
  if (at.innerHTML === html || (active && active.matches("input") && active.value !== active.defaultValue)) return;
  at.innerHTML = html;
  if (active.id) element(active.id)?.focus();
};

/** Says what is wrong beside the field that a message begins with; without a message, nothing is wrong. */
const complain = (message = "") => {
  for (const at of main.querySelectorAll(".error")) at.textContent = "";
  for (const at of main.querySelectorAll("[aria-invalid]")) at.removeAttribute("aria-invalid");
  const [, name, why] = /^(\w+): (.+)$/s.exec(message) ?? [undefined, "", message];
  const text = why && why[0].toUpperCase() + why.slice(1);
  const field = name && main.querySelector(`[name="${name === "new" ? (alone() ?? name) : name}"]`);
  if (!field) return void (element("refused").textContent = text);
  field.setAttribute("aria-invalid", "true");
  const fold = field.closest("details");
  if (fold) fold.open = true;
  else showFields(true);
  const error = field.closest(".part").querySelector(".error");
  error.textContent = text;
  const isDiff = fields.some(({ value }) => /^@@ /m.test(value));
  if (isDiff && isFromTab(now)) error.append(". Now lacks its secrets and comments, so choose that file again.");
  // A field has no line numbers, so a button leads to the line. In a diff, they would be those of another text.
  const line = /^line (\d+)\b/.exec(why)?.[1];
  if (!line || !fields.includes(field) || isDiff) return;
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Show the line" });
  button.addEventListener("click", () => select(field, line - 1));
  error.append(" ", button);
};

// Fields take what is typed, pasted, dropped or chosen.
let replacesAll = false;
main.addEventListener("beforeinput", ({ target }) => {
  replacesAll = fields.includes(target) && target.selectionEnd - target.selectionStart === target.value.length;
});
main.addEventListener("input", ({ target, inputType }) => {
  if (!fields.includes(target)) return;
  isExample = false;
  if (replacesAll) forgetSource(target);
  if (replacesAll && target === now) layers = [];
  if (replacesAll && inputType === "insertFromPaste") return void compute({ isWhole: target === after });
  // Browsers limit how often the history may change, so further keys wait for the pause.
  if (!pause) keep();
  clearTimeout(pause);
  pause = setTimeout(compute, PAUSE);
});
const forgetSource = (field) => {
  field.classList.remove("from-tab");
  delete names[field.id];
  if (field !== ring) clue = undefined;
  if (field === now) masking = {};
};
// The reader's own files are not to be compared with the example.
main.addEventListener("paste", ({ target }) => isExample && fields.includes(target) && clear());

/**
 * @param {File[]} chosen
 * @param {HTMLTextAreaElement} field
 */
const take = async (chosen, field) => {
  const pair = chosen.length === 2 && field !== ring ? guessOrder(chosen) : undefined;
  const files = await Promise.all((pair?.files ?? chosen).map(readFile)).catch((error) => complain(`${field.id}: ${error.message}`));
  if (!files?.length) return;
  if (isExample) clear();
  /** @type {(side: HTMLTextAreaElement, file: TextFile) => void} */
  const put = (side, { name, text }) => {
    forgetSource(side);
    fill(side, text);
    names[side.id] = name;
  };

  const layersOf = (file) => layers.filter(({ name }) => name.split("/").pop() === file.name);
  if (layers.length > 1 && files.every((file) => layersOf(file).length === 1)) {
    forgetSource(field);
    fill(field, join(layers.map((layer) => files.find((file) => layersOf(file)[0] === layer) ?? layer)), files.length < layers.length);
  } else if (files.length === 1) {
    put(field, files[0]);
  } else if (pair && (layers.length < 2 || pair.clue === "names")) {
    // Beside a cluster of several layers, two files with other names are more likely two of its layers.
    layers = [];
    put(now, files[0]);
    put(after, files[1]);
    clue = pair.clue;
  } else {
    return complain(`${field.id}: the order of these files isn’t known. Paste them one after the other, with a line of --- between them.`);
  }
  compute({ isWhole: field !== ring });
};
const fieldAt = (target) => target.closest(".file")?.querySelector("textarea");
main.addEventListener("dragover", (event) => event.preventDefault());
main.addEventListener("drop", (event) => {
  if (!event.dataTransfer.files.length) return;
  event.preventDefault();
  take([...event.dataTransfer.files], fieldAt(event.target) ?? (layers.length ? after : now));
});
main.addEventListener("change", ({ target }) => {
  if (target.type === "file") {
    take([...target.files], fieldAt(target));
    target.value = ""; // The same file can be chosen again.
  } else if (target.closest("#assumed")) {
    settings[target.name] = target.value;
    compute();
  }
});
element("clear").addEventListener("click", () => {
  clear();
  compute();
  now.focus();
});
element("edit").addEventListener("click", ({ target }) => showFields(target.ariaExpanded !== "true"));
element("swap").addEventListener("click", () => {
  const [text, comesFromTab] = [after.value, isFromTab(after)];
  fill(after, now.value);
  fill(now, text, comesFromTab);
  names = { old: names.new, new: names.old };
  settings = { ...settings, chart_version: settings.old_chart_version, old_chart_version: settings.chart_version };
  layers = [];
  clue = undefined;
  compute();
});
element("start-from-now").addEventListener("click", () => {
  forgetSource(after);
  fill(after, now.value, isFromTab(now));
  after.setSelectionRange(0, 0);
  after.focus();
  compute();
});
element("open-share").addEventListener("click", () => (element("shared").textContent = "The link includes your files, with secrets masked."));

/** The field that shows a line of the new file, and its place there. */
const find = (line) => {
  const field = element(alone() ?? "new");
  const rows = field.value.split("\n");
  const first = rows.findIndex((row) => row.startsWith("@@ "));
  if (first < 0) return [field, line - 1];
  // What a diff leaves out is as it was.
  let [was, is] = [1, 1];
  for (let place = first; place < rows.length; place += 1) {
    const row = rows[place];
    const hunk = /^@@ -(\d+)\S* \+(\d+)/.exec(row)?.slice(1).map(Number);
    if (hunk && line < hunk[1]) break;
    if (hunk) [was, is] = hunk;
    else if (row[0] !== "-" && is === line) return [field, place];
    else {
      was += row[0] !== "+";
      is += row[0] !== "-";
    }
  }
  return [now, line - is + was - 1];
};
const select = (field, place) => {
  const rows = field.value.split("\n");
  const from = rows.slice(0, place).reduce((sum, row) => sum + row.length + 1, 0);
  showFields(true);
  field.focus();
  field.setSelectionRange(from, from + (rows[place] ?? "").length);
  field.scrollTop = (place - 2) * Number.parseFloat(getComputedStyle(field).lineHeight);
};

main.addEventListener("click", async ({ target }) => {
  if (target.id === "apply-fix") {
    // The fix turns a diff into the whole text, which comes from Now.
    if (isFromTab(now) && /^@@ /m.test(after.value)) after.classList.add("from-tab");
    await compute({ fix: true });
    // The button is gone, so the keyboard moves to the new answer.
    element("headline").focus();
  } else if (target.dataset.line) {
    select(...find(Number(target.dataset.line)));
  } else if (target.dataset.copy) {
    copy(target, withSite(target.dataset.copy), () => "Not copied");
  }
});

// A link has its files in it. The header's link to the content is none.
const follow = () => {
  const link = location.hash.slice(1);
  if (link.length < 20) return false;
  clear();
  show();
  showFields(false);
  compute({ plan: { link } });
  return true;
};
const restore = () => {
  /** @type {Kept | undefined} */
  const kept = history.state?.plan;
  if (!kept) return false;
  isExample = false;
  ({ layers, names, settings, masking, clue } = kept);
  fields.forEach((field, index) => fill(field, ...kept.sides[index]));
  show();
  showFields(!now.value.trim() || !after.value.trim());
  compute();
  return true;
};
// An anchor starts a new entry of the history, which has no state yet.
addEventListener("hashchange", () => restore() || follow() || keep());

const startFromTab = (files) => {
  clear();
  layers = files;
  fill(now, join(files), true);
  if (files.length === 1) names.old = files[0].name;
  show();
  after.focus();
};
delete document.documentElement.dataset.awaits;
if (!restore() && !follow()) {
  if (loadFiles().length) startFromTab(loadFiles());
  if (isExample) preload(start);
  else compute();
}
