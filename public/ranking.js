// Finds the entries of the search index that fit a text: a few words, a question, or a line from a log.

/** @typedef {[title: string, address: string, subtitle: string, furtherWords: string, kind: string]} IndexItem */
/** @typedef {{ title: string, address: string, subtitle: string, kind: string, fields: string[][] }} Entry */

const MAX_RESULTS = 8;
/** A pasted log may be long, and its start says enough. */
const MAX_WORDS = 40;
/** A result has at least this share of the best one's score. */
const MIN_RELATIVE_SCORE = 0.3;
/** What a word counts in an entry's title, subtitle and further words. */
const FIELD_WEIGHTS = [1, 0.6, 0.25];
/** For a title that has the text exactly as it was typed. */
const PHRASE_WEIGHT = 1.3;
/** @type {Record<string, number>} */
const KIND_WEIGHTS = { Error: 1.35, Answer: 1.15, Message: 0.75, Manual: 0.8 };
const STOP_WORDS = new Set(
  "a an and are at be but by can do does for from has have how i if in into is it its my of on or so that the their then there this to up was what when which who why will with level msg ts caller err".split(" "),
);

/** @param {string} text */
const splitWords = (text) =>
  text
    .toLowerCase()
    .split(/[^\p{L}\p{N}_]+/u)
    .flatMap((word) => (word.includes("_") ? [word, ...word.split("_")] : word))
    .filter((word) => word.length > 1);

/** @param {string[]} words */
const withoutStopWords = (words) => (words.every((word) => STOP_WORDS.has(word)) ? words : words.filter((word) => !STOP_WORDS.has(word)));

/**
 * @param {IndexItem} item
 * @returns {Entry}
 */
export const toEntry = ([title, address, subtitle, furtherWords, kind]) => ({
  title,
  address,
  subtitle,
  kind,
  fields: [withoutStopWords(splitWords(title)), splitWords(subtitle), splitWords(furtherWords)],
});

/**
 * Whether at most `limit` letters were added, left out, changed or swapped.
 * @param {string} a
 * @param {string} b
 * @param {number} limit
 * @returns {boolean}
 */
const isWithinEdits = (a, b, limit) => {
  if (a === b) return true;
  if (limit === 0 || Math.abs(a.length - b.length) > limit) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at];
  const skips = [[1, 1], [1, 0], [0, 1], ...(isSwap ? [[2, 2]] : [])];
  return skips.some(([fromA, fromB]) => isWithinEdits(a.slice(at + fromA), b.slice(at + fromB), limit - 1));
};

/**
 * How well each word of the index matches a typed one, from 0 to 1. Typos are only tried for an unknown word.
 * @param {string} typed
 * @param {Set<string>} vocabulary
 */
const matchWord = (typed, vocabulary) => {
  /** @type {Map<string, number>} */
  const matches = new Map();
  const maxEdits = vocabulary.has(typed) || typed.length < 4 || /\d/.test(typed) ? 0 : typed.length < 8 ? 1 : 2;
  for (const word of vocabulary) {
    const isInflection = word.length > 3 && typed.length - word.length <= 3 && typed.startsWith(word);
    if (word === typed) matches.set(word, 1);
    else if ((typed.length > 2 && word.startsWith(typed)) || isInflection) matches.set(word, 0.85);
    else if (isWithinEdits(typed, word, maxEdits)) matches.set(word, 0.75);
  }
  return matches;
};

/**
 * The best entries, best first, and at most one for each address. `matchedWords` are their words that count as typed.
 * @param {Entry[]} entries
 * @param {string} text
 */
export const rank = (entries, text) => {
  const typedWords = withoutStopWords([...new Set(splitWords(text.slice(0, 2000)))]).slice(0, MAX_WORDS);
  const vocabulary = new Set(entries.flatMap((entry) => entry.fields.flat()));
  const results = entries.map((entry) => ({ entry, score: 0, hits: 0, titleHits: 0 }));
  /** @type {Set<string>} */
  const matchedWords = new Set();
  for (const typed of typedWords) {
    const matches = matchWord(typed, vocabulary);
    matches.forEach((_, word) => matchedWords.add(word));
    const qualities = entries.map(({ fields }) => fields.map((words) => Math.max(0, ...words.map((word) => matches.get(word) ?? 0))));
    // A word that few entries have says most.
    const rarity = Math.log(1 + entries.length / Math.max(1, qualities.filter((inFields) => inFields.some(Boolean)).length));
    qualities.forEach((inFields, index) => {
      const quality = Math.max(...inFields.map((value, field) => value * FIELD_WEIGHTS[field]));
      results[index].score += rarity * quality;
      results[index].hits += Number(quality > 0);
      results[index].titleHits += Number(inFields[0] > 0);
    });
  }
  const phrase = text.trim().toLowerCase();
  for (const result of results) {
    // A few words should all be in the entry. Of a pasted line, the entry's whole title should be in the line.
    const titleShare = Math.min(1, result.titleHits / Math.max(1, result.entry.fields[0].length));
    const typedShare = result.hits / typedWords.length;
    const coverage = Math.max(typedShare, result.titleHits > 1 ? titleShare : 0);
    result.score *= coverage < 0.5 ? 0 : coverage ** 2 * (1 + titleShare / 2) * (KIND_WEIGHTS[result.entry.kind] ?? 1);
    if (result.entry.title.toLowerCase().includes(phrase)) result.score *= PHRASE_WEIGHT;
  }
  const found = results.filter(({ score }) => score > 0).sort((a, b) => b.score - a.score);
  const close = found.filter(({ score }) => score >= found[0].score * MIN_RELATIVE_SCORE).map(({ entry }) => entry);
  const distinct = close.filter((entry, index) => close.findIndex(({ address }) => address === entry.address) === index);
  return distinct.slice(0, MAX_RESULTS).map((entry) => ({ ...entry, matchedWords }));
};
