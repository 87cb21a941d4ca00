// The index of errors and log messages: its filter, and links to single messages.

import { all, one } from "./dom.js";

const field = one(document, "#message-filter", HTMLInputElement);
const status = one(document, "#filter-status", HTMLElement);
const rows = all(document, ".filtered", HTMLElement).map((row) => ({ row, text: `${row.querySelector("code")?.textContent} ${row.querySelector(".response")?.textContent ?? ""}`.toLowerCase() }));

field.addEventListener("input", () => {
  const words = field.value.toLowerCase().split(/\s+/).filter(Boolean);
  for (const { row, text } of rows) row.hidden = !words.every((word) => text.includes(word));
  for (const group of all(document, ".filtered-group", HTMLElement)) {
    group.hidden = !group.querySelector(".filtered:not([hidden])");
    if (!(group instanceof HTMLDetailsElement)) continue;
    group.open = words.length > 0;
    one(group, "summary .note", HTMLElement).textContent = String(group.querySelectorAll(".filtered:not([hidden])").length);
  }
  const isEmpty = rows.every(({ row }) => row.hidden);
  status.textContent = isEmpty ? "No message has all of these words. The search at the top of the page also forgives typos." : "";
});

// Not every browser opens the folds around the target of a link.
const reveal = () => {
  const target = document.getElementById(location.hash.slice(1));
  if (!target) return;
  field.value = "";
  field.dispatchEvent(new Event("input"));
  for (let fold = target.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) fold.open = true;
  target.closest("details")?.scrollIntoView();
};
addEventListener("hashchange", reveal);
reveal();
