// An explainer: a diagram of one idea, with its controls. The WASM module draws it anew for every change.

import { all, messageOf, one } from "./dom.js";

/** @typedef {[x: number, y: number]} Point */
/** @typedef {{ center: Point, discs: Point[], discRadius: number, key: number | null, handle: Point | null }} Ring */
/** @typedef {{ svg: string, caption: string, hasFailures: boolean, answer: string, ring: Ring | null, isAnimating: boolean, logLines: string, pins: Pin[] }} Explanation */
/** @typedef {{ line: number, at: Point }} Pin */
/** @typedef {(query: string, width: number) => string} Explain */

const KEY_COUNT = 2 ** 32;
/** How far from the stream's pin a press still picks it up, in pixels. */
const GRAB_RADIUS = 26;
const prefersStillness = matchMedia("(prefers-reduced-motion: reduce)");

/** The WASM modules, each as its script and its code. Only the second contains the engine. */
const MODULES = {
  static: ["./ringside-explainer.js", "./ringside-explainer_bg.wasm"],
  simulated: ["./ringside-gossip.js", "./ringside-gossip_bg.wasm"],
};
/** @type {Partial<Record<keyof typeof MODULES, Promise<Explain>>>} */
const loadedModules = {};

/** @param {string[]} files */
const loadModule = async ([script, code]) => {
  const wasm = fetch(new URL(code, import.meta.url));
  const module = await import(new URL(script, import.meta.url).href);
  await module.default({ module_or_path: wasm });
  return /** @type {Explain} */ (module.explain);
};

/**
 * Makes an explainer respond to its controls. If its module doesn't load, says so below it and rejects.
 * @param {HTMLElement} element
 */
export const startExplainer = async (element) => {
  const kind = "simulated" in element.dataset ? "simulated" : "static";
  try {
    // The small module comes first, so that a slow connection doesn't make it wait for the engine.
    if (kind === "simulated") await loadedModules.static?.catch(() => {});
    return new Explainer(element, await (loadedModules[kind] ??= loadModule(MODULES[kind])));
  } catch (error) {
    one(element, ".error", HTMLElement).textContent = `This figure can’t be changed, because it didn’t load: ${messageOf(error)}`;
    throw error;
  }
};

/**
 * Makes `old` look like `wanted`. Elements that stay can move to their new place by a CSS transition.
 * @param {Element} old
 * @param {Element} wanted
 */
const morph = (old, wanted) => {
  if (old.tagName !== wanted.tagName) return old.replaceWith(wanted);
  for (const { name } of [...old.attributes]) if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of wanted.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const [oldChildren, newChildren] = [[...old.children], [...wanted.children]];
  if (newChildren.length === 0) old.textContent = wanted.textContent;
  newChildren.forEach((child, index) => (index < oldChildren.length ? morph(oldChildren[index], child) : old.append(child)));
  oldChildren.slice(newChildren.length).forEach((child) => child.remove());
};

/**
 * @param {Point} a
 * @param {Point} b
 */
const distance = (a, b) => Math.hypot(a[0] - b[0], a[1] - b[1]);

class Explainer {
  /** The settings that no control holds: where the pin was dragged to, and the previous number of ingesters. */
  #extra = new URLSearchParams();
  /** @type {Explanation | undefined} */
  #shown;
  #ingesterCount = "";
  #isDragging = false;
  #animationFrame = 0;
  #explain;
  #element;
  #picture;
  #form;

  /**
   * @param {HTMLElement} element
   * @param {Explain} explain
   */
  constructor(element, explain) {
    this.#element = element;
    this.#explain = explain;
    this.#picture = one(element, ".explainer-picture", HTMLElement);
    this.#form = one(element, "form", HTMLFormElement);
    this.#ingesterCount = this.#setting("ingesters");
    this.#listenToControls();
    this.#listenToPointer();
    let width = 0;
    new ResizeObserver(() => {
      // Drawing changes the height, which must not happen while the browser reports sizes.
      if (width !== (width = element.clientWidth)) requestAnimationFrame(() => this.#draw());
    }).observe(element);
    const firstSight = new IntersectionObserver(
      (changes) => {
        if (!changes.some((change) => change.intersectionRatio > 0.7)) return;
        firstSight.disconnect();
        this.#animate();
      },
      { threshold: 0.75 },
    );
    firstSight.observe(this.#picture);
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
      const input = one(this.#form, `[name=${name}]:is([type=range], [type=hidden], [value="${value}"])`, HTMLInputElement);
      if (["checkbox", "radio"].includes(input.type)) input.checked = true;
      else input.value = String(input.dataset.values?.split(" ").indexOf(String(value)) ?? value);
      this.#onInput(input);
    }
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
    for (const button of all(this.#form, ".buttons button", HTMLButtonElement)) {
      button.addEventListener("click", () => {
        const input = one(this.#form, ".buttons input", HTMLInputElement);
        input.value = button.value;
        this.#onInput(input);
      });
    }
    this.#form.addEventListener("submit", (event) => event.preventDefault());
    this.#form.addEventListener("input", ({ target }) => target instanceof HTMLInputElement && this.#onInput(target));
    this.#form.querySelector("[value=reseed]")?.addEventListener("click", () => {
      const seed = one(this.#form, "[name=seed]", HTMLInputElement);
      seed.value = String(Number(seed.value) + 1);
      this.#draw();
    });
  }

  /** @param {HTMLInputElement} input */
  #onInput(input) {
    if (input.name === "ingesters") {
      this.#extra.set("from", this.#ingesterCount);
      this.#ingesterCount = Explainer.#valueOf(input);
    }
    if (input.name === "labels") this.#extra.delete("position");
    if (input.type === "range" && input.nextElementSibling) {
      input.nextElementSibling.textContent = input.ariaValueText = Explainer.#valueOf(input) + (input.dataset.unit ?? "");
    }
    // What a button did, and the chosen log line, belong to the settings that were just changed.
    const pressed = all(this.#form, ".buttons input", HTMLInputElement).at(0);
    if (pressed && pressed !== input) pressed.value = pressed.dataset.initial ?? "";
    if (input.name !== "line") for (const line of all(this.#form, "[name=line]", HTMLInputElement)) line.checked = false;
    // The walk along a ring only plays at first sight, so that the pin follows its controls at once.
    if (this.#shown?.ring?.handle) this.#draw();
    else this.#animate();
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
    const { left, top } = one(this.#picture, "svg", SVGSVGElement).getBoundingClientRect();
    return [clientX - left, clientY - top];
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
    return all(this.#form, `[name=dead][value="${index}"]:enabled`, HTMLInputElement).at(0);
  }

  /** @param {Point} point */
  #dragTo([x, y]) {
    const [centerX, centerY] = this.#shown?.ring?.center ?? [0, 0];
    const turns = (Math.atan2(x - centerX, centerY - y) / (2 * Math.PI) + 1) % 1;
    const position = String(Math.floor(turns * KEY_COUNT));
    const slider = this.#control("position");
    if (slider) slider.value = position;
    else this.#extra.set("position", position);
    this.#draw();
  }

  /** Plays the explainer's animation, if it has one. */
  #animate() {
    if (prefersStillness.matches) return this.#draw();
    const startedAt = performance.now();
    const step = () => {
      this.#draw(Math.min(60_000, Math.round(performance.now() - startedAt)));
      if (this.#shown?.isAnimating) this.#animationFrame = requestAnimationFrame(step);
    };
    step();
  }

  /** @param {number} [elapsed] How long the animation has run, in milliseconds. */
  #draw(elapsed) {
    cancelAnimationFrame(this.#animationFrame);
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
    one(this.#form, ".error", HTMLElement).textContent = error;
    this.#control("labels")?.setAttribute("aria-invalid", String(error !== ""));
  }

  /** @param {Explanation} explanation */
  #show(explanation) {
    this.#shown = explanation;
    const template = Object.assign(document.createElement("template"), { innerHTML: explanation.svg });
    morph(one(this.#picture, "svg", SVGSVGElement), one(template.content, "svg", SVGSVGElement));
    const lines = one(this.#form, ".log-lines", HTMLElement);
    const wantedLines = Object.assign(document.createElement("div"), { className: "log-lines", innerHTML: explanation.logLines });
    morph(lines, wantedLines);
    for (const line of all(lines, "input", HTMLInputElement)) line.checked = line.defaultChecked;
    const caption = one(this.#element, "figcaption", HTMLElement);
    if (caption.textContent !== explanation.caption) caption.textContent = explanation.caption;
    caption.classList.toggle("bad", explanation.hasFailures);
  }
}
