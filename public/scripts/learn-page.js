// Learn's front page: ticks what was read, and keeps the main button on the first unread part of the path.

import { all, one } from "./dom.js";
import { readLessons } from "./progress.js";

/** The drills keep their results here (crates/web/simulate-page/src/drill/session.rs). */
const DRILLS_KEY = "ringside-drills";

const button = one(document, ".path .primary", HTMLElement);

const hasAnsweredDrill = () => {
  try {
    return Boolean(localStorage.getItem(DRILLS_KEY));
  } catch {
    return false;
  }
};

const showProgress = () => {
  const names = readLessons();
  for (const link of all(document, "a[data-lesson], a[data-tour], a[data-drill]", HTMLElement)) {
    const name = link.dataset.lesson ?? link.dataset.tour;
    link.classList.toggle("read", name ? names.includes(name) : hasAnsweredDrill());
  }

  const next = document.querySelector(".path a:not(.read) .length");
  if (document.querySelector(".path .read")) button.textContent = "Continue";
  if (!next) button.remove();
  else if (!next.contains(button)) next.append(button);
  one(document, ".path-finished", HTMLElement).hidden = Boolean(next);
};

showProgress();
// The Back button restores a page without running its scripts again, and a part may be read in another tab.
for (const type of ["pageshow", "storage"]) addEventListener(type, showProgress);
