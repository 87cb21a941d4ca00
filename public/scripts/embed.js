// A page with nothing but a figure, for frames on other sites. The address says what it shows, and the page around it
// can send the element's verbs as messages. docs/embedding.md describes both.

const VERSION = 1;
const ATTRIBUTES = [
  "tokens", "stream", "show", "follow", "speed", "play", "controls", "caption", "hint", "goal", "idle",
  "ingesters", "zones", "zone-awareness", "replication-factor", "volumes", "flush-on-shutdown", "names", "do", "block", "step",
];
// Shared links also have names of pictures that no longer exist, and get the ring for those.
const VIEWS = ["pods", "copies", "messages", "beliefs", "wave", "lanes", "outage"];

const sheet = new CSSStyleSheet();
sheet.replaceSync("body { margin: 0 } ringside-figure { height: 100vh; min-height: 0; max-height: none } ringside-figure:is([data-kind=table], [data-kind=experiment]) { height: auto } @media screen { ringside-figure[data-steps] { height: 100vh !important } } @media print { html { color-scheme: light !important } }");
document.adoptedStyleSheets = [sheet];

const figure = document.querySelector("ringside-figure");
// A block's line `site` must not make this page frame another site.
figure.setAttribute("site", new URL(".", import.meta.url).href);
// The rest of the address is a shared moment, in any version.
if (new URLSearchParams(location.search).has("ingesters")) ATTRIBUTES.push("t", "seed", "observer");
else if (!new URLSearchParams(location.search).has("block")) figure.setAttribute("state", location.search.slice(1));
for (const [name, value] of new URLSearchParams(location.search)) {
  if (ATTRIBUTES.includes(name) || (name === "view" && VIEWS.includes(value))) figure.setAttribute(name, value);
}
const system = matchMedia("(prefers-color-scheme: dark)");
// Most handbooks are light, even if the reader's system is dark.
let theme = new URLSearchParams(location.search).get("theme") ?? "light";
const colour = () => {
  const shown = theme === "system" ? (system.matches ? "dark" : "light") : theme;
  figure.setAttribute("theme", shown);
  document.documentElement.style.colorScheme = shown;
};
colour();
system.addEventListener("change", colour);
figure.addEventListener("ready", () => {
  // The simulator does not fit into a frame.
  figure.shadowRoot.querySelector("a")?.setAttribute("target", "_blank");
});

const tell = (message) => {
  if (parent !== window) parent.postMessage({ ringside: VERSION, ...message }, "*");
};
for (const name of ["ready", "milestone", "verdict", "goal", "step", "error"]) {
  figure.addEventListener(name, ({ detail }) => tell({ event: name, detail }));
}
// The height at which the ring is as wide as the frame, for pages that adapt theirs.
const lines = ["caption", "hint", "goal"].filter((name) => figure.hasAttribute(name)).length;
const fit = () => {
  const hasOwnHeight = ["table", "experiment"].includes(figure.dataset.kind);
  const { steps } = figure.dataset;
  // These repeat the style sheet in ringside.js. A story can't be measured here, because it is stretched to the frame.
  const ofStory = (innerWidth < 600 ? 640 : 620) + (steps === "tall" ? 200 : 0);
  const usual = steps === undefined ? (figure.getAttribute("view") === "copies" ? 520 : Math.min(innerWidth, 560)) + 150 + 32 * lines : ofStory;
  tell({ height: Math.ceil(hasOwnHeight ? figure.offsetHeight : usual) });
  // In a frame that is only a little too low, a smaller figure is better than a scroll bar.
  const scale = innerHeight / figure.offsetHeight;
  const shrinks = hasOwnHeight && scale < 1 && scale >= 0.8;
  Object.assign(figure.style, { scale: shrinks ? scale : "", transformOrigin: "top" });
  document.documentElement.style.overflow = shrinks ? "hidden" : "";
};
new ResizeObserver(fit).observe(document.documentElement);
addEventListener("resize", fit);
figure.addEventListener("ready", fit);

const VERBS = ["play", "pause", "seek", "apply", "until", "load", "snapshot", "ask", "theme"];
const run = (verb, value) => {
  if (verb !== "theme") return figure[verb](value);
  theme = value;
  return colour();
};
addEventListener("message", async ({ data, source }) => {
  if (source !== parent || data?.ringside !== VERSION) return;
  const answer = data.id ?? null;
  if (!VERBS.includes(data.do)) return tell({ answer, error: `there is no verb ${JSON.stringify(data.do)}; these are: ${VERBS.join(", ")}` });
  try {
    // A message can arrive before ringside.js has run.
    await customElements.whenDefined("ringside-figure");
    tell({ answer, value: (await run(data.do, data.with)) ?? null });
  } catch (error) {
    tell({ answer, error: String(error.message ?? error) });
  }
});
