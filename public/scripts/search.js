// The search in the site's header. `/` moves the focus there, and the home page's field uses it by the event `site-search`.

import { all, create, one } from "./dom.js";

/** @typedef {import("./ranking.js").Result} Result */

const LEARN = new URL("learn/", import.meta.url);
const MAX_INLINE_RESULTS = 4;
const form = one(document, ".site-search", HTMLFormElement);
const field = one(form, "input", HTMLInputElement);
const [panel, list, nothing, status] = ["#search-panel", "#search-results", "#nothing-found", "#search-status"].map((id) => one(form, id, HTMLElement));

/** Most visits never search, so the ranking and its texts load on demand. */
const fetchFinder = async () => {
  const [{ buildIndex, rank }, response] = await Promise.all([import("./ranking.js"), fetch(new URL("search.json", LEARN))]);
  return rank.bind(null, buildIndex(await response.json()));
};
/** @type {Promise<((text: string) => Result[]) | undefined> | undefined} */
let finder;
/** Gives nothing if loading fails, and tries again the next time. */
const loadFinder = () => (finder ??= fetchFinder().catch(() => (finder = undefined)));

const options = () => all(list, "a", HTMLAnchorElement);
const activeIndex = () => options().findIndex((option) => option.ariaSelected === "true");

/** @param {number} index */
const activate = (index) => {
  options().forEach((option, place) => (option.ariaSelected = String(place === index)));
  field.setAttribute("aria-activedescendant", options()[index]?.id ?? "");
  options()[index]?.scrollIntoView({ block: "nearest" });
};

/** @param {boolean} isOpen */
const setOpen = (isOpen) => {
  panel.hidden = !isOpen;
  field.ariaExpanded = String(isOpen && !list.hidden);
  if (!isOpen) field.removeAttribute("aria-activedescendant");
};

/** @param {Result} result */
const renderResult = ({ title, address, subtitle, excerpt, kind, isMatch }) => {
  /** @param {string} text */
  const highlight = (text) => text.split(/([\p{L}\p{N}_]+)/u).map((part) => (isMatch(part) ? create("mark", {}, part) : part));
  const isMessage = ["Error", "Message"].includes(kind);
  return create(
    "a",
    { className: "found", href: new URL(address, LEARN).href },
    create(isMessage ? "code" : "span", { className: "found-title" }, ...highlight(title)),
    create("span", { className: "found-kind" }, isMessage ? "Log message" : kind),
    create("span", { className: "note" }, ...highlight((isMessage && subtitle) || excerpt)),
  );
};

/**
 * @param {Result} result
 * @param {number} index
 */
const renderOption = (result, index) => Object.assign(renderResult(result), { id: `found-${index}`, role: "option", tabIndex: -1 });

const search = async () => {
  if (!field.value.trim()) return setOpen(false);
  const find = await loadFinder();
  list.replaceChildren(...(find?.(field.value) ?? []).map(renderOption));
  const count = options().length;
  [list.hidden, nothing.hidden] = [count === 0, count > 0];
  nothing.firstChild?.replaceWith(find ? "Nothing found. Try other words, browse " : "The search didn’t load. Try again, browse ");
  status.textContent = count > 0 ? `Results: ${count}` : nothing.textContent;
  setOpen(Boolean(field.value.trim()) && form.matches(":focus-within"));
  if (!panel.hidden) activate(0);
};

field.addEventListener("input", search);
field.addEventListener("focus", () => {
  loadFinder();
  search();
});
field.addEventListener("keydown", (event) => {
  const count = options().length;
  if (event.key === "Escape") panel.hidden ? field.blur() : setOpen(false);
  else if (event.key === "ArrowDown" && count > 0) activate((activeIndex() + 1) % count);
  else if (event.key === "ArrowUp" && count > 0) activate((activeIndex() + count - 1) % count);
  else return;
  event.preventDefault();
});
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  // Enter may come before the index has loaded.
  if (panel.hidden) await search();
  options()[activeIndex()]?.click();
});
// Safari gives no focus to a link that is clicked, so the panel would close before the click.
panel.addEventListener("mousedown", (event) => event.preventDefault());
panel.addEventListener("click", () => field.blur());
form.addEventListener("focusout", ({ relatedTarget }) => {
  if (!(relatedTarget instanceof Node && form.contains(relatedTarget))) setOpen(false);
});

addEventListener("keydown", (event) => {
  const [target] = event.composedPath();
  const isTyping = target instanceof HTMLElement && (target.isContentEditable || target.matches("textarea, select, input:not([type=range], [type=radio], [type=checkbox])"));
  if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey || event.defaultPrevented) return;
  event.preventDefault();
  field.focus();
  field.select();
});
addEventListener("site-search", async (event) => {
  if (!(event instanceof CustomEvent)) return;
  const { text, results, status, ifUnknown } = event.detail;
  const find = await loadFinder();
  const found = find?.(text).slice(0, MAX_INLINE_RESULTS) ?? [];
  const exact = found.find(({ title }) => title.toLowerCase() === text.toLowerCase());
  if (!exact && ifUnknown) return ifUnknown();
  // Asking again for the same words takes the best suggestion.
  const match = exact ?? (results.hasChildNodes() && found[0]);
  if (match) return location.assign(new URL(match.address, LEARN));
  results.replaceChildren(...found.map(renderResult));
  const failure = find ? "Nothing found. Try other words," : "The search didn’t load. Try again,";
  status.textContent = found.length > 0 ? "" : `${failure} or paste whole lines from your log.`;
  results.querySelector("a")?.focus();
});
