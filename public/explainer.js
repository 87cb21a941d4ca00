// An explainer: a diagram of one idea, with its controls. The WASM module draws it anew for every change.

import { all, messageOf, one } from "./dom.js";

/** @typedef {[x: number, y: number]} Point */
/** @typedef {{ center: Point, discs: Point[], discRadius: number, key: number | null, handle: Point | null, isWalking: boolean }} Ring */
/** @typedef {{ svg: string, caption: string, hasFailures: boolean, answer: string, ring: Ring | null }} Explanation */
/** @typedef {(query: string, width: number) => string} Explain */

const KEY_COUNT = 2 ** 32;
/** How far from the stream's pin a press still picks it up, in pixels. */
const GRAB_RADIUS = 26;
const prefersStillness = matchMedia("(prefers-reduced-motion: reduce)");

/** @returns {Promise<Explain>} */
export const loadModule = async () => {
  const wasm = fetch(new URL("./ringside-explainer_bg.wasm", import.meta.url));
  const module = await import(new URL("./ringside-explainer.js", import.meta.url).href);
  await module.default({ module_or_path: wasm });
  return module.explain;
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

export class Explainer {
  /** The settings that no control holds: where the pin was dragged to, and the previous number of ingesters. */
  #extra = new URLSearchParams();
  /** @type {Explanation | undefined} */
  #shown;
  #ingesterCount = "";
  #isDragging = false;
  #walkFrame = 0;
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
    this.#ingesterCount = this.#control("ingesters")?.value ?? "";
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
        this.#walk();
      },
      { threshold: 0.75 },
    );
    firstSight.observe(this.#picture);
  }

  /**
   * Changes controls as the reader would, starting from the initial state: `{ ingesters: 4 }`.
   * @param {Record<string, number>} changes
   */
  async apply(changes) {
    this.#form.reset();
    this.#ingesterCount = this.#control("ingesters")?.value ?? "";
    this.#picture.scrollIntoView({ block: "nearest", behavior: prefersStillness.matches ? "auto" : "smooth" });
    for (const [name, value] of Object.entries(changes)) {
      const input = one(this.#form, `[name=${name}]:is([type=range], [value="${value}"])`, HTMLInputElement);
      if (input.type === "checkbox") input.checked = true;
      else input.value = String(value);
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

  #listenToControls() {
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
      this.#ingesterCount = input.value;
    }
    if (input.name === "labels") this.#extra.delete("position");
    if (input.type === "range" && input.nextElementSibling) {
      input.nextElementSibling.textContent = input.ariaValueText = Explainer.#valueOf(input);
    }
    this.#draw();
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
      picture.dataset.over = this.#isDragging || this.#isOnPin(event) ? "pin" : this.#switchAt(event) ? "disc" : "";
    });
    picture.addEventListener("lostpointercapture", () => (this.#isDragging = false));
    picture.addEventListener("click", (event) => this.#switchAt(event)?.click());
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
   * The checkbox that kills the ingester under the pointer.
   * @param {MouseEvent} event
   */
  #switchAt(event) {
    const ring = this.#shown?.ring;
    const index = ring?.discs.findIndex((disc) => distance(disc, this.#pointOf(event)) <= ring.discRadius + 8);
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

  /** Lets the walk's arrow travel from stop to stop. */
  #walk() {
    if (prefersStillness.matches || !this.#shown?.ring?.handle) return;
    const startedAt = performance.now();
    const step = () => {
      this.#draw(Math.min(60_000, Math.round(performance.now() - startedAt)));
      if (this.#shown?.ring?.isWalking) this.#walkFrame = requestAnimationFrame(step);
    };
    step();
  }

  /** @param {number} [elapsed] How long the walk's arrow has been on its way, in milliseconds. */
  #draw(elapsed) {
    cancelAnimationFrame(this.#walkFrame);
    const inputs = all(this.#form, "input", HTMLInputElement).filter((input) => input.type !== "checkbox" || input.checked);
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
    const caption = one(this.#element, "figcaption", HTMLElement);
    if (caption.textContent !== explanation.caption) caption.textContent = explanation.caption;
    caption.classList.toggle("bad", explanation.hasFailures);
  }
}
