// The tab's cluster and its files, in the session storage. Without storage, and in an iframe, they last as long as the page.

/** @typedef {{name: string, text: string}} TextFile */
/**
 * What crates/whatif/src/files/ keeps: only Loki's parts of the files, with secrets masked.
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
/** @typedef {"cluster" | "outline" | "files" | "namespace"} Entry Simulate also uses the first (crates/browser/src/handover.rs). */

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

/** An example, a link or a run in Simulate can take the place of the files' cluster. */
export const isFromFiles = () => {
  const cluster = new URLSearchParams(load("cluster"));
  return cluster.has("as_read") && cluster.get("as_read") === cluster.get("unedited");
};

/** @returns {TextFile[]} Those of the reader's own cluster, in the order of their layers. */
export const loadFiles = () => {
  const tab = loadTab();
  if (!tab || tab.isExample || tab.chosen === null || !isFromFiles()) return [];
  return tab.installations[tab.chosen].files.map(({ name, text }) => ({ name, text }));
};

/** What the reader gave as the chart of those files, such as `loki-6.55.0`. */
export const loadChart = () => (isFromFiles() && loadTab()?.chart) || "";
