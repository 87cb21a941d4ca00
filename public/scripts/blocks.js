// Turns fenced blocks of Markdown pages into figures: `ringside`, `ringside-predict` and `ringside-log`. One script line is
// enough, whatever tool wrote the page. docs/embedding.md describes the blocks. This script only finds them; the figure's
// program reads their text.

import "./ringside.js";
import { predict } from "./predict.js";

const sheet = new CSSStyleSheet();
sheet.replaceSync(`
  :has(+ .ringside-made) { display: none !important; }
  .ringside-made { margin: 1em 0; }
  .ringside-made .ringside-waiting { display: grid; place-content: center; justify-items: center; gap: 1em; height: 100%; min-height: 280px; margin: 0; opacity: 0.7; }
  .ringside-waiting::before { content: ""; width: 96px; height: 96px; border: 14px solid; border-radius: 50%; opacity: 0.15; }
  .ringside-made fieldset { margin: 0 0 0.75em; padding: 0; border: 0; min-width: 0; }
  .ringside-made legend { padding: 0; font-weight: 600; }
  .ringside-made label { display: flex; gap: 0.6em; align-items: baseline; margin-top: 0.5em; padding: 0.5em 0.75em; border: 1px solid; border-radius: 8px; cursor: pointer; }
  .ringside-made label.right { font-weight: 600; box-shadow: inset 0 0 0 1px; }
  .ringside-made label.chosen:not(.right) { text-decoration: line-through; }
  .ringside-made .said { margin-left: auto; }
  .ringside-made .reason { padding: 0.4em 0.75em 0; }
  .ringside-made button { padding: 0.5em 1em; font: inherit; color: inherit; background: none; border: 1px solid; border-radius: 8px; cursor: pointer; }
  .ringside-made button:disabled { opacity: 0.5; cursor: default; }
  ol.ringside-made { padding: 0; list-style: none; }
  ol.ringside-made li { margin: 0.5em 0 !important; overflow-wrap: anywhere; }`);
document.adoptedStyleSheets.push(sheet);

const make = (tag, text = "", ...inside) => {
  const element = document.createElement(tag);
  element.textContent = text;
  element.append(...inside);
  return element;
};

const figureOf = (text, kind) => {
  const waiting = Object.assign(make("p", "Simulating a Loki cluster…"), { className: "ringside-waiting" });
  const figure = make(customElements.get("ringside-block") ? "ringside-block" : "ringside-figure", "", waiting);
  // The lines only show beside an error.
  figure.addEventListener("error", () => waiting.replaceWith(make("pre", text)));
  figure.setBlock(kind, text);
  return figure;
};

/** A question about the figure before it. */
const question = (text, _, block) => {
  const before = (figure) => figure.compareDocumentPosition(block) & Node.DOCUMENT_POSITION_FOLLOWING;
  const figure = [...document.querySelectorAll(":is(ringside-figure, ringside-block):not([hidden])")].findLast(before);
  if (!figure) throw new Error("A question needs a figure before it: a block `ringside`");
  const form = make("form");
  const write = (quiz) => {
    if (!quiz) throw new Error("The figure before it doesn't run.");
    const fieldset = make("fieldset", "", make("legend", quiz.question));
    for (const { text, explanation } of quiz.choices) {
      const choice = Object.assign(make("input"), { type: "radio", name: "choice" });
      const reason = Object.assign(make("div", explanation), { className: "reason", hidden: true });
      fieldset.append(make("label", "", choice, make("span", text)), reason);
    }
    form.append(fieldset, Object.assign(make("button", quiz.button), { disabled: true }), Object.assign(make("p"), { role: "status" }));
    predict(form, quiz, figure, (claim, answer) => figure.readBlock("holds", claim, answer));
  };
  figure.readBlock("quiz", text).then(write).catch((error) => form.replaceChildren(refusal(error)));
  return form;
};

let messages;
/** What a pod logs, each line with what it means. */
const log = (text, kind) => {
  const figure = Object.assign(figureOf(text, kind), { hidden: true });
  figure.setAttribute("play", "click");
  const list = make("ol", "", figure);
  const fail = (error) => list.replaceChildren(make("li", "", refusal(error)));
  const write = (lines) => {
    for (const [seconds, line, meaning] of lines ?? []) {
      const code = make("code", line.replace(/\b(ts|caller)=\S+ /g, ""));
      list.append(make("li", `${seconds.toFixed(1)} s `, code, make("br"), meaning ?? ""));
    }
    figure.remove();
  };
  figure.addEventListener("error", ({ detail }) => fail(detail));
  messages ??= fetch(new URL("./messages.json", import.meta.url)).then((answer) => answer.text());
  messages.then((all) => figure.readBlock("log", text, all)).then(write).catch(fail);
  return list;
};

const refusal = (error) => {
  const line = make("p", `This block can't be shown. ${error.message ?? error}`);
  line.role = "alert";
  return line;
};

const KINDS = { ringside: figureOf, "ringside-predict": question, "ringside-log": log };
/** Tools name the language of a block in many ways: `language-ringside`, `highlight-ringside`, `ringside`, or in `data-language`. */
const kindOf = (element) => {
  const names = [...element.classList].map((name) => name.replace(/^(language|lang|highlight)-/, ""));
  return [...names, element.dataset.language ?? ""].map((name) => name.toLowerCase()).find((name) => Object.hasOwn(KINDS, name));
};

const sourceOf = (block) => block.querySelector("code") ?? block;

/** The text of a block. Some tools end its lines with an element, and Starlight puts each into one. */
const textOf = (block) => {
  const copy = sourceOf(block).cloneNode(true);
  for (const end of copy.querySelectorAll("br")) end.replaceWith("\n");
  for (const line of copy.querySelectorAll(".ec-line")) line.replaceWith(`${(line.querySelector(".code") ?? line).textContent.trimEnd()}\n`);
  return copy.textContent;
};

/** What was made of each block, and from which text. */
const made = new Map();

/**
 * Shows `result` in place of `block`, whose markup stays as it is. A framework may take over the page at any time, and
 * pairs its nodes with the page's by walking `nextSibling`. One node too many would shift all later pairs, so that walk
 * passes over ours.
 */
const cover = (block, result) => {
  const next = () => Reflect.get(Node.prototype, "nextSibling", block);
  Object.defineProperty(block, "nextSibling", { configurable: true, get: () => (next() === result ? result.nextSibling : next()) });
  block.after(result);
};

const scan = () => {
  for (const [block, { result, text }] of made) {
    // A framework may also move a block, or use it again for another text.
    if (block.isConnected && block.nextElementSibling === result && sourceOf(block).textContent === text) continue;
    result.remove();
    made.delete(block);
  }
  for (const found of document.querySelectorAll('[class*="ringside" i], [data-language^="ringside" i]')) {
    const kind = kindOf(found);
    const block = found.closest(".expressive-code") ?? found.closest("pre") ?? found;
    if (!kind || [...made.keys()].some((one) => one.contains(block))) continue;
    // Another copy of this script has it. The two would displace each other's results for ever.
    if (block.closest(":has(+ .ringside-made)")) continue;
    let result;
    try {
      result = KINDS[kind](textOf(block), kind, block);
    } catch (error) {
      result = refusal(error);
    }
    // Starlight leaves elements with the second class unstyled.
    result.classList.add("ringside-made", "not-content");
    made.set(block, { result, text: sourceOf(block).textContent });
    cover(block, result);
  }
};

// Some tools change pages without loading them, and some take over the page's elements once it has loaded.
const start = () => {
  scan();
  new MutationObserver(scan).observe(document.body, { childList: true, subtree: true, characterData: true });
};
if (document.readyState === "complete") start();
else addEventListener("load", start);
