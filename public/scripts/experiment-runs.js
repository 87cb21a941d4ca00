// Makes the runs of an experiment on several workers (crates/features/whatif/src/experiment/request.rs).

import { ask, lazyWorker } from "./workers.js";

/** @typedef {{key: string}} Job */
/** @typedef {{html: Record<string, string>, jobs: Job[], pictures: string}} Step */

const WORKER_COUNT = Math.max(1, Math.min(8, (navigator.hardwareConcurrency ?? 2) - 1));
/** Enough for several experiments with their costs. */
const MAX_KEPT_RUNS = 2000;

/** It never simulates, so an edit doesn't wait for a run. */
const startWriter = lazyWorker();
/** @param {object} request */
export const askWriter = async (request) => ask(await startWriter(), { try: request });

const runners = Array.from({ length: WORKER_COUNT }, () => ({ start: lazyWorker(), isBusy: false }));
export const preloadWorkers = () => Promise.all([startWriter(), runners[0].start()]);

/** A long run takes longer to finish than a new worker takes to start. */
export const cancelRuns = () => {
  runners.forEach(({ start, isBusy }, index) => {
    if (!isBusy) return;
    start().then((worker) => worker.terminate(), () => {});
    runners[index] = { start: lazyWorker(), isBusy: false };
  });
};

/** @type {Map<string, unknown>} Today's runs outlast an edit of the change. */
const keptRuns = new Map();

/**
 * @param {string} block
 * @param {Job[]} jobs
 * @param {() => boolean} isWanted
 */
const makeRuns = async (block, jobs, isWanted) => {
  const missing = jobs.filter(({ key }) => !keptRuns.has(key));
  /** @param {(typeof runners)[number]} runner */
  const work = async (runner) => {
    while (missing.length && isWanted()) {
      const worker = await runner.start();
      const job = isWanted() && missing.shift();
      if (!job) return;
      runner.isBusy = true;
      try {
        keptRuns.set(job.key, await ask(worker, { try: { run: { block, job } } }));
      } finally {
        runner.isBusy = false;
      }
    }
  };
  await Promise.all(runners.slice(0, missing.length).map(work));
};

/**
 * Makes all runs of an experiment, and returns them by key. It stops early if `isWanted` returns false.
 * @param {string} block
 * @param {{wantsCost: boolean, isWanted: () => boolean, show?: (step: Step) => void, pictures?: string}} options
 */
export const runExperiment = async (block, { wantsCost, isWanted, show, pictures = "" }) => {
  if (keptRuns.size > MAX_KEPT_RUNS) keptRuns.clear();
  /** @type {Record<string, unknown>} */
  const runs = {};
  while (isWanted()) {
    /** @type {Step} */
    const step = await askWriter({ advance: { block, runs, wants_cost: wantsCost, pictures } });
    if (!isWanted()) break;
    show?.(step);
    pictures = step.pictures;
    if (!step.jobs.length) break;
    await makeRuns(block, step.jobs, isWanted);
    for (const { key } of step.jobs) runs[key] = keptRuns.get(key);
  }
  return runs;
};
