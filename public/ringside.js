// @ts-nocheck
// <ringside-figure>: a cluster that runs in any page. The content of the element shows until it runs, and without
// JavaScript. All figures of a page share one program, which loads when the first figure comes near the screen.

// A file with everything inside has no site to link to. A package names its own here.
const inside = globalThis.ringsideInside;
const site = inside ? "" : new URL(".", import.meta.url).href;

/** The program for the ring, and the larger one that also has the other views and reads ring pages. */
let programs = {};
const load = (kind) => (programs[kind] ??= start(kind));
/** Added to the address of its script, as a browser runs the same address only once. */
let again = "";

// Bundlers find the files by these very words.
const FILES = {
  ring: () => [new URL("./ringside-figure_bg.wasm", import.meta.url), new URL("./ringside-figure.js", import.meta.url)],
  views: () => [new URL("./ringside-views_bg.wasm", import.meta.url), new URL("./ringside-views.js", import.meta.url)],
};

/** The attributes that choose a run. */
export const RUN_ATTRIBUTES = [
  "scenario", "state", "seed", "t", "observer", "ingesters", "zones", "zone-awareness", "replication-factor", "names", "ring", "do",
];

async function start(kind) {
  const [program, glue] = inside && kind === "ring" ? [inside.program, inside.glue] : [fetch(FILES[kind]()[0]), FILES[kind]()[1].href];
  const { default: init, Figure, stylesheet, readRing } = await import(/* @vite-ignore */ /* webpackIgnore: true */ glue + again);
  await init({ module_or_path: program });
  const sheet = new CSSStyleSheet();
  // The page may set each colour: `--ringside-ground` for `--ground`.
  sheet.replaceSync(stylesheet().replace(/--([\w-]+): (#\w{6})/g, "--$1: var(--ringside-$1, $2)"));
  return { Figure, sheet, readRing };
}

/** The place that a figure takes, whether it runs already or not. */
const place = new CSSStyleSheet();
place.replaceSync(`
  :host {
    --hint: 0; --goal: 0; --caption: 0; --shape: 1.6; --lines: calc(var(--hint) + var(--goal) + var(--caption));
    display: block; width: 100%; aspect-ratio: 1 / calc(var(--shape) + var(--lines)); max-height: calc(608px + 300px * var(--lines)); container-type: size;
  }
  :host([hint]) { --hint: 0.1; }
  :host([goal]) { --goal: 0.1; }
  :host([caption]) { --caption: 0.1; }
  :host(:is([controls="time"], [controls="none"])) { --shape: 1.125; }
  :host([view="messages"]) { height: calc(800px + 300px * var(--lines)); max-height: none; }
  :host(:is([view="lanes"], [view="outage"])) { height: calc(330px + 300px * var(--lines)); }
  :host([height]) { max-height: none; }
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

/** PowerShell saves what it downloads as UTF-16. */
const decode = (bytes) => new TextDecoder({ 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0]]).decode(bytes);

/** Whether an answer of the run confirms a claim: a word, or a range of numbers such as `5..25`. */
export const holds = (claim, answer) => {
  const [from, to] = claim.split("..").map(Number);
  return to === undefined ? claim === answer : from <= Number(answer) && Number(answer) <= to;
};

/** Whether the text around an element is light, which means that the page is dark. */
const isOnDark = (element) => {
  const [red, green, blue] = getComputedStyle(element).color.match(/[\d.]+/g).map(Number);
  return red * 0.3 + green * 0.6 + blue * 0.1 > 128;
};
const all = new Set();
/** Pages change their colours with an attribute, or with the system. */
const restyle = () => all.forEach((figure) => figure.restyle());
new MutationObserver(restyle).observe(document.documentElement, { attributes: true });
if (document.body) new MutationObserver(restyle).observe(document.body, { attributes: true });
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", restyle);

class RingsideFigure extends HTMLElement {
  static observedAttributes = [
    ...RUN_ATTRIBUTES, "view", "tokens", "stream", "follow", "speed", "play", "controls", "caption", "hint",
    "show", "goal", "idle", "theme", "height",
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
      this.#size.observe(this.shadowRoot.querySelector("canvas"));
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
    else if (before === now || !this.#running) return;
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

  /** Runs a command, in words or as in a step of a scenario: "kill ingester-1", or { kill: { pod: "ingester-1" } }. */
  async apply(command) {
    (await this.#run())?.apply(typeof command === "string" ? command : JSON.stringify(command));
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
    const ring = this.getAttribute("ring");
    const address = ring ?? this.getAttribute("scenario");
    let file;
    // Built-in scenarios have names without a slash or a dot.
    if (text === undefined && (ring || /[./]/.test(address ?? ""))) {
      const answer = await fetch(new URL(address, document.baseURI));
      if (!answer.ok) throw new Error(`${answer.url}: ${answer.status} ${answer.statusText}`);
      file = decode(new Uint8Array(await answer.arrayBuffer()));
    }
    const { Figure, sheet, readRing } = await load(ring || (this.getAttribute("view") ?? "ring") !== "ring" ? "views" : "ring");
    if (ring && file !== undefined) file = readRing(file);
    if (turn !== this.#turn) return undefined;
    this.shadowRoot.adoptedStyleSheets = [place, sheet];
    const begun = new Promise((done) => (this.#begin = done));
    this.#figure = new Figure(this, this.shadowRoot, file, text, site);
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

// A page may load two builds. The first one serves it.
if (!customElements.get("ringside-figure")) customElements.define("ringside-figure", RingsideFigure);
