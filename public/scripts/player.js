// The player: one step of a story at a time. It runs the elements of crates/features/figure/src/player/markup.rs, on the
// site's own pages (player-page.js) and in a figure (story.js).

import { all, create, messageOf, one } from "./dom.js";
import { offerHandle } from "./player-stream.js";

/** @typedef {{style: "plain" | "bold" | "code", text: string}} Span */
/** @typedef {{tone: string, text: string, note: string, recovery: string, explanation: string | null}} Verdict */
/** @typedef {{kind: string, label: string, text: string}} Quote */
/** @typedef {{headline: Span[], body: Span[], source: string, button: string, chapter: string | null, when: string, seconds: number}} Step */
/** @typedef {{title: string, steps: Step[], table: string | null, comparison: string | null}} Outline */
/** @typedef {{verdicts: Verdict[], quotes: Quote[], outcome: string, description: string, copies: string, cluster: string, notes: string, simulated: string}} Status */
/**
 * @typedef {object} Playback
 * @property {() => string} outline
 * @property {(read: (property: string) => string) => void} recolour
 * @property {(index: number) => void} play
 * @property {(index: number) => void} jumpTo
 * @property {(milliseconds: number, isStill: boolean) => string | undefined} advance
 * @property {(canvas: HTMLCanvasElement, width: number, height: number) => void} paint
 * @property {() => number | undefined} progress
 * @property {() => number} fade
 * @property {() => boolean} isSeeking
 * @property {() => string | undefined} simulateQuery
 * @property {() => void} free
 */
/** @typedef {Playback & import("./player-stream.js").MovableStream} Run */
/**
 * What differs between a page and a figure.
 * @typedef {object} Host
 * @property {number} repeatMillis For how long a step repeats its motion once it has played.
 * @property {boolean} [movesUnasked] Whether a step that wasn't played moves too.
 * @property {boolean} [hasEnding] Whether a page of the host's follows the last step.
 * @property {() => {label: string, address: string} | undefined} [wayOn] Where the last button leads.
 * @property {() => void} onChoose The reader has gone to a step.
 * @property {() => void} onSettle A step's run has reached its end.
 * @property {(message: string) => void} onFail
 */

/** A longer headline is set in smaller type. */
const MAX_HEADLINE_CHARS = 80;
/** As in crates/features/figure/src/player/stage.rs, where cards stand in for a lower picture. */
const MIN_PICTURE_HEIGHT = 240;
const MAX_QUOTES = 2;

const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
/** @type {Player | undefined} Of a page's players, only the one that was pressed last moves. */
let lastPressed;

/** @param {Span[]} spans */
const toText = (spans) => spans.map(({ text }) => text).join("");

/** @param {Span} span */
const toNodes = ({ style, text }) => {
  if (style !== "plain") return [create(style === "bold" ? "strong" : "code", {}, text)];
  // A pod's name stays on one line.
  return text.split(/(\b[\w-]{1,24}-\d+\b[.,;:!?]*)/).map((part, place) => (place % 2 ? create("span", { className: "whole" }, part) : part));
};

/** @param {Step} step */
const classOfHeadline = ({ headline }) => (toText(headline).length > MAX_HEADLINE_CHARS ? "headline long" : "headline");

/**
 * It takes the room of a caption, so that the longest one decides how high their row is.
 * @param {Step} step
 */
const toPlaceholder = (step) =>
  create(
    "div",
    { className: "placeholder" },
    create("p", { className: classOfHeadline(step) }, ...step.headline.flatMap(toNodes)),
    create("p", { className: "caption" }, ...step.body.flatMap(toNodes)),
  );

/** @param {Verdict} verdict */
const toChip = ({ tone, text, note, recovery, explanation }) => {
  const ending = recovery ? [", ", create("b", {}, recovery)] : [];
  const chip = create("li", { className: recovery ? `${tone} recovered` : tone }, create("span", {}, text, " ", create("small", {}, note, ...ending)));
  if (explanation) chip.title = explanation;
  chip.part.add("chip");
  return chip;
};

/** @param {Quote} quote */
const toQuote = ({ kind, label, text }) => create("span", { className: `quote ${kind}` }, create("b", {}, label || text), " ", create("samp", {}, label && text));

/**
 * An unchanged text is left alone, or a screen reader would read it again.
 * @param {HTMLElement} target
 * @param {string} text
 */
const setText = (target, text) => {
  if (target.textContent !== text) target.textContent = text;
};

/**
 * What scrolls must be within reach of the keyboard.
 * @param {HTMLElement} part
 */
const offerScrolling = (part) => {
  if (part.scrollHeight <= part.clientHeight + 1) part.removeAttribute("tabindex");
  else if (!part.hasAttribute("tabindex")) part.tabIndex = 0;
};

export class Player {
  /** @type {Run | undefined} */
  run;
  /** @type {Step[]} */
  steps = [];
  /** The host's ending comes after the last step. */
  index = 0;

  #root;
  #host;
  #canvas = create("canvas", { role: "img" });
  /** The picture of the step before, which fades out above a new one. */
  #previousPicture = create("canvas", {});
  #handle;
  #size = new ResizeObserver(() => this.#fit());
  #frameRequest = 0;
  /** @type {number | undefined} */
  #lastFrameAt;
  /** For how much longer the step repeats its motion. */
  #movingMillis = 0;
  #status = "";

  /**
   * @param {HTMLElement} root
   * @param {Host} host
   */
  constructor(root, host) {
    this.#root = root;
    this.#host = host;
    this.#handle = offerHandle(this.#part("picture"), this.#canvas, () => this.run, () => this.redraw());
    this.#size.observe(root);

    this.#part("go").addEventListener("click", () => this.press());
    this.#part("back").addEventListener("click", () => this.#choose(this.index - 1, "jumpTo"));
    const choice = one(root, "#choice", HTMLSelectElement);
    choice.addEventListener("change", () => this.#choose(choice.selectedIndex, "jumpTo"));
    const notes = this.#part("notes");
    root.addEventListener("click", ({ target }) => {
      if (!(target instanceof Element) || target.closest("#notes, #tools")) return;
      // A finger gets no tooltip, so a verdict that has one opens the notes, which say the same.
      this.#showNotes(Boolean(notes.hidden && target.closest("[aria-controls=notes], #verdicts [title]")));
    });
  }

  /** @param {string} id */
  #part(id) {
    return one(this.#root, `#${id}`, HTMLElement);
  }

  /**
   * @param {Run} run
   * @returns {Outline}
   */
  open(run) {
    this.close();
    this.run = run;
    /** @type {Outline} */
    const outline = JSON.parse(run.outline());
    this.steps = outline.steps;
    this.#part("title").textContent = outline.title;
    const words = this.#part("words");
    all(words, ".placeholder", HTMLElement).forEach((placeholder) => placeholder.remove());
    words.append(...this.steps.map(toPlaceholder));
    this.#listSteps();
    this.#fit();
    return outline;
  }

  close() {
    this.run?.free();
    this.run = undefined;
  }

  free() {
    this.close();
    this.#size.disconnect();
    if (lastPressed === this) lastPressed = undefined;
  }

  /** @param {(property: string) => string} read */
  recolour(read) {
    this.run?.recolour(read);
    this.redraw();
  }

  /** @param {number} index */
  #chapterOf(index) {
    return this.steps.findLastIndex(({ chapter }, place) => chapter && place <= index);
  }

  #listSteps() {
    /** @type {(index: number, text: string, name: string) => HTMLElement} */
    const toButton = (index, text, name) => create("button", { type: "button", title: name, ariaLabel: name, onclick: () => this.#choose(index, "jumpTo") }, text);
    const items = this.steps.flatMap(({ headline, chapter }, index) => {
      const number = toButton(index, String(index + 1), `Step ${index + 1}: ${toText(headline)}`);
      number.part.add("step");
      const name = chapter ? [create("li", { className: "chapter" }, toButton(index, chapter, chapter))] : [];
      return [...name, create("li", { className: "number" }, number)].map((item) => Object.assign(item, { value: index + 1 }));
    });
    this.#part("steps").replaceChildren(...items);

    const toOption = (/** @type {Step} */ _, /** @type {number} */ index) => {
      const chapter = this.steps[this.#chapterOf(index)]?.chapter;
      return create("option", {}, `${chapter ? `${chapter} ·` : "Step"} ${index + 1} of ${this.steps.length}`);
    };
    this.#part("choice").replaceChildren(...this.steps.map(toOption));
  }

  /**
   * Only the chapter of this step shows its numbers.
   * @param {number} current
   */
  #markStep(current) {
    for (const item of all(this.#part("steps"), "li", HTMLLIElement)) {
      const index = item.value - 1;
      const chapter = this.#chapterOf(index);
      const isOpen = chapter < 0 || chapter === this.#chapterOf(current);
      item.classList.toggle("open", isOpen);
      item.classList.toggle("done", index < current);
      if (item.matches(".number")) one(item, "button", HTMLElement).ariaCurrent = index === current ? "step" : null;
    }
  }

  /** Chooses the layout that the room allows. It is the same for all steps, so that nothing jumps. */
  #fit() {
    const root = this.#root;
    root.classList.remove("low", "crowded");
    const isTooWide = (/** @type {Step} */ { chapter }, /** @type {number} */ index) => {
      if (index > 0 && !chapter) return false;
      this.#markStep(index);
      return this.#part("steps").offsetWidth > this.#part("progress").clientWidth + 1;
    };
    root.classList.toggle("crowded", this.steps.some(isTooWide));
    this.#markStep(this.index);
    root.classList.toggle("low", this.#part("picture").clientHeight < MIN_PICTURE_HEIGHT);
    this.#fitWords();
    this.redraw();
  }

  /** Smaller type comes before scrolling. */
  #fitWords() {
    const words = this.#part("words");
    words.classList.remove("dense");
    words.classList.toggle("dense", words.scrollHeight > words.clientHeight + 1);
  }

  /** The height that is left for the picture. In a low player, that may be less than it takes. */
  get pictureRoom() {
    const [stage, words, picture] = ["stage", "words", "picture"].map((id) => this.#part(id));
    // The height is rounded, and a fraction too much would be cut off.
    return stage.clientHeight ? stage.clientHeight - words.offsetHeight - 1 : Math.max(picture.clientHeight - 1, MIN_PICTURE_HEIGHT);
  }

  get isPlaying() {
    return this.run?.progress() !== undefined;
  }

  /** @param {boolean} isOpen */
  #showNotes(isOpen) {
    this.#part("notes").hidden = !isOpen;
    for (const button of all(this.#root, "[aria-controls=notes]", HTMLElement)) button.ariaExpanded = String(isOpen);
  }

  #showButton() {
    const isLast = this.index + 1 === this.steps.length;
    const next = this.steps[this.index + 1]?.button ?? (isLast && this.#host.hasEnding ? "Finish" : this.#host.wayOn?.()?.label);
    const go = this.#part("go");
    setText(go, this.isPlaying ? "Skip ahead" : (next ?? "Start again"));
    go.className = this.isPlaying ? "playing" : next ? "primary" : "";
    go.style.setProperty("--progress", String(this.run?.progress() ?? 0));
  }

  #showStep() {
    const { index, steps } = this;
    const step = steps[index];
    const back = one(this.#root, "#back", HTMLButtonElement);
    const focused = this.#root.querySelector(":focus");
    this.#root.dataset.shows = step ? "step" : "ending";
    back.disabled = index === 0;
    this.#markStep(index);
    // A button that is disabled or hidden would drop the keyboard's focus.
    if (focused?.matches(":disabled, .number:not(.open) *")) this.#part("go").focus({ preventScroll: true });
    one(this.#root, "#choice", HTMLSelectElement).selectedIndex = Math.min(index, steps.length - 1);
    this.#part("when").textContent = step?.when ?? "";
    this.#part("outcome").textContent = "";
    this.#showButton();
    if (!step) return;

    this.#part("headline").replaceChildren(...step.headline.flatMap(toNodes));
    this.#part("headline").className = classOfHeadline(step);
    this.#part("caption").replaceChildren(...step.body.flatMap(toNodes));
    this.#fitWords();
    for (const id of ["stage", "words"]) this.#part(id).scrollTop = 0;
    const place = [`Step ${index + 1} of ${steps.length}`, step.when].filter(Boolean).join(", ");
    setText(this.#part("announcement"), `${place}. ${toText(step.headline)} ${toText(step.body)}`);
  }

  /** @param {Status} status */
  #showStatus({ verdicts, quotes, description, copies, cluster, notes, simulated }) {
    this.#part("verdicts").replaceChildren(...verdicts.map(toChip));
    const summary = create("span", { className: "cluster" }, create("u", {}, "Simulated"), `: ${cluster}`);
    summary.part.add("cluster");
    const row = this.#part("quotes");
    row.replaceChildren(...(quotes.length ? quotes.slice(0, MAX_QUOTES).map(toQuote) : [summary]));
    row.hidden = false;
    this.#part("notes").replaceChildren(...quotes.map(toQuote), create("p", {}, `Simulated: ${cluster}. ${notes}`));
    setText(one(this.#part("simulated"), "span", HTMLElement), simulated);
    this.#canvas.ariaLabel = description;
    this.#handle.describe(copies);
  }

  /** @param {string} json */
  #takeStatus(json) {
    /** @type {Status} */
    const status = JSON.parse(json);
    if (json !== this.#status) this.#showStatus(status);
    this.#status = json;
    this.#root.classList.remove("pending");
    if (this.isPlaying) return;
    // Beside the picture, the verdicts take their room from the words.
    this.#fitWords();
    if (this.steps[this.index]) setText(this.#part("outcome"), status.outcome);
  }

  /** @param {Run} run */
  #paint(run) {
    const [picture, canvas] = [this.#part("picture"), this.#canvas];
    if (!picture.clientWidth) return;
    run.paint(canvas, picture.clientWidth, this.pictureRoom);
    const context = canvas.getContext("2d");
    if (context && run.fade() > 0 && this.#previousPicture.width) {
      const { width, height } = this.#previousPicture;
      context.save();
      context.resetTransform();
      context.globalAlpha = run.fade();
      context.drawImage(this.#previousPicture, (canvas.width - width) / 2, (canvas.height - height) / 2);
      context.restore();
    }
    if (!canvas.isConnected) picture.replaceChildren(canvas);
    this.#handle.place();
  }

  /** @param {number} now */
  #drawFrame(now) {
    const { run } = this;
    if (!run) return;
    const elapsed = now - (this.#lastFrameAt ?? now);
    const mayMove = !reducedMotion.matches && (this.#host.movesUnasked || lastPressed === this);
    if (!mayMove && this.isPlaying) run.jumpTo(this.index);
    if (!this.isPlaying) this.#movingMillis -= elapsed;
    const isMoving = mayMove && this.#movingMillis > 0 && this.index < this.steps.length;

    const status = run.advance(elapsed, !isMoving);
    const isSeeking = run.isSeeking();
    if (status) this.#takeStatus(status);
    if (!isSeeking) this.#paint(run);
    this.#part("picture").ariaBusy = String(isSeeking);
    this.#showButton();
    for (const id of ["stage", "words"]) offerScrolling(this.#part(id));

    const goesOn = isSeeking || isMoving || this.isPlaying;
    this.#lastFrameAt = goesOn ? now : undefined;
    if (goesOn) this.redraw();
    if (status && !this.isPlaying) this.#host.onSettle();
  }

  redraw() {
    if (this.#frameRequest) return;
    this.#frameRequest = requestAnimationFrame((now) => {
      this.#frameRequest = 0;
      try {
        this.#drawFrame(now);
      } catch (error) {
        this.run = undefined;
        this.#host.onFail(messageOf(error));
      }
    });
  }

  /**
   * @param {number} target
   * @param {"play" | "jumpTo"} way
   */
  goTo(target, way = "jumpTo") {
    if (!this.run) return;
    // The verdicts and quotes of another step would be wrong under this caption.
    this.#root.classList.toggle("pending", target !== this.index);
    const { width, height } = this.#canvas;
    if (width && height) Object.assign(this.#previousPicture, { width, height }).getContext("2d")?.drawImage(this.#canvas, 0, 0);
    this.index = target;
    const plays = way === "play" && target < this.steps.length && !reducedMotion.matches;
    this.#movingMillis = plays || this.#host.movesUnasked ? this.#host.repeatMillis : 0;
    if (plays) this.run.play(target);
    else this.run.jumpTo(Math.min(target, this.steps.length - 1));
    this.#showStep();
    this.redraw();
  }

  /**
   * @param {number} target
   * @param {"play" | "jumpTo"} way
   */
  #choose(target, way) {
    if (!this.run || target < 0) return;
    lastPressed = this;
    this.goTo(target, way);
    this.#host.onChoose();
  }

  /** What the main button does. */
  press() {
    const address = this.#host.wayOn?.()?.address;
    if (this.isPlaying) this.goTo(this.index);
    else if (this.index + 1 < this.steps.length + Number(Boolean(this.#host.hasEnding))) this.#choose(this.index + 1, "play");
    else if (address) location.assign(address);
    else this.#choose(0, "jumpTo");
  }

  /** @param {KeyboardEvent} event */
  handleKey(event) {
    const { key, target } = event;
    if (key === "Escape" && !this.#part("notes").hidden) {
      this.#showNotes(false);
      return event.preventDefault();
    }
    if (event.altKey || event.ctrlKey || event.metaKey || event.shiftKey || event.repeat) return;
    if ((key !== "ArrowLeft" && key !== "ArrowRight") || target instanceof HTMLSelectElement) return;
    event.preventDefault();
    // Some docs sites turn their pages with these keys.
    event.stopPropagation();
    // An arrow key only moves between the steps, and never leaves the page.
    if (key === "ArrowRight" && this.#host.wayOn?.() && this.index + 1 === this.steps.length && !this.isPlaying) return;
    this.#part(key === "ArrowRight" ? "go" : "back").click();
  }
}
