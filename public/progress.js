// Remembers in this browser which lessons were read to the end, and marks the links to them.

const KEY = "ringside-read";

/** @returns {string[]} */
const readLessons = () => {
  try {
    return [...JSON.parse(localStorage.getItem(KEY) ?? "[]")];
  } catch {
    return []; // Without storage, no lesson is marked.
  }
};

for (const name of readLessons()) document.querySelector(`a[data-lesson="${CSS.escape(name)}"]`)?.classList.add("read");

const lesson = document.querySelector("main")?.dataset.lesson;
const lastStep = [...document.querySelectorAll(".lesson-step")].at(-1);
if (lesson && lastStep) {
  new IntersectionObserver((changes) => {
    if (!changes.some((change) => change.isIntersecting)) return;
    try {
      localStorage.setItem(KEY, JSON.stringify([...new Set(readLessons()).add(lesson)]));
    } catch {
      // Without storage, nothing is remembered.
    }
  }).observe(lastStep);
}
