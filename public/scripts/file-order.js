// Guesses which of two files is the new one, for "Before you merge".

/** @typedef {{name: string, lastModified: number}} DatedFile */
/** @typedef {"names" | "dates" | "nothing"} Clue What the guess rests on. */

/** How late a word puts its file. `current` is new beside `old`, but old beside a name without any such word. */
const RANKS = /** @type {[RegExp, number][]} */ ([
  [/^(old(er)?|before|prev(ious)?|prior|orig(inal)?|bak|backup|pre|from|was|~)$/, -2],
  [/^(now|curr?|current|today|live|running|deployed|existing|main|master)$/, -1],
  [/^(new(er)?|after|next|post|to|proposed|planned|desired|target|updated?|upgraded?|changed?|modified|edited|fix(ed)?|draft|pr|copy)$/, 1],
]);

/**
 * Splits `oldValues2.yaml` into `old` and `2`.
 * @param {string} name
 * @returns {string[]}
 */
const toWords = (name) =>
  name
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .replace(/values|config|manifests?|loki|\.ya?ml/g, " ")
    .match(/[a-z]+|\d+|~/g) ?? [];

/** @param {string[]} words */
const rank = (words) => words.reduce((sum, word) => sum + (RANKS.find(([pattern]) => pattern.test(word))?.[1] ?? 0), 0);

/**
 * Positive if `a` is the newer one, and 0 if the names don't say.
 * @param {string} a
 * @param {string} b
 */
const compareNames = (a, b) => {
  const both = [a, b].map(toWords);
  const [stemA, stemB] = both.map((words) => words.filter((word) => !/^(\d+|v)$/.test(word)).join());
  const [numbersA, numbersB] = both.map((words) => words.filter((word) => /^\d/.test(word)).join());
  // Names that only differ in their numbers are versions, dates or downloads of one file.
  return rank(both[0]) - rank(both[1]) || (stemA === stemB ? numbersA.localeCompare(numbersB, "en", { numeric: true }) : 0);
};

/** Files that a checkout or a script has written together differ by less. */
const MIN_AGE_GAP_MILLIS = 2000;

/**
 * @template {DatedFile} T
 * @param {T[]} pair
 * @returns {{files: T[], clue: Clue}} The old file comes first.
 */
export const guessOrder = ([a, b]) => {
  const byNames = compareNames(a.name, b.name);
  const gap = a.lastModified - b.lastModified;
  const byDates = Math.abs(gap) < MIN_AGE_GAP_MILLIS ? 0 : gap;
  return { files: (byNames || byDates) > 0 ? [b, a] : [a, b], clue: byNames ? "names" : byDates ? "dates" : "nothing" };
};
