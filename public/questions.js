// The questions of a lesson. While one is open and on screen, it has the class `asking`: the figure then waits, and
// the text below is veiled, because both would give the answer away.

import { all, one } from "./dom.js";
import { predict } from "./predict.js";

/**
 * @param {(form: HTMLFormElement) => import("./predict.js").Subject} subjectOf The figure that answers a question.
 * @param {string} rootMargin The part of the screen in which text can be read.
 * @param {() => void} onChange Called when a question comes into view, leaves it, or is closed.
 */
export const askQuestions = (subjectOf, rootMargin, onChange) => {
  const observer = new IntersectionObserver(
    (changes) => {
      for (const { target, intersectionRatio } of changes) target.classList.toggle("asking", intersectionRatio >= 0.5);
      onChange();
    },
    { rootMargin, threshold: [0, 0.5] },
  );
  for (const form of all(document, ".predict", HTMLFormElement)) {
    const skip = one(form, "[value=skip]", HTMLButtonElement);
    const close = () => {
      observer.unobserve(form);
      form.classList.remove("asking", "open");
      skip.hidden = true;
      onChange();
    };
    form.nextElementSibling?.remove(); // The answer for readers without this script.
    form.classList.add("open");
    form.addEventListener("answered", close);
    form.addEventListener("submit", () => {
      form.classList.remove("open");
      onChange();
    });
    skip.addEventListener("click", () => {
      one(form, "input", HTMLInputElement).focus();
      close();
    });
    // A reader who moves on with the keyboard has skipped it.
    form.closest("main")?.addEventListener("focusin", ({ target }) => {
      const isBelow = target instanceof Node && form.compareDocumentPosition(target) === Node.DOCUMENT_POSITION_FOLLOWING;
      if (isBelow && form.matches(".asking")) close();
    });
    predict(form, JSON.parse(form.dataset.plan ?? ""), subjectOf(form));
    observer.observe(form);
  }
};
