// Starts WASM modules in workers (worker.js), and asks them questions.

import { compile, withCurrentFiles } from "./modules.js";

const files = {
  whatif: ["./ringside-whatif.js", "./ringside-whatif_bg.wasm"],
  plan: ["./ringside-plan.js", "./ringside-plan_bg.wasm"],
  demo: ["./ringside-demo.js", "./ringside-demo_bg.wasm"],
};
/** @type {Map<string, Promise<WebAssembly.Module>>} */
const modules = new Map();

/**
 * A new worker, as soon as it can be asked. All share the compiled program. The second attempt also helps when the network has
 * changed, because a browser then drops its requests.
 * @param {keyof typeof files} name
 */
export const open = (name = "whatif") =>
  withCurrentFiles(files[name], import.meta.url, async (addresses) => {
    const [js, wasm] = (files[name] = addresses);
    const module = modules.get(wasm) ?? compile(wasm);
    modules.set(wasm, module);
    module.catch(() => modules.delete(wasm)); // The next attempt fetches it again.
    return started(js, await module);
  });

/**
 * Returns a function that starts one worker when it is first needed, and tries again after a failure.
 * @param {keyof typeof files} [name]
 */
export const lazyWorker = (name) => {
  /** @type {Promise<Worker> | undefined} */
  let worker;
  return () =>
    (worker ??= open(name).catch((error) => {
      worker = undefined;
      throw error;
    }));
};

/**
 * @param {string} js
 * @param {WebAssembly.Module} compiled
 * @returns {Promise<Worker>}
 */
const started = (js, compiled) =>
  new Promise((done, fail) => {
    const worker = new Worker(new URL("worker.js", import.meta.url), { type: "module" });
    const failed = (/** @type {string} */ why) => {
      worker.terminate();
      fail(new Error(`The simulator didn\u2019t start: ${why}. Change something to try again.`));
    };
    // If its script can't be fetched, the event has no message.
    worker.onerror = (event) => failed(event.message ?? "its script couldn\u2019t be loaded");
    worker.onmessage = ({ data: [word, why] }) => (word === "ready" ? done(worker) : failed(why));
    worker.postMessage([js, compiled]);
  });

/** @type {WeakMap<Worker, Promise<unknown>>} */
const lastRequests = new WeakMap();
/** @param {Worker} worker */
export const idle = (worker) => lastRequests.get(worker) ?? Promise.resolve();

/**
 * A worker answers one request after the other, even if the answer is no longer needed.
 * @param {Worker} worker
 * @param {object} request
 * @param {(minutes: number) => void} [showProgress] Gets how much time a long run has simulated.
 * @returns {Promise<any>}
 */
export const ask = (worker, request, showProgress) => {
  const answer = () =>
    new Promise((done, fail) => {
      worker.onmessage = ({ data }) => {
        if (typeof data === "number") return showProgress?.(data);
        // Its last words, after a fault.
        if (typeof data !== "string") return fail(Object.assign(new Error(`Ringside has stopped. This is a bug: ${data[1]}`), { isStopped: true }));
        const answer = JSON.parse(data);
        answer?.error ? fail(new Error(answer.error)) : done(answer);
      };
      worker.postMessage(JSON.stringify(request));
    });
  const answered = idle(worker).then(answer);
  lastRequests.set(worker, answered.catch(() => {}));
  return answered;
};

const runner = lazyWorker("demo");
/** @param {string} request JSON, like the response (crates/web/cluster-page/src/runner.rs). */
export const askRunner = async (request) => JSON.stringify(await ask(await runner(), JSON.parse(request)));
