// Fetches a page's WASM module into the browser's cache before the reader opens that page.

const SIMULATOR = ["./ringside-simulator_bg.wasm", "./ringside-simulator.js"];
const WHAT_IF = ["./ringside-whatif_bg.wasm", "./ringside-whatif.js"];
const PLAN = ["./ringside-plan_bg.wasm", "./ringside-plan.js"];
const PLAYER = ["./ringside-player_bg.wasm", "./ringside-player.js"];
const SITE = new URL(".", import.meta.url).href;
/** A pointer that only crosses a link says nothing. */
const HOVER_MILLIS = 100;

/** Trunk hashes My cluster's files, and only names them in the home page. */
const clusterFiles = async () => {
  const text = document.querySelector("script[data-wasm]")?.outerHTML ?? (await (await fetch(SITE)).text());
  return [...text.matchAll(/data-(?:js|wasm)="([^"]+)"/g)].map(([, file]) => file);
};

/** @param {HTMLAnchorElement} link */
const filesFor = async ({ href, hash, pathname }) => {
  if (!href.startsWith(SITE)) return [];
  if (/^#\/(simulate|drill)/.test(hash)) return SIMULATOR;
  if (hash.startsWith("#/cluster")) return clusterFiles();
  if (href.startsWith(`${SITE}tour/`)) return PLAYER;
  if (!href.startsWith(`${SITE}whatif/`)) return [];
  return pathname.endsWith("/plan.html") ? PLAN : WHAT_IF;
};

/** The latest guess. An earlier one must not take its bandwidth. */
let current = { file: "", controller: new AbortController() };

/** @param {string[]} files */
const prefetch = async (files) => {
  if (!files.length || files[0] === current.file) return;
  current.controller.abort();
  current = { file: files[0], controller: new AbortController() };
  const { signal } = current.controller;
  // The page that needs the file reports a failure.
  await Promise.allSettled(files.map(async (file) => (await fetch(new URL(file, SITE), { priority: "low", signal })).blob()));
};

const { connection } = /** @type {{connection?: {saveData: boolean}}} */ (navigator);
if (!connection?.saveData && window === top) {
  let timer = 0;
  /** @param {Event} event */
  const noteLink = ({ target }) => {
    clearTimeout(timer);
    const link = target instanceof Element ? target.closest("a") : null;
    if (link instanceof HTMLAnchorElement) timer = setTimeout(() => filesFor(link).then(prefetch, () => {}), HOVER_MILLIS);
  };
  addEventListener("pointerover", noteLink);
  addEventListener("focusin", noteLink);
  addEventListener("click", () => clearTimeout(timer));
  addEventListener("input", ({ target }) => target instanceof Element && target.id === "home-paste" && clusterFiles().then(prefetch));

  // On the home page, the connection is idle once the figure's module has arrived.
  new PerformanceObserver(async (entries, observer) => {
    if (!entries.getEntries().some(({ name }) => name.endsWith(".wasm"))) return;
    observer.disconnect();
    const isHome = () => document.documentElement.dataset.page === "home";
    if (!isHome() || current.file) return;
    await prefetch(PLAYER);
    if (isHome() && current.file === PLAYER[0]) prefetch(SIMULATOR);
  }).observe({ type: "resource", buffered: true });
}
