// The tab's cluster and its files, in the session storage. Without storage, and in an iframe, they last as long as the page.

/** @typedef {{name: string, text: string}} TextFile */
/**
 * What crates/features/whatif/src/files/ keeps: only Loki's parts of the files, with secrets masked.
 * @typedef {object} TabFiles
 * @property {{files: TextFile[]}[]} installations
 * @property {number | null} chosen
 * @property {string} chart
 * @property {boolean} isExample
 * @property {boolean} isAsking Whether a question takes the place of the answer.
 * @property {string | null} hint What to paste as its answer.
 * @property {string | null} names The pattern of the ingesters' names.
 * @property {unknown} finding The words of one that stops Loki.
 * @property {Record<string, string>} html The list of files and the findings, by ID.
 * @property {string} markdown The findings.
 */
/** @typedef {"cluster" | "outline" | "files" | "aside" | "namespace" | "ring" | "tour"} Entry The first is a `TabCluster` (crates/features/simulator/src/setup/tab_cluster.rs). */

const isEmbedded = "embedded" in document.documentElement.dataset;
/** @type {Map<Entry, string>} */
const unstored = new Map();

/** @param {Entry} entry */
export const load = (entry) => {
  try {
    return unstored.get(entry) ?? ((!isEmbedded && sessionStorage.getItem(`ringside-${entry}`)) || "");
  } catch {
    return "";
  }
};

/**
 * @param {Entry} entry
 * @param {string} text
 */
export const store = (entry, text) => {
  unstored.set(entry, text);
  if (isEmbedded) return;
  try {
    // If the new text is too large, the old one must not pass for it.
    sessionStorage.removeItem(`ringside-${entry}`);
    if (text) sessionStorage.setItem(`ringside-${entry}`, text);
    unstored.delete(entry);
  } catch {
    // This page still has it.
  }
};

/** @param {Entry} entry */
export const isStored = (entry) => !unstored.has(entry);

/** @returns {TabFiles | null} */
export const loadTab = () => JSON.parse(load("files") || "null");

/** The cluster from the reader's files and answers, without any trial, as a query string. It is empty if there is none. */
export const loadOwnCluster = () => new URLSearchParams(load("cluster")).get("own") ?? "";

/** @param {string} block The tour of the reader's own cluster. */
export const storeOwnTour = (block) => store("tour", String(new URLSearchParams({ cluster: loadOwnCluster(), block })));

/** It is empty once the tab has another cluster. */
export const loadOwnTour = () => {
  const stored = new URLSearchParams(load("tour"));
  return (loadOwnCluster() && stored.get("cluster") === loadOwnCluster() && stored.get("block")) || "";
};

/** @type {Entry[]} */
const OF_FILES = ["cluster", "outline", "files"];

/** A link can open an example's files, which must not cost the reader their own. */
export const setFilesAside = () => {
  if (loadOwnCluster()) store("aside", JSON.stringify(OF_FILES.map(load)));
};

export const restoreFiles = () => {
  /** @type {string[]} */
  const texts = JSON.parse(load("aside") || "[]");
  texts.forEach((text, index) => store(OF_FILES[index], text));
  store("aside", "");
};

/** @returns {TextFile[]} Those of the reader's own cluster, in the order of their layers. */
export const loadFiles = () => {
  const tab = loadTab();
  if (!tab || tab.chosen === null || !loadOwnCluster()) return [];
  return tab.installations[tab.chosen].files.map(({ name, text }) => ({ name, text }));
};

/** What the reader gave as the chart of those files, such as `loki-6.55.0`. */
export const loadChart = () => (loadOwnCluster() && loadTab()?.chart) || "";
