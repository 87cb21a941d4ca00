// What the pages of What if have in common: the settings card and the Share dialog.

import { copyWithStatus } from "./clipboard.js";
import { all, one } from "./dom.js";
import { isEmbedded } from "./frame.js";

const main = one(document, "main", HTMLElement);

// Before you merge has none.
const card = main.querySelector("form.settings") ? one(main, ".settings", HTMLFormElement) : document.createElement("form");
const more = card.querySelector("#more");
/** @param {boolean} isOpen */
const showMore = (isOpen) => more && Object.assign(more, { ariaExpanded: String(isOpen), textContent: isOpen ? "Less" : "More" });
more?.addEventListener("click", () => showMore(more.ariaExpanded !== "true"));
/** A setting that isn't the usual one must not stay hidden. */
export const revealSettings = () => {
  const fields = all(card, ".rare input", HTMLInputElement);
  if (fields.some((field) => field.checked !== field.defaultChecked || field.value !== field.defaultValue)) showMore(true);
};
// A fact's editor closes like a menu.
document.addEventListener("click", (event) => {
  const fact = card.querySelector(".fact[open]");
  if (fact && !event.composedPath().includes(fact)) fact.removeAttribute("open");
});
card.addEventListener("keydown", ({ key }) => {
  const fact = card.querySelector(".fact[open]");
  if (key !== "Escape" || !fact) return;
  fact.removeAttribute("open");
  one(fact, "summary", HTMLElement).focus();
});
card.addEventListener("submit", (event) => event.preventDefault());
for (const button of all(card, ".choices button", HTMLButtonElement)) {
  button.addEventListener("click", () => {
    const field = one(button.parentElement ?? card, "input", HTMLInputElement);
    field.stepUp(Number(button.value));
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
}
// A daily volume replaces the rate, so it must go when a rate is entered.
main.querySelector("[name=megabytes]")?.addEventListener("input", () => (one(main, "[name=per_day]", HTMLInputElement).value = ""));

/**
 * Texts to copy name a site whose address is only known here.
 * @param {string} text
 */
export const withSite = (text) => text.replaceAll(main.dataset.site ?? "", new URL("..", location.href).href);

const dialog = one(document, "#share", HTMLDialogElement);
const theme = dialog.querySelector("select") ?? document.createElement("select");
const status = one(dialog, "#shared", HTMLElement);
const fields = [...all(dialog, "input", HTMLInputElement), ...all(dialog, "textarea", HTMLTextAreaElement)];
/** @type {Record<string, string>} */
let snippets = Object.fromEntries(fields.map(({ id, value }) => [id.replace("share-", ""), value]));
/** @param {Record<string, string>} texts What the Share dialog offers, by its form. */
export const offerSnippets = (texts) => {
  snippets = texts;
  // An iframe without a theme follows the reader's system.
  for (const field of fields) field.value = withSite(texts[field.id.replace("share-", "")]).replace("&amp;theme=light", theme.value && `&amp;theme=${theme.value}`);
  one(document, "#whole", HTMLAnchorElement).href = withSite(texts.link);
  const cluster = new URL(texts.link).search.slice(1);
  const wanted = new URLSearchParams({ cluster, template: main.dataset.question === "survives" ? "survives" : "incident" });
  one(dialog, "#share-editor", HTMLAnchorElement).href = `../embed/index.html#${wanted}`;
};
offerSnippets(snippets);
theme.addEventListener("change", () => offerSnippets(snippets));
one(document, "#open-share", HTMLElement).addEventListener("click", () => {
  status.textContent = "";
  dialog.showModal();
});
dialog.addEventListener("click", async ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  if (target.value === "close") dialog.close();
  const field = fields.find((field) => field === target.previousElementSibling);
  if (field) status.textContent = await copyWithStatus(field.value, () => field.select());
});

/**
 * Readers often want another answer, so the workers start when the page is idle; in an iframe, when a reader comes near.
 * @param {() => Promise<unknown>} start
 */
export const preload = (start) =>
  addEventListener(isEmbedded ? "pointermove" : "load", () => (globalThis.requestIdleCallback ?? setTimeout)(() => start().catch(() => {})), { once: true });
