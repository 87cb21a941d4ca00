// Remembers in this browser which lessons and tours were followed to the end.

const KEY = "ringside-read";

/** @returns {string[]} */
export const readLessons = () => {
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

const lesson = document.querySelector("main")?.dataset.lesson;
if (lesson) {
  const steps = [...document.querySelectorAll(".lesson-step")];
  const unseen = new Set(steps);
  const observer = new IntersectionObserver((changes) => {
    for (const change of changes) if (change.isIntersecting) unseen.delete(change.target);
    // After a link to a section, reaching the last step isn't enough.
    if (steps.slice(location.hash ? 0 : -1).every((step) => !unseen.has(step))) markFinished(lesson);
  });
  for (const step of steps) observer.observe(step);
  document.querySelector(".next-part .primary")?.addEventListener("click", () => markFinished(lesson));
}
