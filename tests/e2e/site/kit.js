// What kit.rs measures in a page, including the shadow roots of its figures.

const BUTTONS = "button, .button, .choice label, .choices label > span";
/** A row of a list can be clicked, but looks like the text around it. */
const CLICKABLE_TEXT = ".lab-events li > button";
/** These are states of a kind, and no kinds of their own. */
const STATES = ":disabled, :hover, [aria-pressed=true], [aria-current], :has(> :checked), :checked + span";

/** @type {(root: Document | ShadowRoot) => Element[]} */
const descendants = (root) =>
  [...root.querySelectorAll("*")].flatMap((element) => [element, ...(element.shadowRoot ? descendants(element.shadowRoot) : [])]);

const shown = () =>
  descendants(document).filter((element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest("svg, .unseen"));

/** @param {string} selector */
const shows = (selector) => shown().some((element) => element.matches(selector));

/** An explainer comes with a wide still, and its module redraws that for the room that there is. */
const awaitsExplainer = () => {
  const picture = document.querySelector(".explainer-picture");
  if (!picture) return false;
  const hasModule = performance.getEntriesByType("resource").some(({ name }) => name.includes("_bg.wasm"));
  return !hasModule || (picture.querySelector("svg")?.viewBox.baseVal.width ?? Infinity) > picture.clientWidth;
};

/** @param {Element} element */
const describe = (element) => `${location.pathname}${location.hash.slice(0, 40)} ${element.outerHTML.slice(0, 100)}`;

/** @param {Element} element */
const hasText = (element) =>
  element.matches("textarea, select, input:not([type=radio], [type=checkbox], [type=range])") ||
  [...element.childNodes].some((node) => node instanceof Text && node.data.trim());

const textSizes = () => {
  const sizes = shown().filter(hasText).map((element) => [getComputedStyle(element).fontSize, describe(element)]);
  return Object.fromEntries(sizes.filter(([size]) => size !== "0px"));
};

/** @param {Element} button */
const lookOf = (button) => {
  const { fontSize, fontWeight, color, backgroundColor, borderTop, borderRadius, textDecorationLine } = getComputedStyle(button);
  return [fontSize, fontWeight, color, backgroundColor, borderTop, borderRadius, textDecorationLine].join(" | ");
};

const buttonKinds = () => {
  const buttons = shown().filter((element) => element.matches(BUTTONS) && !element.matches(`${CLICKABLE_TEXT}, ${STATES}`));
  return Object.fromEntries(buttons.map((button) => [lookOf(button), describe(button)]));
};

/** The sum of all shifts since the document began to load, and what moved. */
const layoutShift = () => {
  const observer = new PerformanceObserver(() => {});
  observer.observe({ type: "layout-shift", buffered: true });
  const shifts = /** @type {(PerformanceEntry & {value: number, sources: {node: Node | null}[]})[]} */ (observer.takeRecords());
  observer.disconnect();
  const moved = shifts.flatMap(({ sources }) => sources.map(({ node }) => node)).filter((node) => node instanceof Element);
  return [shifts.reduce((sum, { value }) => sum + value, 0), moved.map(describe)];
};

Object.assign(window, { kit: { shows, awaitsExplainer, textSizes, buttonKinds, layoutShift } });
