// Runs one of the site's WASM modules without a page: src/web/worker.rs listens.
const failed = reason => postMessage(["failed", String(reason)]);
addEventListener("error", event => failed(event.message));
addEventListener("unhandledrejection", event => failed(event.reason));
addEventListener("message", async ({ data: [program, module] }) => {
  try {
    await (await import(program)).default({ module_or_path: module });
  } catch (reason) {
    failed(reason);
  }
}, { once: true });
