// Ranks the site's sections for a few words, a question, or a line from a log, by BM25F.

import { stem, synonymsOf, toTerms } from "./terms.js";

/** @typedef {[title: string, address: string, subtitle: string, text: string, kind: string, keywords: string]} IndexItem */
/** @typedef {{ title: string, address: string, subtitle: string, text: string, kind: string, fields: string[][] }} Entry */
/** @typedef {{ entries: Entry[], postings: Map<string, Map<Entry, number>> }} Index For each term, its weighted count in each entry. */
/** @typedef {Entry & { excerpt: string, isMatch: (word: string) => boolean }} Result */

const MAX_RESULTS = 8;
/** A pasted log may be long, and its start says enough. */
const MAX_CHARACTERS = 1000;
/** The parts of a log line that say nothing about its message. */
const LOG_NOISE = /\b(ts|level|caller|traceID)"?[=:][^\s,]+|\d{4}-\d\d-\d\d[T ][\d:.]+Z?/g;
/** A result has at least this share of the best one's score. */
const MIN_RELATIVE_SCORE = 0.3;
/** BM25's k1 and b. */
const SATURATION = 1.6;
const LENGTH_PENALTY = 0.5;
/** What a term counts in an entry's title, subtitle, text and keywords. */
const FIELD_WEIGHTS = [3, 1.5, 0.7, 2];
/** What a synonym, a completed word or a corrected typo counts. */
const GUESS_WEIGHT = 0.75;
/** What it adds if two typed words also follow each other in the entry. */
const PAIR_WEIGHT = 0.2;
/** For a title that the typed text quotes. */
const QUOTE_WEIGHT = 2;
/** @type {Record<string, number>} Most questions are about Loki, so the pages about Ringside count least. */
const KIND_WEIGHTS = { About: 0.5, Manual: 0.65, Message: 0.7, Scenario: 0.8, Glossary: 0.85, "What if": 0.85 };

/** @param {string[]} terms */
const pairsOf = (terms) => terms.slice(1).map((term, place) => `${terms[place]} ${term}`);

/**
 * @param {IndexItem[]} items
 * @returns {Index}
 */
export const buildIndex = (items) => {
  const entries = items.map(([title, address, subtitle, text, kind, keywords]) => ({ title, address, subtitle, text, kind, fields: [title, subtitle, text, keywords].map(toTerms) }));
  /** @type {Index["postings"]} */
  const postings = new Map();
  FIELD_WEIGHTS.forEach((weight, field) => {
    const filled = entries.filter(({ fields }) => fields[field].length > 0);
    const meanLength = filled.reduce((sum, { fields }) => sum + fields[field].length, 0) / filled.length;
    for (const entry of filled) {
      const terms = entry.fields[field];
      const count = weight / (1 - LENGTH_PENALTY + (LENGTH_PENALTY * terms.length) / meanLength);
      for (const term of [...terms, ...pairsOf(terms)]) {
        const counts = postings.get(term) ?? new Map();
        postings.set(term, counts.set(entry, count + (counts.get(entry) ?? 0)));
      }
    }
  });
  return { entries, postings };
};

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
 * What else a term may mean. Only an unknown word can be unfinished or mistyped.
 * @param {Index} index
 * @param {string} typed
 */
const guessesFor = ({ postings }, typed) => {
  const synonyms = synonymsOf(typed);
  if (postings.has(typed) || synonyms.length > 0 || /\d/.test(typed)) return synonyms;
  const maxEdits = typed.length < 4 ? 0 : typed.length < 8 ? 1 : 2;
  return [...postings.keys()].filter((term) => !term.includes(" ") && (term.startsWith(typed) || isWithinEdits(typed, term, maxEdits)));
};

/**
 * Each entry's score for the term, or for the best of its guesses.
 * @param {Index} index
 * @param {string} typed
 * @param {string[]} guesses
 */
const scoreTerm = ({ entries, postings }, typed, guesses) => {
  /** @type {Map<Entry, number>} */
  const scores = new Map();
  for (const term of [typed, ...guesses]) {
    const counts = postings.get(term) ?? new Map();
    // A rare synonym of a common word says no more than that word.
    const entryCount = Math.max(counts.size, postings.get(typed)?.size ?? 0);
    const weight = Math.log((entries.length + 1) / (entryCount + 0.5)) * (term === typed ? 1 : GUESS_WEIGHT);
    for (const [entry, count] of counts) scores.set(entry, Math.max(scores.get(entry) ?? 0, (weight * count) / (count + SATURATION)));
  }
  return scores;
};

/**
 * Whether the terms are the entry's title, a fragment of its log message, or a line with that message.
 * @param {string[]} terms
 * @param {Entry} entry
 */
const quotes = (terms, { kind, title, fields: [titleTerms] }) => {
  /** @param {string[]} words */
  const spaced = (words) => ["", ...words, ""].join(" ");
  const typed = spaced(terms);
  if (!["Error", "Message"].includes(kind) || Math.min(terms.length, titleTerms.length) < 2) return typed === spaced(titleTerms);
  return spaced(titleTerms).includes(typed) || title.split("…").every((part) => typed.includes(spaced(toTerms(part))));
};

/**
 * The first paragraph. A later sentence may match better, but it may also be a fix that does harm without the
 * condition that comes before it.
 * @param {string} text
 */
const openingOf = (text) => text.split("\n", 1)[0];

/**
 * A What if page is one answer, and several of them repeat a section.
 * @param {Entry} a
 * @param {Entry} b
 */
const isSameAnswer = (a, b) => a.address === b.address || (a.kind === "What if" && b.kind === a.kind && (a.title === b.title || a.subtitle === b.subtitle));

/**
 * The best entries, best first.
 * @param {Index} index
 * @param {string} text
 * @returns {Result[]}
 */
export const rank = (index, text) => {
  const terms = toTerms(text.slice(0, MAX_CHARACTERS).replace(LOG_NOISE, " "));
  const matches = new Set(terms);
  /** @type {Map<Entry, number>} */
  const scores = new Map();
  for (const term of new Set([...terms, ...pairsOf(terms)])) {
    const isPair = term.includes(" ");
    const guesses = isPair ? [] : guessesFor(index, term);
    if (!index.postings.has(term)) guesses.forEach((guess) => matches.add(guess));
    for (const [entry, score] of scoreTerm(index, term, guesses)) scores.set(entry, (scores.get(entry) ?? 0) + score * (isPair ? PAIR_WEIGHT : 1));
  }
  // The name of a section, such as "What if", may consist of stop words.
  if (terms.length === 0) for (const entry of index.entries) if (entry.kind.toLowerCase() === text.trim().toLowerCase()) scores.set(entry, 1);
  for (const [entry, score] of scores) scores.set(entry, score * (KIND_WEIGHTS[entry.kind] ?? 1) * (quotes(terms, entry) ? QUOTE_WEIGHT : 1));

  const found = [...scores].sort((a, b) => b[1] - a[1]);
  const close = found.filter(([, score]) => score >= found[0][1] * MIN_RELATIVE_SCORE).map(([entry]) => entry);
  const distinct = close.filter((entry, place) => close.findIndex((other) => isSameAnswer(entry, other)) === place);
  return distinct.slice(0, MAX_RESULTS).map((entry) => ({ ...entry, excerpt: openingOf(entry.text), isMatch: (word) => matches.has(stem(word.toLowerCase())) }));
};
