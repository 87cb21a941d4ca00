// Lets readers put their own names into commands. A change in one command fills all of them.

import { all, create } from "./dom.js";
import { load, store } from "./tab-files.js";

const NAMESPACE = "NAMESPACE";
const KUBERNETES_NAME = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** A name must not become shell syntax, but some placeholders stand for a path, an address or a label. */
const UNSAFE = /[^\p{L}\p{N}_.:/@~+=,%-]/gu;

/** @type {Map<string, string>} What the reader has typed for each placeholder. */
const typed = new Map();
/** @type {WeakMap<HTMLElement, string>} What each field shows until the reader types a name. */
const guesses = new WeakMap();

/** @param {HTMLElement} field */
const refill = (field) => {
  const text = typed.get(field.dataset.name ?? "") || (guesses.get(field) ?? "");
  // Writing the same text again would move the caret.
  if (field.textContent !== text) field.textContent = text;
};

/** @param {string} name */
const fieldsFor = (name) => all(document, `.own-name[data-name=${name}]`, HTMLElement).filter((field) => guesses.has(field));

// Only the namespace outlasts the page, because the next page's commands may be about another pod.
const recallNamespace = () => {
  const namespace = load("namespace");
  if (KUBERNETES_NAME.test(namespace)) typed.set(NAMESPACE, namespace);
  else typed.delete(NAMESPACE);
  fieldsFor(NAMESPACE).forEach(refill);
};
recallNamespace();
// The Back button restores a page without running its scripts again.
addEventListener("pageshow", ({ persisted }) => persisted && recallNamespace());

/** @param {KeyboardEvent} event */
const refuseEnter = (event) => event.key === "Enter" && event.preventDefault();

/** @this {HTMLElement} */
function takeName() {
  const name = this.dataset.name ?? "";
  const text = (this.textContent ?? "").replaceAll(UNSAFE, "");
  if (this.textContent !== text) {
    this.textContent = text;
    if (document.activeElement === this) getSelection()?.collapse(this, this.childNodes.length);
  }
  typed.set(name, text);
  if (name === NAMESPACE) store("namespace", KUBERNETES_NAME.test(text) ? text : "");
  for (const other of fieldsFor(name)) if (other !== this) refill(other);
}

/** @this {HTMLElement} */
function leaveField() {
  refill(this);
}

/**
 * My cluster uses a field again for another placeholder, so calling this twice adds no second listener.
 * @param {HTMLElement} field Its `data-name` is the placeholder.
 * @param {string} [label]
 * @param {string} [guess]
 */
export const makeEditable = (field, label, guess = field.textContent ?? "") => {
  const ariaLabel = label ?? `Your ${field.dataset.name?.replace("YOUR_", "").toLowerCase()}`;
  Object.assign(field, { role: "textbox", ariaLabel, autocapitalize: "off", spellcheck: false });
  field.setAttribute("contenteditable", "plaintext-only");
  guesses.set(field, guess);
  if (document.activeElement !== field) refill(field);

  field.addEventListener("keydown", refuseEnter);
  field.addEventListener("input", takeName);
  field.addEventListener("blur", leaveField);
};

/**
 * @param {HTMLElement} code
 * @param {RegExp} words It has one group, around all words that become fields.
 * @param {Record<string, {name: string, label?: string}>} meanings The placeholder of each word that is an example, such as `loki`.
 */
export const addFields = (code, words, meanings = {}) => {
  /** @param {string} word */
  const createField = (word) => {
    const field = create("span", { className: "own-name" }, word);
    field.dataset.name = meanings[word]?.name ?? word;
    makeEditable(field, meanings[word]?.label);
    return field;
  };
  const parts = (code.textContent ?? "").split(words);
  code.replaceChildren(...parts.map((part, index) => (index % 2 ? createField(part) : part)));
};

/**
 * @param {string} text
 * @param {RegExp} names It has one group, around all placeholders.
 */
export const withOwnNames = (text, names) =>
  text
    .split(names)
    .map((part, index) => (index % 2 ? typed.get(part) || part : part))
    .join("");

export const ownNames = () => Object.fromEntries(typed);

/**
 * What a command has for a placeholder. A guess may come from a cluster or a link, so it is trusted no more than what is typed.
 * @param {string} name
 * @param {string} guess
 */
export const nameFor = (name, guess) => typed.get(name) || safeGuess(name, guess);

/**
 * @param {string} name
 * @param {string} guess
 */
export const safeGuess = (name, guess) => (guess && !guess.match(UNSAFE) ? guess : name);

/**
 * Takes a name that the reader has typed on another page.
 * @param {string} name
 * @param {string} text
 */
export const adoptName = (name, text) => {
  if (!text.match(UNSAFE)) typed.set(name, text);
};

export const forgetNames = () => {
  typed.clear();
  store("namespace", "");
};
