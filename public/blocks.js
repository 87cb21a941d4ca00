// Turns fenced blocks of Markdown pages into figures: `ringside`, `ringside-predict` and `ringside-log`. One script line is
// enough, whatever tool wrote the page. docs/embedding.md describes the blocks.

import "./ringside.js";
import { predict } from "./predict.js";

const ATTRIBUTES = customElements.get("ringside-figure").observedAttributes;

const sheet = new CSSStyleSheet();
sheet.replaceSync(`
  :has(+ .ringside-made) { display: none !important; }
  .ringside-made { margin: 1em 0; }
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

const pair = (line) => {
  const found = line.match(/^\s*([^:]+?)\s*:\s*(.*?)\s*$/);
  if (!found) throw new Error(`"${line.trim()}" isn't a line such as "scenario: zone-outage"`);
  return found.slice(1);
};

const unknown = (key, allowed) => new Error(`There is no key "${key}". These are: ${allowed.join(", ")}.`);

/** `1m30s` in seconds. */
const seconds = (time) => {
  const units = { h: 3600, m: 60, s: 1, ms: 0.001 };
  if (!/^(\d+(\.\d+)?(ms|h|m|s))+$/.test(time)) throw new Error(`"${time}" isn't a time such as 1m30s`);
  return [...time.matchAll(/([\d.]+)(ms|h|m|s)/g)].reduce((sum, [, count, unit]) => sum + count * units[unit], 0);
};

/** An action in words or as JSON, as JSON. */
const command = (text) => {
  try {
    return JSON.stringify(text.startsWith("{") ? JSON.parse(text) : text);
  } catch {
    throw new Error(`"${text}" isn't a command such as {"kill": {"pod": "ingester-1"}}`);
  }
};

const figureOf = (lines) => {
  const figure = document.createElement("ringside-figure");
  // Each action stays on its line, so that an error can name it.
  const actions = [];
  for (const [index, line] of lines.entries()) {
    if (!line.trim()) continue;
    const [key, value] = pair(line);
    if (key === "do") actions[index] = value;
    else if (key === "wait") actions[index] = `wait ${value}`;
    else if (!ATTRIBUTES.includes(key)) throw new Error(`Line ${index + 1}: ${unknown(key, [...ATTRIBUTES, "wait"]).message}`);
    else if (figure.hasAttribute(key)) throw new Error(`"${key}" is there twice`);
    else figure.setAttribute(key, value);
  }
  if (actions.length > 0) figure.setAttribute("do", actions.join("\n"));
  return figure;
};

/** A question about the figure before it. */
const question = (allLines, block) => {
  const lines = allLines.filter((line) => line.trim());
  const before = (figure) => figure.compareDocumentPosition(block) & Node.DOCUMENT_POSITION_FOLLOWING;
  const figure = [...document.querySelectorAll("ringside-figure")].findLast(before);
  if (!figure) throw new Error("A question needs a figure before it: a block `ringside`");
  const plan = { ask: "", do: [], wait: 0, claims: [] };
  const fieldset = make("fieldset", "", make("legend", lines[0]));
  const button = make("button", "See");
  button.disabled = true;
  for (const line of lines.slice(1)) {
    if (line.startsWith("- ")) {
      const [claim, text] = pair(line.slice(2));
      const [, is, scenario, t] = claim.match(/^(.+?) in (\S+) at (\S+)$/) ?? [null, claim];
      plan.claims.push({ is, scene: scenario && { scenario, t } });
      const choice = Object.assign(make("input"), { type: "radio", name: "choice" });
      const reason = Object.assign(make("div"), { className: "reason", hidden: true });
      fieldset.append(make("label", "", choice, make("span", text)), reason);
    } else if (plan.claims.length > 0) {
      fieldset.lastChild.append(`${line.trim()} `);
    } else {
      const [key, value] = pair(line);
      if (key === "button") button.textContent = value;
      else if (key === "ask") plan.ask = value;
      else if (key === "do") plan.do.push(command(value));
      else if (key === "wait") plan.wait += seconds(value);
      else throw unknown(key, ["button", "ask", "do", "wait"]);
    }
  }
  if (!plan.ask || plan.claims.length < 2) throw new Error("A question needs a line `ask: …` and 2 choices, `- ANSWER: TEXT`");
  const status = make("p");
  status.role = "status";
  const form = make("form", "", fieldset, button, status);
  predict(form, plan, figure);
  return form;
};

let messages;
/** What a log line means: the longest pattern of the catalogue that fits. `{name}` is a word, `{}` anything. */
const meaning = async (line) => {
  messages ??= fetch(new URL("./messages.json", import.meta.url)).then((answer) => answer.json());
  const all = await messages;
  const find = (text) => {
    const fits = ([pattern, , needs]) => {
      const source = pattern.replace(/[.*+?()|[\]\\]/g, "\\$&").replaceAll("{}", ".*?").replace(/\{\w+\}/g, "\\S+");
      return new RegExp(source, "i").test(text) && needs.every((key) => line.includes(` ${key}=`));
    };
    return all.filter(fits).sort(([one], [other]) => other.length - one.length)[0]?.[1];
  };
  // The error after a message may have a meaning of its own.
  const message = line.match(/ msg=("(?:\\.|[^"])*"|\S+)/)?.[1].replace(/^"|"$/g, "");
  return (message && find(message)) ?? find(line) ?? "";
};

/** What a pod logs, each line with what it means. */
const log = (lines) => {
  const own = { pod: "", only: "" };
  const rest = lines.map((line) => {
    const [key, value] = line.trim() ? pair(line) : [];
    if (!Object.hasOwn(own, key)) return line;
    own[key] = value;
    return "";
  });
  if (!own.pod) throw new Error("A log needs a line `pod: …`");
  const figure = figureOf([...rest, "play: click"]);
  const list = make("ol");
  const write = async () => {
    figure.hidden = true;
    list.append(figure);
    const refused = new Promise((_, fail) => figure.addEventListener("error", ({ detail }) => fail(new Error(detail.message))));
    const told = await Promise.race([figure.ask(`log ${own.pod}`).then((told) => told ?? new Promise(() => {})), refused]);
    const wanted = own.only.split(", ");
    for (const line of told.split("\n").filter((line) => line && wanted.some((word) => line.includes(word)))) {
      const [, at, text] = line.match(/^(\S+) (.*)$/);
      const code = make("code", text.replace(/\b(ts|caller)=\S+ /g, ""));
      list.append(make("li", `${at} s `, code, make("br"), await meaning(text)));
    }
    if (!list.querySelector("li")) throw new Error(`${own.pod} logs nothing with "${own.only}"`);
    figure.remove();
  };
  const sight = new IntersectionObserver((seen) => {
    if (!seen.some((one) => one.isIntersecting)) return;
    sight.disconnect();
    write().catch((error) => list.replaceChildren(make("li", "", refusal(error))));
  }, { rootMargin: "50%" });
  sight.observe(list);
  return list;
};

const refusal = (error) => {
  const line = make("p", `This block can't be shown. ${error.message ?? error}`);
  line.role = "alert";
  return line;
};

const KINDS = { ringside: figureOf, "ringside-predict": question, "ringside-log": log };
/** Tools name the language of a block in many ways: `language-ringside`, `highlight-ringside`, `ringside`. */
const kindOf = (element) => {
  const names = [...element.classList].map((name) => name.replace(/^(language|lang|highlight)-/, ""));
  return KINDS[names.find((name) => Object.hasOwn(KINDS, name))];
};

const sourceOf = (block) => block.querySelector("code") ?? block;

/** The lines of a block. Some tools end them with an element. */
const linesOf = (block) => {
  const copy = sourceOf(block).cloneNode(true);
  for (const end of copy.querySelectorAll("br")) end.replaceWith("\n");
  return copy.textContent.split("\n");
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
  for (const found of document.querySelectorAll('[class*="ringside"]')) {
    const kind = kindOf(found);
    const block = found.closest("pre") ?? found;
    if (!kind || [...made.keys()].some((one) => one.contains(block))) continue;
    // Another copy of this script has it. The two would displace each other's results for ever.
    if (block.closest(":has(+ .ringside-made)")) continue;
    let result;
    try {
      result = kind(linesOf(block), block);
    } catch (error) {
      result = refusal(error);
    }
    result.classList.add("ringside-made");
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
