// Gives each figure of an essay an address and an Embed link.

import { all, create } from "./dom.js";

/**
 * The figures by their names. Unless a figure states its name, it is named after its idea, or after its section if that
 * name is taken.
 * @type {Map<string, Element>}
 */
export const figures = new Map();
for (const figure of all(document, "main :is(.explainer, ringside-figure, :is(.lesson-step, .lesson > header) > :is(svg, .story, .outcomes))", Element)) {
  const idea = new URLSearchParams(figure.getAttribute("data-settings") ?? "").get("idea");
  const section = figure.closest("section")?.id ?? "intro";
  const names = [figure.getAttribute("data-name"), idea, section, ...[2, 3, 4, 5].map((count) => `${section}-${count}`)];
  figures.set(names.find((name) => name && !figures.has(name)) ?? section, figure);
}

export const addEmbedLinks = () => {
  for (const [name, figure] of figures) {
    const link = create("a", { href: `?figure=${name}`, ariaLabel: "Embed this figure" }, "Embed");
    link.addEventListener("click", (event) => {
      if (event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      import("./figure-offer.js").then(({ offer }) => offer(name, figure));
    });
    figure.after(create("p", { className: "figure-embed" }, link));
  }
};
