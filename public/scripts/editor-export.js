// "Put it in" on the Embed page: the block as text, as an image or as a table.

import { copyWithStatus, writeToClipboard } from "./clipboard.js";
import { all, create, messageOf, one } from "./dom.js";
import { computeTable } from "./editor-cluster.js";
import { askWriter, runExperiment } from "./experiment-runs.js";

/** @typedef {{adaptive(): string, svg(isDark: boolean): string, canvas(): HTMLCanvasElement, markdown(file: string, link: string): string, free(): void}} Image */
/** @typedef {{advance(milliseconds: number): boolean, image(): Image, free(): void}} Run */
/** @typedef {import("./editor.js").Block} Block */

const SITE = new URL("..", location.href).href;
/** How What if's worker writes this site's address. */
const SITE_PLACEHOLDER = "https://ringside.invalid/";
const SLICE_MILLIS = 10;

/** @param {string} text */
export const linkTo = (text) => `${SITE}embed/index.html#${new URLSearchParams({ block: text })}`;

/**
 * What if's workers run it, and draw its image.
 * @param {string} block
 * @param {() => boolean} isWanted
 * @returns {Promise<Image | undefined>}
 */
const paintExperiment = async (block, isWanted) => {
  const PIXEL_RATIO = 2;
  const runs = await runExperiment(block, { wantsCost: true, isWanted });
  if (!isWanted()) return undefined;
  const { adaptive, light, alternative } = await askWriter({ paint: { block, runs } });
  const picture = create("img", { src: `data:image/svg+xml,${encodeURIComponent(light)}` });
  await picture.decode();
  const canvas = create("canvas", { width: picture.width * PIXEL_RATIO, height: picture.height * PIXEL_RATIO });
  canvas.getContext("2d")?.drawImage(picture, 0, 0, canvas.width, canvas.height);
  return { adaptive: () => adaptive, svg: () => light, canvas: () => canvas, markdown: (file, link) => `[![${alternative}](${file})](${link})`, free() {} };
};

/**
 * @param {Blob} content
 * @param {string} name
 */
const download = (content, name) => {
  create("a", { href: URL.createObjectURL(content), download: name }).click();
  return `Saved as ${name}.`;
};

/**
 * Line breaks in an attribute would end the HTML block of a Markdown page, and a page may not be in UTF-8.
 * @param {string} text
 */
const toAttribute = (text) => text.replace(/[&"<>]|[^ -~]/gu, (letter) => `&#${letter.codePointAt(0)};`);

/** @param {{Story: new (text: string) => Run, tableSettings(text: string): string}} program */
export const offerExports = (program) => {
  const panel = one(document, "#export", HTMLElement);
  const actions = one(panel, "fieldset", HTMLFieldSetElement);
  const status = one(panel, "#exported", HTMLElement);
  const toCopy = one(panel, "#to-copy", HTMLTextAreaElement);
  const generator = one(panel, "#generator", HTMLSelectElement);
  const setup = one(panel, "#setup pre", HTMLElement);
  const dialog = one(panel, "dialog", HTMLDialogElement);

  /** @type {{text: string, block: Block, image?: Image, table?: import("./editor-cluster.js").Table} | undefined} */
  let current;
  /** @type {object | undefined} Its image or table is being made. */
  let inProgress;

  /** @type {typeof paintExperiment} */
  const paintStory = async (text, isWanted) => {
    const run = new program.Story(text);
    try {
      while (isWanted() && !run.advance(SLICE_MILLIS)) await new Promise((done) => setTimeout(done));
      return isWanted() ? run.image() : undefined;
    } finally {
      run.free();
    }
  };

  /** @param {NonNullable<typeof current>} mine */
  const makeImage = async (mine) => {
    mine.image = await (mine.block.isExperiment ? paintExperiment : paintStory)(mine.text, () => current === mine);
    // The program has escaped all text in it.
    if (mine.image && current === mine) one(panel, "#thumbnail div", HTMLElement).innerHTML = mine.image.svg(false);
  };

  /** Only images and tables need a run of their own. */
  const prepare = async () => {
    const mine = current;
    const isReady = () => Boolean(current && (panel.dataset.destination === "docs" || current.image || current.table));
    actions.disabled = !isReady();
    status.textContent = mine && !isReady() ? "Simulating…" : "";
    toCopy.hidden = true;
    if (!mine || isReady() || inProgress === mine) return;
    inProgress = mine;
    try {
      if (mine.block.isTable) mine.table = (await computeTable(program.tableSettings(mine.text), () => current !== mine))?.table;
      else await makeImage(mine);
      if (current === mine) await prepare();
    } catch (error) {
      status.textContent = messageOf(error);
    }
  };

  /** @param {string} text */
  const copy = (text) => copyWithStatus(text, () => Object.assign(toCopy, { hidden: false, value: text }).select());

  /**
   * @param {Record<string, Blob | Promise<Blob>>} forms
   * @param {() => string | Promise<string>} otherwise
   */
  const copyRich = async (forms, otherwise) => ((await writeToClipboard(forms)) ? "Copied." : otherwise());

  /**
   * @param {string} action
   * @param {NonNullable<typeof current>} figure
   */
  const run = async (action, { text, block, image, table }) => {
    const link = linkTo(text);
    const title = block.title ?? "A Loki cluster, simulated by Ringside";
    const name = block.id ?? (block.title?.toLowerCase().match(/[a-z0-9]+/g)?.slice(0, 8).join("-") || "loki");
    /** @type {() => Promise<Blob>} */
    const toPng = () => new Promise((done) => image?.canvas().toBlob((blob) => blob && done(blob)));
    const markdown = () => `${table?.markdown.replaceAll(SITE_PLACEHOLDER, SITE)}\n[Open this table in Ringside](${link})\n`;

    switch (action) {
      case "block":
        return copy(block.fenced);
      case "html":
        return copy(`<script type="module" src="${SITE}ringside.js"></script>\n<ringside-figure block="${toAttribute(text)}"><a href="${link}">${toAttribute(title)}</a></ringside-figure>`);
      case "frame": {
        const figure = one(document, "#preview ringside-figure", HTMLElement);
        // That also suits a story on a phone, where it is a little higher.
        const height = Math.ceil(figure.offsetHeight) + 24;
        const address = `${SITE}embed.html?${new URLSearchParams({ block: text })}`;
        return copy(`<iframe src="${address}" title="${toAttribute(title)}" width="100%" height="${height}" loading="lazy" frameborder="0"></iframe>`);
      }
      case "svg":
        return download(new Blob([image?.adaptive() ?? ""], { type: "image/svg+xml" }), `${name}.svg`);
      case "markdown":
        return copy(image?.markdown(`${name}.svg`, link) ?? "");
      case "png":
        return download(await toPng(), `${name}.png`);
      case "image":
        return copyRich({ "image/png": toPng() }, async () => `The browser blocked copying. ${download(await toPng(), `${name}.png`)}`);
      case "table":
        return copy(markdown());
      case "rich-table": {
        const toRow = (/** @type {string[]} */ cells, /** @type {number} */ index) => create("tr", {}, ...cells.map((cell) => create(index ? "td" : "th", {}, cell)));
        const html = create(
          "div",
          {},
          create("p", {}, create("strong", {}, table?.headline ?? "")),
          create("table", {}, ...(table?.rows ?? []).map(toRow)),
          create("p", {}, `${table?.facts}. `, create("a", { href: link }, "Open this table in Ringside, with its assumptions")),
        ).innerHTML;
        const forms = { "text/html": new Blob([html], { type: "text/html" }), "text/plain": new Blob([markdown()], { type: "text/plain" }) };
        return copyRich(forms, () => copy(html));
      }
      case "preview":
        one(dialog, "div", HTMLElement).innerHTML = image?.svg(document.documentElement.dataset.theme === "dark") ?? "";
        dialog.showModal();
        return "";
      default:
        return copy(link);
    }
  };

  const showSetup = () => {
    setup.textContent = generator.value.replace("{}", `${SITE}blocks.js`);
    one(panel, "#place", HTMLElement).textContent = generator.selectedOptions[0].dataset.place ?? "";
  };
  showSetup();
  generator.addEventListener("change", showSetup);
  one(panel, "#local", HTMLElement).hidden = !/^(.*\.)?localhost$|^127\.|^\[::1\]$|^0\.0\.0\.0$/.test(location.hostname);

  const destinations = all(panel, "#destinations button", HTMLButtonElement);
  for (const button of all(document, "#export button, .editor > header button", HTMLButtonElement)) {
    button.addEventListener("click", async () => {
      if (destinations.includes(button)) {
        for (const other of destinations) other.ariaPressed = String(other === button);
        panel.dataset.destination = button.value;
        await prepare();
      } else if (button.value === "close") {
        dialog.close();
      } else if (button.value === "setup") {
        status.textContent = await copy(setup.textContent ?? "");
      } else {
        status.textContent = await (current ? run(button.value, current) : copy(location.href));
      }
    });
  }

  /** @param {typeof current} next */
  const replace = (next) => {
    current?.image?.free();
    current = next;
    prepare();
  };
  return {
    withdraw: () => replace(undefined),
    /**
     * @param {string} text
     * @param {Block} block
     */
    update(text, block) {
      panel.classList.toggle("is-table", block.isTable);
      replace({ text, block });
    },
  };
};
