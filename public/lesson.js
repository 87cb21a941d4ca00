// A lesson: the figure follows the text, and readers predict what will happen before they see it.

import { predict, show } from "./predict.js";

const figure = document.querySelector("ringside-figure");
const lesson = document.querySelector("[data-lesson]").dataset.lesson;
const steps = [...document.querySelectorAll(".lesson-step")];
let shown = steps[0];
let soon;
const follow = (step) => {
  for (const one of steps) one.classList.toggle("current", one === step);
  // A step without a figure continues with the previous one.
  const own = steps.slice(0, steps.indexOf(step) + 1).findLast((one) => one.dataset.figure);
  if (own && own !== shown) {
    shown = own;
    show(figure, JSON.parse(own.dataset.figure));
  }
  if (step === steps.at(-1)) remember();
};

/** Remembers in this browser which lessons were read to the end. */
const remember = () => {
  try {
    const read = new Set(JSON.parse(localStorage.getItem("ringside-read") ?? "[]"));
    localStorage.setItem("ringside-read", JSON.stringify([...read.add(lesson)]));
  } catch {
    // Without storage, nothing is remembered.
  }
};

const isNarrow = matchMedia("(max-width: 900px)");
const sight = new IntersectionObserver(
  (seen) => {
    const step = seen.findLast((one) => one.isIntersecting)?.target;
    // On a high screen, the second step is in the middle from the start.
    if (!step || scrollY === 0) return;
    // Scrolling past a step should not start its figure.
    clearTimeout(soon);
    soon = setTimeout(follow, 150, step);
  },
  { rootMargin: isNarrow.matches ? "-62% 0px -30% 0px" : "-42% 0px -48% 0px" },
);
// At the top of the page is the first step. On leaving it, the observer looks anew.
let isAtTop = scrollY === 0;
if (isAtTop) follow(steps[0]);
addEventListener("scroll", () => {
  if (isAtTop === (scrollY === 0)) return;
  isAtTop = !isAtTop;
  clearTimeout(soon);
  if (isAtTop) return follow(steps[0]);
  sight.disconnect();
  steps.forEach((step) => sight.observe(step));
});
for (const step of steps) {
  sight.observe(step);
  // A reader who uses a step is there, wherever it is on the screen.
  step.addEventListener("focusin", () => {
    clearTimeout(soon);
    follow(step);
  });
}

for (const form of document.querySelectorAll(".predict")) {
  form.nextElementSibling.remove(); // The answer for readers without this script.
  predict(form, JSON.parse(form.dataset.plan), figure);
}

// A meaning opens beside its word.
for (const word of document.querySelectorAll(".word")) {
  word.popoverTargetElement?.addEventListener("beforetoggle", ({ target }) => {
    const { left, bottom } = word.getBoundingClientRect();
    const room = innerWidth - Math.min(512, innerWidth - 32) - 16;
    Object.assign(target.style, { inset: "auto", left: `${Math.max(16, Math.min(left, room))}px`, top: `${bottom + 6}px` });
  });
}

for (const form of document.querySelectorAll(".stream")) {
  const field = form.querySelector("input");
  const status = form.querySelector("[role=status]");
  const trace = async () => {
    try {
      await figure.trace(field.value);
      const [key, copies] = [await figure.ask("key"), await figure.ask("copies")];
      status.textContent = `Its place is ${Number(key).toLocaleString("en")}, and it goes to ${copies}.`;
      field.ariaInvalid = "false";
    } catch (error) {
      status.textContent = error.message ?? error;
      field.ariaInvalid = "true";
    }
  };
  form.addEventListener("submit", (event) => event.preventDefault());
  field.addEventListener("input", trace);
  field.addEventListener("focus", trace, { once: true });
}

for (const form of document.querySelectorAll(".losses")) {
  const { ingesters, lost } = form.elements;
  const rows = form.nextElementSibling.querySelectorAll("tbody tr");
  const tell = () => {
    lost.max = Math.min(6, ingesters.value);
    for (const slider of [ingesters, lost]) slider.previousElementSibling.value = slider.value;
    const share = rows[ingesters.value - ingesters.min].cells[lost.value].textContent;
    const queries = lost.value > 1 ? "Every query for recent logs fails" : "Queries work, with no spare";
    form.querySelector("[role=status]").textContent = `${queries}. Pushes fail for ${share} of the streams.`;
  };
  form.addEventListener("input", tell);
  tell();
}
