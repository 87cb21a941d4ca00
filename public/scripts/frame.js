// A page of What if in an iframe: its links lead out of it, and the page around it makes room and can change the colours.

import { one } from "./dom.js";

const main = one(document, "main", HTMLElement);
export const isEmbedded = "embedded" in document.documentElement.dataset;

if (isEmbedded) {
  main.addEventListener("click", ({ target }) => target instanceof Element && target.closest("a")?.setAttribute("target", "_blank"));
  new ResizeObserver(() => parent.postMessage({ ringside: 1, height: Math.ceil(main.getBoundingClientRect().height) }, "*")).observe(main);
  addEventListener("message", ({ data, source }) => {
    if (source === parent && data?.ringside === 1 && data.do === "theme") document.documentElement.dataset.theme = data.with;
  });
}
