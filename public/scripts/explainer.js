// An explainer: a diagram of one idea, with its controls. The WASM module draws it anew for every change.

import { all, create, messageOf, one } from "./dom.js";
import { instantiate, withCurrentFiles } from "./modules.js";

/** @typedef {[x: number, y: number]} Point */
/** @typedef {{ center: Point, discs: Point[], discRadius: number, key: number | null, handle: Point | null }} Ring */
/** @typedef {{ svg: string, caption: string, hasFailures: boolean, answer: string, ring: Ring | null, isAnimating: boolean, logLines: string, buttons: string, pins: Pin[] }} Explanation */
/** @typedef {{ line: number, at: Point }} Pin */
/** @typedef {(query: string, width: number) => string} Explain */
/** @typedef {{ explain: Explain, holds: (claim: string, answer: string) => boolean, explainQueryLine: (text: string, workerCount: number) => string }} Module Only the static one reads lines. */

const KEY_COUNT = 2 ** 32;
/** How far from the stream's pin a press still picks it up, in pixels. */
const GRAB_RADIUS = 26;
const MAX_ELAPSED_MILLIS = 60_000;
/** A slider that moves by itself first lets the reader see where it starts. */
const SWEEP_DELAY_MILLIS = 700;
const SWEEP_MILLIS = 2500;
const prefersStillness = matchMedia("(prefers-reduced-motion: reduce)");

/** Where the text quotes the labels that the reader can change. */
const labelQuotes = all(document, "main code", HTMLElement).filter(
  (code) => code.textContent === all(document, ".explainer [name=labels]", HTMLInputElement).at(0)?.defaultValue,
);

/** The WASM modules, each as its script and its code. Only the second contains the engine. */
const MODULES = {
  static: ["./ringside-explainer.js", "./ringside-explainer_bg.wasm"],
  simulated: ["./ringside-experiments.js", "./ringside-experiments_bg.wasm"],
};
/** @type {Partial<Record<keyof typeof MODULES, Promise<Module>>>} */
const loadedModules = {};

/**
 * @param {keyof typeof MODULES} kind
 * @returns {Promise<Module>}
 */
export const loadModule = (kind) => (loadedModules[kind] ??= withCurrentFiles(MODULES[kind], import.meta.url, instantiate));

/**
 * Makes an explainer respond to its controls. If its module doesn't load, says so below it and rejects.
 * @param {HTMLElement} element
 */
export const startExplainer = async (element) => {
  const kind = "simulated" in element.dataset ? "simulated" : "static";
  try {
    // The small module comes first, so that a slow connection doesn't make it wait for the engine.
    if (kind === "simulated") await loadedModules.static?.catch(() => {});
    return new Explainer(element, await loadModule(kind));
  } catch (error) {
    one(element, ".error", HTMLElement).textContent = `This figure can’t be changed, because it didn’t load: ${messageOf(error)}`;
    throw error;
  }
};

/**
 * Makes the children of `parent` look like those of `wanted`. Elements that stay keep the focus, and can move to their
 * new place by a CSS transition.
 * @param {Node} parent
 * @param {Node} wanted
 */
const morphChildren = (parent, wanted) => {
  const [oldChildren, newChildren] = [[...parent.childNodes], [...wanted.childNodes]];
  newChildren.forEach((child, index) => {
    const old = oldChildren.at(index);
    if (!old) parent.appendChild(child);
    else if (old.nodeName !== child.nodeName) old.replaceWith(child);
    else if (old instanceof Element && child instanceof Element) {
      for (const { name } of [...old.attributes]) if (!child.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of child.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      morphChildren(old, child);
    } else if (old.nodeValue !== child.nodeValue) old.nodeValue = child.nodeValue;
  });
  oldChildren.slice(newChildren.length).forEach((child) => child.remove());
};

/** @param {string} html */
const parse = (html) => create("template", { innerHTML: html }).content;

/**
 * Screen readers repeat a live region whenever it is written to, even with the same text.
 * @param {HTMLElement} element
 * @param {string} text
 */
const setText = (element, text) => {
  if (element.textContent !== text) element.textContent = text;
};

/**
 * @param {Point} a
 * @param {Point} b
 */
const distance = (a, b) => Math.hypot(a[0] - b[0], a[1] - b[1]);

class Explainer {
  /** @type {Explainer[]} */
  static #all = [];
  /**
   * The one that the reader used last. Screen readers announce only its caption.
   * @type {Explainer | undefined}
   */
  static #current;
  /** The settings that no control holds: where the pin was dragged to, the previous number of ingesters, the buttons pressed earlier, what a story's buttons set, and the reader's labels. */
  #extra = new URLSearchParams();
  /** @type {Explanation | undefined} */
  #shown;
  #ingesterCount = "";
  #isDragging = false;
  /** 0 while nothing moves. */
  #animationFrame = 0;
  #firstSight;
  #explain;
  #element;
  #picture;
  #form;

  /**
   * @param {HTMLElement} element
   * @param {Module} module
   */
  constructor(element, { explain, holds }) {
    Explainer.#all.push(this);
    this.#element = element;
    this.#explain = explain;
    this.holds = holds;
    this.#picture = one(element, ".explainer-picture", HTMLElement);
    this.#form = one(element, "form", HTMLFormElement);
    this.#ingesterCount = this.#setting("ingesters");
    this.#listenToControls();
    this.#listenToPointer();
    let width = 0;
    new ResizeObserver(() => {
      // Drawing changes the height, which must not happen while the browser reports sizes. An animation draws by itself.
      if (width !== (width = this.#picture.clientWidth)) requestAnimationFrame(() => this.#animationFrame || this.#draw());
    }).observe(this.#picture);
    const swept = element.dataset.sweep && !prefersStillness.matches ? this.#control(element.dataset.sweep) : undefined;
    if (swept) swept.value = "0";
    // A margin and not a threshold, which a picture that is higher than the screen would never reach.
    this.#firstSight = new IntersectionObserver(
      (changes) => {
        if (!changes.some((change) => change.isIntersecting)) return;
        this.#firstSight.disconnect();
        if (swept) this.#sweep(swept, 0, Number(swept.defaultValue), SWEEP_DELAY_MILLIS);
        else this.#animate();
      },
      { rootMargin: "-20% 0px -40%" },
    );
    this.#firstSight.observe(this.#picture);
  }

  /**
   * Changes controls as the reader would, starting from the initial state: `{ ingesters: 4 }`.
   * @param {Record<string, number | string>} changes
   */
  async apply(changes) {
    this.#form.reset();
    this.#ingesterCount = this.#setting("ingesters");
    this.#picture.scrollIntoView({ block: "nearest", behavior: prefersStillness.matches ? "auto" : "smooth" });
    for (const [name, value] of Object.entries(changes)) {
      this.#onInput(this.#set(name, String(value)));
    }
  }

  /**
   * Changes a setting, and returns its control if it has one.
   * @param {string} name
   * @param {string} value
   */
  #set(name, value) {
    const input = all(this.#form, `[name=${name}]:is([type=range], [type=hidden], [value="${value}"])`, HTMLInputElement).at(0);
    if (!input) this.#extra.set(name, value);
    else if (["checkbox", "radio"].includes(input.type)) input.checked = true;
    else input.value = String(input.dataset.values?.split(" ").indexOf(value) ?? value);
    return input;
  }

  async ask() {
    return this.#shown?.answer ?? null;
  }

  /** @param {string} name */
  #control(name) {
    return all(this.#form, `[name=${name}]`, HTMLInputElement).at(0);
  }

  /** @param {string} name */
  #setting(name) {
    const input = this.#control(name);
    return input ? Explainer.#valueOf(input) : "";
  }

  #listenToControls() {
    // A story draws its own buttons.
    this.#element.addEventListener("click", ({ target }) => {
      const button = target instanceof Element ? target.closest("[data-set]") : null;
      if (!(button instanceof HTMLElement)) return;
      this.#takeOver();
      this.#extra.delete("before");
      for (const [name, value] of new URLSearchParams(button.dataset.set)) this.#set(name, value);
      this.#animate();
      if (!button.isConnected) this.#form.querySelector("button")?.focus();
    });
    for (const group of all(this.#form, ".buttons", HTMLElement)) {
      const input = one(group, "input", HTMLInputElement);
      for (const button of all(group, "button", HTMLButtonElement)) {
        button.addEventListener("click", () => {
          if (button.value === input.dataset.initial) this.#extra.delete("earlier");
          else this.#extra.append("earlier", input.value);
          input.value = button.value;
          this.#onInput(input);
        });
      }
    }
    for (const button of all(this.#form, "[data-play]", HTMLButtonElement)) {
      const slider = one(this.#form, `[name=${button.dataset.play}]`, HTMLInputElement);
      button.addEventListener("click", () => {
        slider.value = slider.defaultValue;
        this.#onInput(slider);
        this.#sweep(slider, Number(slider.defaultValue), (slider.dataset.values ?? "").split(" ").indexOf(button.value));
      });
    }
    // A slider would change its length under the pointer if the value beside it changed its own.
    for (const slider of all(this.#form, "[data-values]", HTMLInputElement)) {
      const lengths = (slider.dataset.values ?? "").split(" ").map((value) => (value + slider.dataset.unit).length);
      if (slider.nextElementSibling instanceof HTMLElement) slider.nextElementSibling.style.minWidth = `${Math.max(...lengths) + 0.5}ch`;
    }
    this.#form.addEventListener("submit", (event) => event.preventDefault());
    this.#form.addEventListener("input", ({ target }) => target instanceof HTMLInputElement && this.#onInput(target));
    this.#form.querySelector("[value=reseed]")?.addEventListener("click", () => {
      const seed = one(this.#form, "[name=seed]", HTMLInputElement);
      seed.value = String(Number(seed.value) + 1);
      this.#onInput(seed);
    });
  }

  /** From now on the reader is in charge, so nothing plays by itself. */
  #takeOver() {
    Explainer.#current = this;
    this.#firstSight.disconnect();
  }

  /** @param {HTMLInputElement | undefined} input */
  #onInput(input) {
    this.#takeOver();
    // Only a story's buttons play it.
    this.#extra.delete("before");
    if (!input || input.name === "line") return void this.#draw();
    if (input.name === "labels") return this.#shareLabels(input.value);
    if (input.name === "ingesters") {
      this.#extra.set("from", this.#ingesterCount);
      this.#ingesterCount = Explainer.#valueOf(input);
    }
    // What a button did, and the chosen log line, belong to the settings that were just changed.
    for (const pressed of all(this.#form, ".buttons input", HTMLInputElement)) if (pressed !== input) pressed.value = pressed.dataset.initial ?? "";
    for (const line of all(this.#form, "[name=line]", HTMLInputElement)) line.checked = false;
    // The walk along a ring only plays at first sight, so that the pin follows its controls at once.
    if (this.#shown?.ring?.handle) this.#draw();
    else this.#animate();
  }

  /**
   * Draws the labels that the reader typed. If they are valid, every figure and quote of the page's stream gets them.
   * @param {string} labels
   */
  #shareLabels(labels) {
    this.#extra.delete("position");
    if (!this.#draw()) return;
    for (const quote of labelQuotes) quote.textContent = labels;
    for (const other of Explainer.#all.filter((other) => other !== this)) {
      const input = other.#control("labels");
      if (input) input.value = labels;
      else if (new URLSearchParams(other.#element.dataset.settings).has("labels")) other.#extra.set("labels", labels);
      else continue;
      other.#extra.delete("position");
      other.#draw();
    }
  }

  /** @param {HTMLInputElement} input */
  static #valueOf(input) {
    return input.dataset.values?.split(" ")[Number(input.value)] ?? input.value;
  }

  #listenToPointer() {
    const picture = this.#picture;
    picture.addEventListener("pointerdown", (event) => {
      this.#isDragging = this.#isOnPin(event);
      if (this.#isDragging) picture.setPointerCapture(event.pointerId);
    });
    // A drag of the pin must not scroll the page, and any other touch should.
    picture.addEventListener("touchstart", (event) => this.#isDragging && event.preventDefault(), { passive: false });
    picture.addEventListener("pointermove", (event) => {
      if (this.#isDragging) this.#dragTo(this.#pointOf(event));
      picture.dataset.over = this.#isDragging || this.#isOnPin(event) ? "pin" : this.#inputAt(event) ? "disc" : "";
    });
    picture.addEventListener("lostpointercapture", () => (this.#isDragging = false));
    picture.addEventListener("click", (event) => this.#inputAt(event)?.click());
  }

  /**
   * @param {MouseEvent} event
   * @returns {Point}
   */
  #pointOf({ clientX, clientY }) {
    // In a low iframe, the picture is scaled down.
    const { x, y } = new DOMPoint(clientX, clientY).matrixTransform(one(this.#picture, "svg", SVGSVGElement).getScreenCTM()?.inverse());
    return [x, y];
  }

  /** @param {MouseEvent} event */
  #isOnPin(event) {
    const handle = this.#shown?.ring?.handle;
    return Boolean(handle && distance(handle, this.#pointOf(event)) <= GRAB_RADIUS);
  }

  /**
   * The input for what is under the pointer: the checkbox that kills an ingester, or the choice of a log line.
   * @param {MouseEvent} event
   */
  #inputAt(event) {
    const point = this.#pointOf(event);
    const pin = this.#shown?.pins.toSorted((a, b) => distance(a.at, point) - distance(b.at, point)).at(0);
    if (pin && distance(pin.at, point) <= GRAB_RADIUS) return all(this.#form, `[name=line][value="${pin.line}"]`, HTMLInputElement).at(0);
    const ring = this.#shown?.ring;
    const index = ring?.discs.findIndex((disc) => distance(disc, point) <= ring.discRadius + 8);
    return all(this.#form, `[name=dead][value="${index}"]`, HTMLInputElement).at(0);
  }

  /** @param {Point} point */
  #dragTo([x, y]) {
    const [centerX, centerY] = this.#shown?.ring?.center ?? [0, 0];
    const turns = (Math.atan2(x - centerX, centerY - y) / (2 * Math.PI) + 1) % 1;
    const position = String(Math.floor(turns * KEY_COUNT));
    const slider = this.#control("position");
    if (slider) slider.value = position;
    else this.#extra.set("position", position);
    this.#takeOver();
    this.#draw();
  }

  /**
   * Draws a frame at a time until `drawFrame` returns false, or something else is drawn.
   * @param {(elapsed: number) => boolean} drawFrame
   */
  #play(drawFrame) {
    cancelAnimationFrame(this.#animationFrame);
    const startedAt = performance.now();
    const step = () => {
      const elapsed = Math.min(MAX_ELAPSED_MILLIS, Math.round(performance.now() - startedAt));
      this.#animationFrame = drawFrame(elapsed) && elapsed < MAX_ELAPSED_MILLIS ? requestAnimationFrame(step) : 0;
    };
    step();
  }

  /** Plays the explainer's animation, if it has one. */
  #animate() {
    if (prefersStillness.matches) this.#draw();
    else this.#play((elapsed) => Boolean(this.#draw(elapsed)?.isAnimating));
  }

  /**
   * Moves a slider from one step to another.
   * @param {HTMLInputElement} slider
   * @param {number} from
   * @param {number} to
   */
  #sweep(slider, from, to, delay = 0) {
    this.#play((elapsed) => {
      const progress = prefersStillness.matches ? 1 : Math.min(1, Math.max(0, (elapsed - delay) / SWEEP_MILLIS));
      const step = String(Math.ceil(from + progress * (to - from)));
      if (step === slider.value) return progress < 1;
      slider.value = step;
      return Boolean(this.#draw());
    });
  }

  /**
   * Ends any animation, and draws what the controls say. Returns nothing if that is invalid.
   * @param {number} [elapsed] How long the animation has run, in milliseconds.
   */
  #draw(elapsed) {
    cancelAnimationFrame(this.#animationFrame);
    this.#animationFrame = 0;
    for (const slider of all(this.#form, "[data-values]", HTMLInputElement)) {
      const value = Explainer.#valueOf(slider);
      slider.ariaValueText = Number.isNaN(Number(value)) ? value : value + slider.dataset.unit;
      slider.nextElementSibling?.replaceChildren(slider.ariaValueText);
    }
    const inputs = all(this.#form, "input", HTMLInputElement).filter((input) => !["checkbox", "radio"].includes(input.type) || input.checked);
    const settings = [...inputs.map((input) => [input.name, Explainer.#valueOf(input)]), ...this.#extra];
    if (elapsed !== undefined) settings.push(["elapsed", String(elapsed)]);
    const query = [this.#element.dataset.settings, ...settings.map(([name, value]) => `${name}=${encodeURIComponent(value)}`)].join("&");
    let error = "";
    try {
      this.#show(JSON.parse(this.#explain(query, this.#picture.clientWidth)));
    } catch (thrown) {
      error = this.#control("labels") ? 'Write labels like {app="blog", env="prod"}, with each value in quotes.' : messageOf(thrown);
    }
    this.#element.classList.toggle("outdated", error !== "");
    setText(one(this.#form, ".error", HTMLElement), error);
    this.#control("labels")?.setAttribute("aria-invalid", String(error !== ""));
    return error ? undefined : this.#shown;
  }

  /** @param {Explanation} explanation */
  #show(explanation) {
    this.#shown = explanation;
    morphChildren(this.#picture, parse(explanation.svg));
    for (const buttons of all(this.#form, ".story-buttons", HTMLElement)) morphChildren(buttons, parse(explanation.buttons));
    const lines = one(this.#form, ".log-lines", HTMLElement);
    morphChildren(lines, parse(explanation.logLines));
    for (const line of all(lines, "input", HTMLInputElement)) line.checked = line.defaultChecked;
    const caption = one(this.#element, "figcaption", HTMLElement);
    // Screen readers wait for the end of an animation, and then get its caption even if it is no longer new.
    const ariaLive = Explainer.#current === this && !explanation.isAnimating ? "polite" : "off";
    if (caption.ariaLive !== ariaLive) Object.assign(caption, { ariaLive, textContent: explanation.caption });
    setText(caption, explanation.caption);
    caption.classList.toggle("bad", explanation.hasFailures);
  }
}
