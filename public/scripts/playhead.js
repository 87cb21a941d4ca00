// Shows what holds at the playhead of a run (crates/features/whatif/src/run_view/). A worker draws the pods for that moment.

import { all, messageOf, one } from "./dom.js";
import { ask, idle, lazyWorker } from "./workers.js";

const painter = lazyWorker();

document.addEventListener("input", async ({ target }) => {
  if (!(target instanceof HTMLInputElement)) return;
  const run = target.closest(".run");
  if (!run) return;
  const at = target.valueAsNumber;
  for (const frame of all(run, "[data-from]", HTMLElement)) frame.hidden = at < Number(frame.dataset.from) || at >= Number(frame.dataset.to);

  const cards = run.querySelector(".cards");
  if (!cards) return;
  cards.ariaBusy = "true";
  try {
    const worker = await painter();
    // A drag has more moments than can be drawn.
    await idle(worker);
    if (at !== target.valueAsNumber) return;
    const [, link] = one(run, ".simulate", HTMLAnchorElement).hash.split("?");
    cards.innerHTML = (await ask(worker, { cards: link, at })).html;
  } catch (error) {
    cards.textContent = messageOf(error);
  }
  cards.ariaBusy = null;
});
