// What <ringside-figure> shows for a block that doesn't run by itself: a story in steps, an experiment, or the table
// of what a cluster survives.

import "./answer.js";

/** @typedef {{tone: string, text: string, note: string, recovery: string}} Verdict */
/** @typedef {{style: "plain" | "bold" | "code", text: string}} Span */
/** @typedef {{label: string, text: string}} RequestError */
/**
 * @typedef {object} Panel
 * @property {string} name Such as "Step 2, after 90 s".
 * @property {string} source The caption as it is written.
 * @property {Span[]} caption
 * @property {number} seconds
 * @property {string} time Such as "after 90 s", or the author's label.
 * @property {boolean} isNarrow Whether the verdicts fit beside the picture.
 * @property {string} svg
 * @property {Verdict[]} verdicts
 * @property {RequestError[]} errors
 * @property {string} description
 */
/** @typedef {{title: string, cluster: string, notes: string, hasLabels: boolean, panels: Panel[]}} Steps */
/** @typedef {{advance(milliseconds: number): boolean, steps(width: number): string, free(): void}} Run */
/** @typedef {{Story: new (text: string, file?: string) => Run, tableSettings(text: string): string, tableNote(text: string): string}} Program */

/** How long a story simulates before the page gets its turn. */
const SLICE_MILLIS = 12;

const sheet = new CSSStyleSheet();
sheet.replaceSync(`
  .figure.story:not([hidden]) { display: grid; grid-template-columns: minmax(0, 1fr); }
  .figure.story { height: auto; gap: 12px; padding: 16px; border: 1px solid var(--line); line-height: 1.35; overflow-wrap: anywhere; }
  .story-title, .story-notes { color: var(--ink-soft); font-size: 0.875em; }
  .story .story-title { margin-bottom: -10px; }
  .story-title:empty, .story-notes:empty, .story-count { display: none; }
  /* All panels share one cell, so the height is that of the highest. */
  .story-panels { display: grid; }
  .story-panel { grid-area: 1 / 1; display: grid; grid-template-columns: minmax(0, 1fr) 204px; gap: 12px; align-content: start; align-items: start; }
  .story-panel:not(.current) { visibility: hidden; }
  .story-caption { grid-column: 1 / -1; font-size: 1.0625em; font-weight: 600; }
  /* Bold words only stand out among lighter ones. */
  .story-panels:has(.story-caption strong) .story-caption { font-weight: 400; }
  .story-caption strong { font-weight: 600; }
  .story code { font-family: ui-monospace, monospace; font-size: 0.92em; }
  .story-when { float: right; margin: 0.2em 0 0 12px; color: var(--ink-soft); font-size: 0.824em; font-weight: 400; }
  .story-errors { grid-column: 1 / -1; display: grid; grid-template-columns: auto minmax(0, 1fr); align-items: baseline; gap: 2px 16px; margin: -4px 0 0; padding: 8px 16px; font-size: 0.8125em; background: color-mix(in srgb, var(--ink) 5%, transparent); border-radius: 12px; }
  .story-errors:empty { display: none; }
  .story-errors dt { color: var(--bad); font-size: 0.92em; font-weight: 600; }
  .story-errors dd { margin: 0; }
  .story-picture svg { display: block; width: 100%; height: auto; }
  .story-verdicts { list-style: none; background: var(--surface); border: 1px solid var(--line); border-radius: 12px; }
  .story-verdicts .figure-chip:nth-child(n) { display: flex; min-height: 42px; padding: 4px 12px; gap: 10px; font-size: 0.875em; border-left: 0; }
  .story-verdicts li + li { border-top: 1px solid var(--line); }
  .story-verdicts small { display: block; margin-top: 1px; color: var(--ink-soft); font-size: 0.857em; font-weight: 400; }
  .story-verdicts .no-spare small { color: var(--warn); font-weight: 600; }
  .story-verdicts .recovered span { color: var(--ink); }
  .story-verdicts small b { color: var(--good); font-weight: 600; }
  .story-panel:not(.narrow) { grid-template-columns: minmax(0, 1fr); }
  .story nav { display: flex; align-items: center; justify-content: space-between; gap: 4px; }
  .story nav > button { flex: none; min-width: 64px; }
  .story nav > :last-child { color: var(--accent-ink); background: var(--accent); border-color: var(--accent); }
  .story nav > [aria-disabled="true"]:nth-child(n) { color: var(--ink-soft); background: none; border-color: var(--line); cursor: default; }
  .story ol { flex: 0 1 auto; min-width: 0; display: flex; margin: 0; padding: 0; list-style: none; }
  .story ol li { position: relative; flex: 0 1 108px; width: 108px; min-width: 0; }
  .story ol li + li::before { content: ""; position: absolute; top: 15px; right: calc(50% + 12px); width: calc(100% - 24px); border-top: 1px solid var(--line-strong); }
  .story ol button { display: grid; justify-items: center; gap: 2px; width: 100%; min-height: 44px; padding: 3px 0 0; color: var(--ink-soft); font: inherit; font-size: 0.75em; background: none; border: 0; border-radius: 8px; cursor: pointer; white-space: nowrap; }
  .story ol span { max-width: calc(100% - 2px); font-weight: 400; overflow: hidden; text-overflow: ellipsis; }
  .story ol span:empty::after { content: "\\a0"; }
  .story ol b { box-sizing: border-box; width: 24px; line-height: 22px; font-weight: 600; background: var(--surface); border: 1px solid var(--line-strong); border-radius: 50%; }
  .story ol [aria-current] { color: var(--ink); font-weight: 600; }
  .story ol [aria-current] b { color: var(--accent-ink); background: var(--accent); border-color: var(--accent); }
  .story ol .fails b { position: relative; border-color: var(--bad); }
  .story ol .fails b::after { content: "\\d7" / ""; position: absolute; top: -5px; right: -7px; width: 13px; color: var(--ground); font-size: 11px; line-height: 13px; background: var(--bad); border-radius: 50%; }
  .story footer { display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between; gap: 4px 16px; }
  .figure.story footer > * { padding: 0; color: var(--ink-soft); font-size: 0.75em; text-align: start; }
  .story footer .story-notes { width: 100%; }
  .figure.story footer .figure-link { margin-block: -12px; padding-block: 12px; color: var(--ink); }
  @container (width < 600px) {
    .figure.story { padding: 12px; }
    .story-panel { grid-template-columns: minmax(0, 1fr); gap: 8px; }
    .story-errors { margin: 0; padding-inline: 12px; column-gap: 10px; }
    .story ol:has(li:nth-child(6)) span { display: none; }
    .story nav:has(li:nth-child(9)) { flex-wrap: wrap; }
    .story nav:has(li:nth-child(9)) ol { order: -1; width: 100%; justify-content: center; }
  }
  @container (width < 440px) {
    .story nav:has(li:nth-child(5)) { flex-wrap: wrap; }
    .story nav:has(li:nth-child(5)) ol { order: -1; width: 100%; justify-content: center; }
  }
  /* A wide picture is far higher than cards. The height then follows the step, with the buttons above to keep their place. */
  @media screen {
    .story.mixed .story-title { order: -2; margin: 0; }
    .story.mixed nav { order: -1; }
    .story.mixed .story-panel:not(.current) { height: 0; overflow: hidden; }
  }
  @media print {
    .figure.story:not([hidden]), .story-panels { display: block; }
    .figure.story { border: 0; print-color-adjust: exact; }
    .story .story-title { margin: 0; color: var(--ink); font-size: 1.0625em; font-weight: 600; }
    .story-panel:nth-child(n) { visibility: visible; margin-block: 14px; break-inside: avoid; }
    /* The column of a printed page is narrow, but stacked verdicts would double the pages. */
    .story-panel.narrow { grid-template-columns: minmax(0, 1fr) 190px; }
    .story-count { display: inline; color: var(--ink-soft); font-weight: 400; }
    .story nav, .story-when, .story footer .figure-link { display: none; }
  }`);

/**
 * As in a running figure, a class without its prefix is also a part.
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {string} className
 * @param {...(Node | string)} children
 */
const make = (tag, className, ...children) => {
  const element = document.createElement(tag);
  element.className = className;
  element.setAttribute("part", className.replace(/^(figure|story)-/, ""));
  element.append(...children);
  return element;
};

/** @param {Span} span */
const showSpan = ({ style, text }) => (style === "plain" ? text : make(style === "bold" ? "strong" : "code", "", text));

/** @param {Verdict} verdict */
const showVerdict = ({ tone, text, note, recovery }) => {
  const look = { warns: "warn", fails: "bad" }[tone] ?? tone;
  const ending = recovery ? [", ", make("b", "", recovery)] : [];
  return make("li", `figure-chip ${look}${recovery ? " recovered" : ""}`, make("span", "", text, " ", make("small", "", note, ...ending)));
};

/**
 * @param {Panel} panel
 * @param {boolean} hasLabels
 */
const showPanel = ({ name, caption, time, isNarrow, verdicts, errors }, hasLabels) => {
  const label = hasLabels && time ? [make("bdi", "story-when", time, " ")] : [];
  const quotes = errors.flatMap((error) => [make("dt", "", error.label), make("dd", "", make("code", "", error.text))]);
  return make(
    "div",
    isNarrow ? "story-panel narrow" : "story-panel",
    make("p", "story-caption", ...label, make("span", "story-count", `${name}: `), make("bdi", "", ...caption.map(showSpan))),
    make("div", "story-picture"),
    make("ul", "story-verdicts", ...verdicts.map(showVerdict)),
    make("dl", "story-errors", ...quotes),
  );
};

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
  #note = make("p", "story-notes");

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

class Story extends Still {
  /** @type {Run | undefined} */
  #run;
  /** @type {Panel[]} */
  #panels = [];
  #index = 0;
  #width = 0;
  #link;
  #status = make("p", "unseen");

  /**
   * @param {HTMLElement} host
   * @param {Program} program
   * @param {string} text
   * @param {string | undefined} file
   * @param {string} site
   */
  constructor(host, program, text, file, site) {
    const run = new program.Story(text, file);
    super(host, make("div", "figure story"));
    this.#run = run;
    this.#link = site && !file ? `${site}embed/index.html#${new URLSearchParams({ block: text })}` : "";
    this.#status.role = "status";
    this.container.addEventListener("keydown", ({ key }) => {
      if (key === "ArrowLeft" || key === "ArrowRight") this.#choose(this.#index + (key === "ArrowLeft" ? -1 : 1));
    });
    host.shadowRoot?.adoptedStyleSheets.push(sheet);
    setTimeout(() => this.#simulate(SLICE_MILLIS));
  }

  /** @param {number} milliseconds */
  #simulate(milliseconds) {
    if (!this.#run || this.#panels.length) return;
    try {
      if (!this.#run.advance(milliseconds)) return void setTimeout(() => this.#simulate(SLICE_MILLIS));
      this.#build(JSON.parse(this.#run.steps(440)));
      this.show(this.host.getAttribute("step"));
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      this.container.replaceChildren(Object.assign(make("p", ""), { role: "alert", textContent: `This figure does not run. ${message}` }));
      this.tell("error", { message });
    }
    this.container.hidden = false;
    this.tell("ready", { at: this.now() });
    this.#drawCards();
  }

  /** @param {Steps} steps */
  #build({ title, cluster, notes, hasLabels, panels }) {
    this.#panels = panels;
    this.container.classList.toggle("mixed", new Set(panels.map(({ isNarrow }) => isNarrow)).size > 1);
    /**
     * @param {HTMLButtonElement} button
     * @param {() => number} target
     */
    const leadTo = (button, target) => Object.assign(button, { type: "button", onclick: () => this.#choose(target()) });
    const numbers = panels.map(({ caption, time, verdicts }, index) => {
      const failures = verdicts.filter(({ tone }) => tone === "fails").map(({ text }) => ` ${text}.`);
      const button = make("button", "story-step", make("b", "", String(index + 1)), " ", make("span", "", time));
      // Voice control finds a button by its visible text, so the name has that in one piece.
      button.ariaLabel = `Step ${index + 1}${time && `, ${time}`}: ${caption.map(({ text }) => text).join("")}${failures.join("")}`;
      button.classList.toggle("fails", failures.length > 0);
      return make("li", "", leadTo(button, () => index));
    });
    const back = leadTo(make("button", "figure-button", "Back"), () => this.#index - 1);
    const next = leadTo(make("button", "figure-button", "Next"), () => this.#index + 1);
    const link = Object.assign(make("a", "figure-link", "Open in Ringside"), { href: this.#link, target: "_blank", rel: "noopener", hidden: !this.#link });

    this.container.append(
      make("p", "story-title", title),
      make("div", "story-panels", ...panels.map((panel) => showPanel(panel, hasLabels))),
      Object.assign(make("nav", "story-steps", back, make("ol", "", ...numbers), next), { ariaLabel: "Steps" }),
      make("footer", "", make("p", "figure-cluster", `Simulated: ${cluster}`), link, make("p", "story-notes", notes)),
      this.#status,
    );
  }

  #drawCards() {
    const pictures = [...this.container.querySelectorAll(".story-picture")];
    const width = (this.container.querySelector(".narrow .story-picture") ?? pictures[0])?.clientWidth;
    if (!this.#run || !width || width === this.#width) return;
    this.#width = width;
    /** @type {Steps} */
    const { panels } = JSON.parse(this.#run.steps(width));
    // The program has escaped all text in them.
    pictures.forEach((picture, index) => (picture.innerHTML = panels[index].svg));
  }

  /** @param {number} index */
  #choose(index) {
    if (!this.#panels[index]) return;
    this.host.setAttribute("step", String(index + 1));
    this.#status.textContent = this.#panels[index].description;
    this.tell("step", { step: index + 1, at: this.now(), text: this.#panels[index].source });
  }

  /** @param {string | null} step Its number, from 1. */
  show(step) {
    const last = this.#panels.length - 1;
    if (last < 0) return;
    this.#index = Math.max(0, Math.min(last, (Number.parseInt(step ?? "") || 1) - 1));
    this.container.querySelectorAll(".story-panel").forEach((panel, index) => panel.classList.toggle("current", index === this.#index));
    this.container.querySelectorAll(".story-step").forEach((button, index) => (button.ariaCurrent = index === this.#index ? "step" : null));
    // A disabled button would drop the keyboard's focus.
    const [back, next] = this.container.querySelectorAll("nav > button");
    back.ariaDisabled = String(this.#index === 0);
    next.ariaDisabled = String(this.#index === last);
  }

  now() {
    return this.#panels[this.#index]?.seconds ?? 0;
  }

  /** @param {boolean} isOnDark */
  restyle(isOnDark) {
    this.container.dataset.theme = this.themeOn(isOnDark);
    // The cards' height follows their width, which must not change the element while its size is being observed.
    requestAnimationFrame(() => this.#drawCards());
  }

  print() {
    this.container.dataset.theme = "light";
    this.#simulate(Infinity);
  }

  free() {
    super.free();
    this.#run?.free();
    this.#run = undefined;
  }
}

export const KINDS = { story: Story, table: Table, experiment: Experiment };
