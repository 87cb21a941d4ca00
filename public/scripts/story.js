// What <ringside-figure> shows for a block that doesn't run by itself: a story in steps, an experiment, or the table
// of what a cluster survives.

import "./answer.js";
import { create, one } from "./dom.js";
import { Player } from "./player.js";

/**
 * @typedef {object} Program
 * @property {new (text: string, file?: string) => import("./player.js").Run} Player
 * @property {new (text: string, file?: string) => {advance(milliseconds: number): boolean, stepImages(): string[], free(): void}} Story
 * @property {() => string} playerMarkup
 * @property {() => string} playerStylesheet
 * @property {(text: string) => string} tableSettings
 * @property {(text: string) => string} tableNote
 */

/** For how long a step repeats its motion, so that a page full of stories leaves the CPU alone. */
const REPEAT_MILLIS = 8000;
/** The height of a row of cards. */
const MIN_PICTURE_ROOM = 130;

const sheet = new CSSStyleSheet();

/** The methods that the element calls on a running figure. */
class Still {
  /**
   * @param {HTMLElement} host
   * @param {HTMLElement} container
   */
  constructor(host, container) {
    this.host = host;
    this.container = container;
    container.hidden = true;
    host.shadowRoot?.append(container);
  }

  /**
   * @param {string} name
   * @param {object} detail
   */
  tell(name, detail) {
    this.host.dispatchEvent(new CustomEvent(name, { detail }));
  }

  /** @param {boolean} isOnDark */
  themeOn(isOnDark) {
    const theme = this.host.getAttribute("theme") ?? "";
    return ["light", "dark"].includes(theme) ? theme : isOnDark ? "dark" : "light";
  }

  free() {
    this.container.remove();
  }

  now() {
    return 0;
  }

  label() {}
  play() {}
  print() {}
  speed() {}

  static {
    for (const name of ["seek", "apply", "until", "trace", "ask", "snapshot", "quiz", "log"]) {
      const refuse = () => {
        throw new Error(`A story or a table has no “${name}”. Use a block without steps.`);
      };
      Object.assign(Still.prototype, { [name]: refuse });
    }
  }
}

/** A page of What if, in a frame. */
class Answer extends Still {
  #note = create("p", {});

  /**
   * @param {HTMLElement} host
   * @param {{question: string, settings: string, title: string, note: string}} page
   * @param {string} site
   */
  constructor(host, { question, settings, title, note }, site) {
    const answer = document.createElement("ringside-answer");
    answer.textContent = host.getAttribute("caption") ?? title;
    for (const [name, value] of Object.entries({ question, settings, site: host.getAttribute("site") ?? site })) answer.setAttribute(name, value);
    super(host, answer);
    this.#note.textContent = note;
    if (note) answer.after(this.#note);
    queueMicrotask(() => this.tell("ready", { at: 0 }));
  }

  free() {
    super.free();
    this.#note.remove();
  }

  /** @param {boolean} isOnDark */
  restyle(isOnDark) {
    this.container.hidden = false;
    this.container.setAttribute("theme", this.themeOn(isOnDark));
  }
}

class Table extends Answer {
  /** @param {ConstructorParameters<typeof Story>} parts */
  constructor(...[host, program, text, , site]) {
    const settings = `${program.tableSettings(text)}&only=table`;
    super(host, { question: "survives", settings, title: "What our Loki survives", note: program.tableNote(text) }, site);
  }
}

class Experiment extends Answer {
  /** @param {ConstructorParameters<typeof Story>} parts */
  constructor(...[host, program, text, , site]) {
    const settings = String(new URLSearchParams({ block: text }));
    super(host, { question: "try", settings, title: "Our Loki with and without a change", note: program.tableNote(text) }, site);
  }
}

/** The player, in a figure. */
class Story extends Still {
  #player;
  #root;
  #dialog = create("dialog", {});
  /** What is printed in place of the player. */
  #images = create("div", { className: "printed" });
  #paintImages;
  #isReady = false;

  /**
   * @param {HTMLElement} host
   * @param {Program} program
   * @param {string} text
   * @param {string | undefined} file
   * @param {string} site
   */
  constructor(host, program, text, file, site) {
    const run = new program.Player(text, file);
    super(host, create("div", { className: "figure story starting" }));
    if (!sheet.cssRules.length) sheet.replaceSync(program.playerStylesheet());
    host.shadowRoot?.adoptedStyleSheets.push(sheet);
    const root = (this.#root = create("div", { className: "player", innerHTML: program.playerMarkup() }));
    this.container.part.add("figure");
    this.container.append(root, this.#dialog, this.#images);
    this.container.hidden = false;
    // A screen reader would otherwise read out every story while the page loads.
    const announcements = [...root.querySelectorAll("[role=status]")];
    announcements.forEach((region) => (region.ariaLive = "off"));

    this.#player = new Player(root, {
      repeatMillis: REPEAT_MILLIS,
      onChoose: () => {
        announcements.forEach((region) => (region.ariaLive = null));
        this.#reportStep();
      },
      onSettle: () => this.#reveal(),
      onFail: (message) => {
        this.container.replaceChildren(create("p", { role: "alert" }, `This figure does not run. ${message}`));
        this.tell("error", { message });
        this.#reveal();
      },
    });
    root.addEventListener("keydown", (event) => this.#player.handleKey(event));
    this.#dialog.ariaLabel = this.#player.open(run).title || "A story";
    this.#player.goTo(this.#indexOf(host.getAttribute("step")));
    this.#offerLinks(site && !file ? site : "", text);

    this.#paintImages = () => {
      const story = new program.Story(text, file);
      story.advance(Infinity);
      // The program has escaped all text in them.
      this.#images.innerHTML = story.stepImages().join("");
      story.free();
    };
  }

  /**
   * @param {string} site Empty if no site can open the story.
   * @param {string} block
   */
  #offerLinks(site, block) {
    const root = this.#root;
    Object.assign(one(root, "#open", HTMLAnchorElement), { href: `${site}embed/index.html#${new URLSearchParams({ block })}`, hidden: !site });
    const enlarge = one(root, "#enlarge", HTMLButtonElement);
    /** @param {HTMLElement} place */
    const moveTo = (place) => {
      const isWindowed = root.classList.toggle("windowed", place === this.#dialog);
      one(enlarge, "span", HTMLElement).textContent = isWindowed ? "Close" : "Full window";
      place.prepend(root);
    };
    enlarge.addEventListener("click", () => {
      if (this.#dialog.open) return this.#dialog.close();
      // A dialog would only fill the frame.
      if (site && parent !== window) return void open(`${site}present/index.html#${new URLSearchParams({ block, step: String(this.#player.index + 1) })}`, "_blank", "noopener");
      moveTo(this.#dialog);
      this.#dialog.showModal();
      one(root, "#go", HTMLElement).focus();
    });
    this.#dialog.addEventListener("close", () => {
      moveTo(this.container);
      enlarge.focus({ preventScroll: true });
    });
  }

  #reveal() {
    if (this.#isReady) return;
    this.#isReady = true;
    this.host.style.removeProperty("--least-height");
    if (this.#player.run && this.host.hasAttribute("height") && this.#player.pictureRoom < MIN_PICTURE_ROOM) {
      this.host.style.setProperty("--least-height", `${this.host.offsetHeight + MIN_PICTURE_ROOM - this.#player.pictureRoom}px`);
    }
    this.container.classList.remove("starting");
    this.tell("ready", { at: this.now() });
  }

  #reportStep() {
    const { index, steps } = this.#player;
    this.host.setAttribute("step", String(index + 1));
    this.tell("step", { step: index + 1, at: this.now(), text: steps[index].source });
  }

  /** @param {string | null} step Its number, from 1. */
  #indexOf(step) {
    return Math.max(0, Math.min(this.#player.steps.length, Number.parseInt(step ?? "") || 1) - 1);
  }

  /** @param {string | null} step */
  show(step) {
    if (this.#indexOf(step) !== this.#player.index) this.#player.goTo(this.#indexOf(step));
  }

  now() {
    return this.#player.steps[this.#player.index].seconds;
  }

  /** @param {boolean} isOnDark */
  restyle(isOnDark) {
    this.container.dataset.theme = this.themeOn(isOnDark);
  }

  /** @param {(element: Element, property: string) => string} read */
  recolour(read) {
    this.#player.recolour((property) => read(this.container, property));
  }

  print() {
    if (this.#player.run && !this.#images.hasChildNodes()) this.#paintImages();
  }

  free() {
    super.free();
    this.#player.free();
  }
}

export const KINDS = { story: Story, table: Table, experiment: Experiment };
