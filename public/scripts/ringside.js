// @ts-nocheck
// <ringside-figure>: a cluster that runs in any page. The content of the element shows until it runs, and without
// JavaScript. All figures of a page share one program, which loads when the first figure comes near the screen, or when
// the browser is idle.

// A file with everything inside has no site to link to. A package names its own here.
const inside = globalThis.ringsideInside;
const site = inside ? "" : new URL(".", import.meta.url).href;

/** The program for the ring, and the larger one that also has the other views and reads ring pages. */
let programs = {};
export const load = (kind) => (programs[kind] ??= start(kind));
/** Added to the address of its script, as a browser runs the same address only once. */
let again = "";

// Bundlers find the files by these very words.
const FILES = {
  ring: () => [new URL("./ringside-figure_bg.wasm", import.meta.url), new URL("./ringside-figure.js", import.meta.url)],
  player: () => [new URL("./ringside-player_bg.wasm", import.meta.url), new URL("./ringside-player.js", import.meta.url)],
};

/** The attributes that choose a run. */
export const RUN_ATTRIBUTES = [
  "scenario", "state", "seed", "t", "observer", "ingesters", "zones", "zone-awareness", "replication-factor", "volumes",
  "flush-on-shutdown", "names", "ring", "do",
];

async function instantiate(program, glue) {
  // If the glue fails too, nothing else waits for this.
  program.catch?.(() => {});
  const module = await import(/* @vite-ignore */ /* webpackIgnore: true */ glue + again);
  await module.default({ module_or_path: program });
  return module;
}

/** After a deploy, a cached copy of this script names files that are gone. The host's copy has their new names. */
async function download(files) {
  try {
    return await instantiate(fetch(files[0]), files[1].href);
  } catch (error) {
    const source = await (await fetch(import.meta.url, { cache: "reload" })).text();
    const [program, glue] = files.map((file) => {
      const pattern = file.pathname.split("/").at(-1).replace(/-[0-9a-f]{16}/, "-[0-9a-f]{16}");
      return new URL(source.match(pattern)?.[0] ?? file, file).href;
    });
    if (glue === files[1].href) throw error;
    return instantiate(fetch(program), glue);
  }
}

async function start(kind) {
  const explain = (cause) => {
    throw new Error(`Ringside’s program didn’t load (${cause.message}). Check your connection, and reload the page.`, { cause });
  };
  const module = await (inside && kind === "ring" ? instantiate(inside.program, inside.glue) : download(FILES[kind]()).catch(explain));
  const sheet = new CSSStyleSheet();
  // The page may set each colour: `--ringside-ground` for `--ground`. Those of a dark page don't suit paper.
  const colours = /--([\w-]+): (#\w{6})/g;
  const resets = [...module.stylesheet().matchAll(colours)].map(([, name]) => `--ringside-${name}: initial;`);
  sheet.replaceSync(`${module.stylesheet().replace(colours, "--$1: var(--ringside-$1, $2)")} @media print { .figure { ${resets.join("")} } }`);
  return { ...module, sheet };
}

/** The place that a figure takes, whether it runs already or not. */
const place = new CSSStyleSheet();
place.replaceSync(`
  :host {
    --hint: 0; --goal: 0; --caption: 0; --shape: 1.6; --lines: calc(var(--hint) + var(--goal) + var(--caption));
    display: block; width: 100%; aspect-ratio: 1 / calc(var(--shape) + var(--lines)); max-height: calc(608px + 300px * var(--lines)); container-type: size;
    break-inside: avoid;
  }
  :host([hint]) { --hint: 0.1; }
  :host([goal]) { --goal: 0.1; }
  :host([caption]) { --caption: 0.1; }
  :host(:is([controls="time"], [controls="none"])) { --shape: 1.125; }
  :host([view="copies"]) { height: calc(660px + 300px * var(--lines)); max-height: none; }
  :host([view="messages"]) { height: calc(800px + 300px * var(--lines)); max-height: none; }
  :host([view="pods"]) { aspect-ratio: 1; min-height: calc(620px + 300px * var(--lines)); max-height: calc(800px + 300px * var(--lines)); }
  :host(:is([view="lanes"], [view="outage"])) { height: calc(350px + 300px * var(--lines)); }
  :host(:is([data-kind="table"], [data-kind="experiment"])) { aspect-ratio: auto; height: auto; min-height: 280px; max-height: none; container-type: inline-size; break-inside: auto; }
  :host([height]) { min-height: 0; max-height: none; }
  :host([data-steps]) { --more: 0px; display: grid; grid-template: minmax(0, 1fr) / minmax(0, 1fr); aspect-ratio: auto; height: auto; min-height: var(--least-height, 0); max-height: none; container-type: inline-size; }
  :host([data-steps="tall"]) { --more: 200px; }
  :host([data-steps]) :is(slot, .story) { display: block; grid-area: 1 / 1; height: calc(var(--story-height, 620px) + var(--more)); min-height: 100%; max-height: 100%; }
  @container (width < 600px) { slot, .story { --story-height: 640px; } }
  :host([hidden]) { display: none; }
  ::slotted(:is(img, picture)) { display: block; max-width: 100%; max-height: 100%; }
  ::slotted(svg) { display: block; width: 100%; height: 100%; }`);

const brush = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
const known = new Map();
/** A colour of an element's style as #rrggbb, however the page wrote it. */
const colour = (element, property) => {
  const text = getComputedStyle(element).getPropertyValue(property).trim();
  if (!known.has(text)) {
    brush.clearRect(0, 0, 1, 1);
    brush.fillStyle = text;
    brush.fillRect(0, 0, 1, 1);
    const [red, green, blue] = brush.getImageData(0, 0, 1, 1).data;
    known.set(text, `#${((red << 16) | (green << 8) | blue).toString(16).padStart(6, "0")}`);
  }
  return known.get(text);
};

/** This follows a byte order mark, because PowerShell saves what it downloads as UTF-16. */
const readText = (blob) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsText(blob);
  });

/** Whether the text around an element is light, which means that the page is dark. */
const isOnDark = (element) => {
  const [red, green, blue] = colour(element, "color").match(/\w\w/g).map((digits) => Number.parseInt(digits, 16));
  return red * 0.3 + green * 0.6 + blue * 0.1 > 128;
};
const all = new Set();
/** Pages change their colours with an attribute, or with the system. */
const restyle = () => all.forEach((figure) => figure.restyle());
new MutationObserver(restyle).observe(document.documentElement, { attributes: true });
if (document.body) new MutationObserver(restyle).observe(document.body, { attributes: true });
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", restyle);

let isPrinting = false;
const whenIdle = globalThis.requestIdleCallback ?? ((task) => setTimeout(task, 500));
const pageLoaded = new Promise((done) => (document.readyState === "complete" ? done() : addEventListener("load", done)));

class RingsideFigure extends HTMLElement {
  static observedAttributes = [
    ...RUN_ATTRIBUTES, "view", "tokens", "stream", "follow", "speed", "play", "controls", "caption", "hint",
    "show", "goal", "idle", "theme", "height", "block", "step",
  ];

  #still = document.createElement("slot");
  #sight;
  #size;
  #turn;
  #figure;
  /** The run whose picture is shown until the next one has started. */
  #seen;
  #begin;
  #running;
  /** The fenced block that the attributes come from: its kind, its text, and a promise that they are set. */
  #block;
  #isReadingBlock = false;
  #blockAttributes = [];

  constructor() {
    super();
    this.attachShadow({ mode: "open" }).append(this.#still);
    this.shadowRoot.adoptedStyleSheets = [place];
    this.addEventListener("ready", () => {
      this.#still.remove();
      this.#seen?.free();
      this.#seen = this.#figure;
      // A paused figure must also be drawn again when its picture gets more or less room.
      this.#size.disconnect();
      this.#size.observe(this.shadowRoot.querySelector(".figure-canvas") ?? this);
      this.#begin(this.#figure);
    });
  }

  connectedCallback() {
    this.#sight = new IntersectionObserver((seen) => seen.some((one) => one.isIntersecting) && this.#run(), {
      rootMargin: "50%",
    });
    this.#sight.observe(this);
    this.#size = new ResizeObserver(() => this.restyle());
    all.add(this);
    // A figure can't load while the page is being printed. Out of sight, it stops after its first frame.
    pageLoaded.then(() => whenIdle(() => this.isConnected && this.#run(), { timeout: 2000 }));
  }

  disconnectedCallback() {
    this.#sight.disconnect();
    this.#size.disconnect();
    all.delete(this);
    this.#stop();
    this.#clear();
  }

  attributeChangedCallback(name, before, now) {
    if (name === "height") this.style.height = now && `${Number.parseFloat(now)}px`;
    else if (name === "step") this.#figure?.show?.(now);
    else if (name === "block" && before !== now) {
      this.setBlock("ringside", now ?? "");
      if (this.#running) this.load();
    } else if (before === now || !this.#running || this.#isReadingBlock) return;
    else if (name === "theme") this.restyle();
    else if (["caption", "hint", "goal", "idle"].includes(name)) this.#running.then((figure) => figure?.label());
    else if (name === "speed") this.#running.then((figure) => figure?.speed(now ?? "1"));
    else if (name === "stream" && now) this.#running.then((figure) => figure?.trace(now)).catch((error) => this.#fail(error));
    else this.load();
  }

  /** Starts again with the current attributes, or with a scenario: an object, or the text of a file. */
  async load(scenario) {
    this.#stop();
    await this.#run(typeof scenario === "object" ? JSON.stringify(scenario) : scenario);
  }

  /** The present instant, in seconds since the start. */
  get currentTime() {
    return this.#figure?.now() ?? 0;
  }

  /** Updates the colours to those of the page, unless the figure has a `theme`. */
  restyle() {
    if (isPrinting) return this.#figure?.print();
    this.#figure?.restyle(isOnDark(this));
    this.#figure?.recolour?.(colour);
  }

  async play() {
    (await this.#run())?.play(true);
  }

  async pause() {
    (await this.#run())?.play(false);
  }

  /** Goes to an instant, in seconds since the start. */
  async seek(seconds) {
    (await this.#run())?.seek(seconds);
  }

  /** Runs what `do` takes, or a command as in a step of a scenario: "kill ingester-1", or { kill: { pod: "ingester-1" } }. */
  async apply(actions) {
    const figure = await this.#run();
    if (!figure) return;
    const end = figure.apply(typeof actions === "string" ? actions : JSON.stringify(actions));
    const seconds = end - figure.now();
    if (seconds < 0.001) return;
    // Waits pass in a few real seconds, and the figure stops at their end.
    figure.play(false);
    const startedAt = performance.now();
    const milliseconds = matchMedia("(prefers-reduced-motion: reduce)").matches ? 1 : Math.min(seconds, 3) * 1000;
    for (let share = 0; share < 1 && figure === this.#figure; ) {
      share = Math.min(1, (performance.now() - startedAt + 1) / milliseconds);
      await this.until(`at:${(end - (1 - share) * seconds).toFixed(9)}s`);
    }
  }

  /** Takes the attributes from the text of a block. */
  setBlock(kind, text) {
    // A story takes its height at once, so that the page doesn't jump when the program arrives.
    if (kind === "ringside" && /^\s*step:/m.test(text)) this.dataset.steps = /^\s*view:\W*(copies|messages)/m.test(text) ? "tall" : "";
    else delete this.dataset.steps;
    // Both programs read blocks. This guess only saves the download of the other one.
    const applied = load(/^\s*(ring:|step:|mode:|view:\s*[^r\s])/m.test(text) ? "player" : "ring").then(({ readBlock }) => {
      if (this.#block.applied !== applied) return;
      const attributes = JSON.parse(readBlock(kind, text));
      this.#isReadingBlock = true;
      for (const [name] of this.#blockAttributes) this.removeAttribute(name);
      this.#blockAttributes = attributes.filter(([name]) => !this.hasAttribute(name));
      for (const [name, value] of this.#blockAttributes) this.setAttribute(name, value);
      this.#isReadingBlock = false;
    });
    this.#block = { kind, text, applied };
    applied.catch(() => this.#run());
  }

  /** For blocks.js: what the program's `quiz`, `log` or `holds` says about this figure; null if it doesn't run. */
  async readBlock(kind, ...texts) {
    const running = this.#run();
    const figure = await running;
    // It was started again in the meantime.
    if (running !== this.#running && this.isConnected) return this.readBlock(kind, ...texts);
    return figure ? JSON.parse(figure[kind](...texts)) : null;
  }

  /** Runs until a condition is true, such as "push-fails". Returns { at, text }, or null if it never is. */
  async until(condition) {
    const figure = await this.#run();
    return figure ? new Promise((done) => figure.until(condition, done)) : null;
  }

  /** Shows the path of another log stream, such as {app="blog"}. */
  async trace(labels) {
    (await this.#run())?.trace(labels);
  }

  /** The answer to a question such as "queries" or "state ingester-1"; null if there is no such pod. */
  async ask(question) {
    return (await this.#run())?.ask(question) ?? null;
  }

  async snapshot() {
    const figure = await this.#run();
    return figure ? JSON.parse(figure.snapshot()) : null;
  }

  #run(text) {
    return (this.#running ??= this.#open(text).catch((error) => this.#fail(error)));
  }

  /** Returns the figure once it runs, or nothing if it was stopped before. */
  async #open(text) {
    const turn = (this.#turn = {});
    await this.#block?.applied;
    const ring = this.getAttribute("ring");
    const address = ring ?? this.getAttribute("scenario");
    let file;
    // Built-in scenarios have names without a slash or a dot.
    if (text === undefined && (ring || /[./]/.test(address ?? ""))) {
      const answer = await fetch(new URL(address, document.baseURI));
      if (!answer.ok) throw new Error(`${answer.url}: ${answer.status} ${answer.statusText}`);
      file = await readText(await answer.blob());
    }
    const { kind } = this.dataset;
    const program = await load(kind || ring || (this.getAttribute("view") ?? "ring") !== "ring" ? "player" : "ring");
    const { Figure, sheet, readRing } = program;
    if (ring && file !== undefined) file = readRing(file);
    const Still = text === undefined && this.#block && kind && kind !== "cluster" && (await import("./story.js")).KINDS[kind];
    if (turn !== this.#turn) return undefined;
    this.shadowRoot.adoptedStyleSheets = [place, sheet];
    const begun = new Promise((done) => (this.#begin = done));
    this.#figure = Still
      ? new Still(this, program, this.#block.text, file, site)
      : new Figure(this, this.shadowRoot, file, text, site, this.#block?.kind, this.#block?.text);
    this.restyle();
    return begun;
  }

  #fail(error, state) {
    this.#clear();
    // What stands in its place takes the room that it needs.
    this.shadowRoot.adoptedStyleSheets = [];
    const message = document.createElement("p");
    message.setAttribute("role", "alert");
    message.textContent = `This figure does not run. ${error.message ?? error} `;
    this.shadowRoot.append(message);
    if (state) {
      const onward = document.createElement("button");
      onward.textContent = "Continue from there";
      onward.onclick = () => {
        for (const name of RUN_ATTRIBUTES) this.removeAttribute(name);
        this.setAttribute("state", state);
        this.load();
      };
      message.append(onward);
    }
    this.dispatchEvent(new CustomEvent("error", { detail: { message: String(error.message ?? error) } }));
  }

  static {
    addEventListener("beforeprint", () => {
      isPrinting = true;
      restyle();
      for (const figure of all) figure.#run();
    });
    addEventListener("afterprint", () => {
      isPrinting = false;
      restyle();
    });
    // Only by then do figures have the size that they take on paper.
    matchMedia("print").addEventListener("change", restyle);

    // A fault stops the program and all its figures for good. Their methods must not be called any more.
    addEventListener("ringside-figures-stopped", ({ detail }) => {
      programs = {};
      again += "#";
      for (const figure of all) if (figure.#running) figure.#halt(detail.get(figure));
    });
  }

  #halt(state) {
    this.#figure = this.#seen = undefined;
    this.shadowRoot.querySelector(".figure")?.remove();
    this.#stop();
    this.#fail("It has stopped because of a fault in Ringside.", state);
  }

  /** Ends the run. Its picture stays until there is another one. */
  #stop() {
    this.#begin?.();
    if (this.#figure === this.#seen) this.#figure?.play(false);
    else this.#figure?.free();
    this.#turn = this.#figure = this.#running = this.#begin = undefined;
    this.shadowRoot.querySelector("[role=alert]")?.remove();
  }

  /** Shows the content of the element again. */
  #clear() {
    this.#seen?.free();
    this.#seen = undefined;
    this.shadowRoot.prepend(this.#still);
  }
}

// A page may load two builds. The first one serves it, but fenced blocks need another name if it is too old to read them.
const first = customElements.get("ringside-figure");
if (!first) customElements.define("ringside-figure", RingsideFigure);
else if (!first.prototype.setBlock && !customElements.get("ringside-block")) customElements.define("ringside-block", RingsideFigure);
