// Stands in for a WASM module's script while `make serve` builds that module. Until then, the module's own file is empty.

const POLL_MILLIS = 2000;

/**
 * Says that the page is being built, and reloads it when it is.
 * @returns {Promise<never>}
 */
export default function start() {
  const notice = document.getElementById("boot")?.lastElementChild;
  if (notice) notice.textContent = "This page is still being built. It loads when it is ready.";
  setInterval(reloadIfBuilt, POLL_MILLIS);
  return new Promise(() => {});
}

/** @returns {Promise<void>} */
async function reloadIfBuilt() {
  const script = import.meta.url;
  const response = await fetch(script.replace(/\.js$/, "_bg.wasm"), { cache: "reload" });
  const module = await response.blob();
  if (!response.ok || module.size === 0) return;

  // Otherwise the browser might take this placeholder from its cache.
  await (await fetch(script, { cache: "reload" })).blob();
  location.reload();
}
