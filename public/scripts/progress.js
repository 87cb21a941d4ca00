// Remembers in this browser which lessons and tours were followed to the end, and marks the links to them.

const KEY = "ringside-read";

/** @returns {string[]} */
const readLessons = () => {
  try {
    return [...JSON.parse(localStorage.getItem(KEY) ?? "[]")];
  } catch {
    return []; // Without storage, no lesson is marked.
  }
};

/** @param {string} name */
export const markFinished = (name) => {
  try {
    localStorage.setItem(KEY, JSON.stringify([...new Set(readLessons()).add(name)]));
  } catch {
    // Without storage, nothing is remembered.
  }
};

for (const name of readLessons().map(CSS.escape)) document.querySelector(`a[data-lesson="${name}"], a[data-tour="${name}"]`)?.classList.add("read");

const lesson = document.querySelector("main")?.dataset.lesson;
const lastStep = [...document.querySelectorAll(".lesson-step")].at(-1);
if (lesson && lastStep) {
  new IntersectionObserver((changes) => changes.some((change) => change.isIntersecting) && markFinished(lesson)).observe(lastStep);
}
