// The dialog that offers a figure of an essay as an iframe and as an image.

import { copyWithStatus } from "./clipboard.js";
import { create } from "./dom.js";

/** What a drawing takes from the page's style sheets. An image has to bring these along. */
const PAINT_PROPERTIES = ["fill", "stroke", "stroke-width", "stroke-dasharray", "opacity", "font-family", "font-size", "font-weight", "visibility"];
const MARGIN = 16;

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 */
const shape = (tag, attributes) => {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
};

/** @param {SVGSVGElement} drawing */
const copyDrawing = (drawing) => {
  const copy = /** @type {SVGSVGElement} */ (drawing.cloneNode(true));
  const copies = copy.querySelectorAll("*");
  drawing.querySelectorAll("*").forEach((part, index) => {
    const style = getComputedStyle(part);
    for (const property of PAINT_PROPERTIES) copies[index].setAttribute(property, style.getPropertyValue(property));
    if (style.display === "none") copies[index].setAttribute("display", "none");
  });
  const { x, y, width, height } = drawing.getBoundingClientRect();
  for (const [name, value] of Object.entries({ x, y, width, height, overflow: "visible" })) copy.setAttribute(name, String(value));
  return copy;
};

/**
 * Each word keeps its place, so the lines break as on the page.
 * @param {Text} node
 * @param {CSSStyleDeclaration} style
 */
const copyWords = (node, style) =>
  [...node.data.matchAll(/[^\s-]+-?|-/g)].map(({ 0: word, index }) => {
    const range = new Range();
    range.setStart(node, index);
    range.setEnd(node, index + word.length);
    const { x, y, height } = range.getBoundingClientRect();
    const font = { "font-family": style.fontFamily, "font-size": style.fontSize, "font-weight": style.fontWeight };
    return Object.assign(shape("text", { x, y: y + 0.8 * height, fill: style.color, ...font }), { textContent: word });
  });

/**
 * Some figures are boxes and text around small drawings.
 * @param {Element} element
 * @returns {Element[]}
 */
const toShapes = (element) => {
  const style = getComputedStyle(element);
  if (!element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) && style.display !== "contents") return [];
  if (element.matches(".unseen")) return [];
  if (element instanceof SVGSVGElement) return [copyDrawing(element)];

  const { x, y, width, height } = element.getBoundingClientRect();
  const border = Math.min(Number.parseFloat(style.borderTopWidth), Number.parseFloat(style.borderLeftWidth));
  const outline = { stroke: style.borderTopColor, "stroke-width": border, "stroke-dasharray": style.borderTopStyle === "solid" ? "none" : 3 };
  const box = shape("rect", { x, y, width, height, rx: Number.parseFloat(style.borderTopLeftRadius), fill: style.backgroundColor, ...outline });
  const inside = [...element.childNodes].flatMap((node) => (node instanceof Element ? toShapes(node) : node instanceof Text ? copyWords(node, style) : []));
  return [box, ...inside];
};

/** @param {Element} picture */
const toImage = (picture) => {
  const bounds = picture.getBoundingClientRect();
  const area = { x: bounds.x - MARGIN, y: bounds.y - MARGIN, width: bounds.width + 2 * MARGIN, height: bounds.height + 2 * MARGIN };
  const image = shape("svg", { width: area.width, height: area.height, viewBox: Object.values(area).join(" ") });
  image.append(shape("rect", { ...area, fill: getComputedStyle(document.body).backgroundColor }), ...toShapes(picture));
  return new Blob([new XMLSerializer().serializeToString(image)], { type: "image/svg+xml" });
};

/**
 * @param {string} name
 * @param {Element} figure
 */
export const offer = (name, figure) => {
  const src = new URL(`?figure=${name}`, location.href).href;
  const title = figure.closest("section")?.querySelector("h2")?.textContent ?? document.title;
  const frame = create("iframe", { title, width: "100%", height: String(Math.ceil(figure.getBoundingClientRect().height) + 24) });
  frame.setAttribute("src", src);
  frame.setAttribute("frameborder", "0");
  const code = Object.assign(document.createElement("textarea"), { className: "mono", readOnly: true, rows: 4, value: frame.outerHTML, ariaLabel: "Code of the iframe" });
  const status = create("span", { className: "note", role: "status" });
  const copy = async () => (status.textContent = await copyWithStatus(code.value, () => code.select()));
  // A running cluster has its picture on a canvas.
  const drawing = figure.shadowRoot ? null : (figure.querySelector(".explainer-picture") ?? figure);
  const image = drawing && create("a", { className: "button", download: `${name}.svg`, href: URL.createObjectURL(toImage(drawing)) }, "Download the SVG");

  const dialog = create("dialog", { className: "figure-offer", ariaLabel: "Embed this figure" });
  const editor = create("a", { href: "../embed/index.html" }, "the Embed page");
  const advice = create("p", {}, "In an iframe, it keeps its controls. The image shows it as it is now. For your own cluster, use ", editor, ".");
  const copyButton = create("button", { type: "button", className: "primary", autofocus: true, onclick: copy }, "Copy the iframe");
  const closeButton = create("button", { type: "button", className: "quiet", onclick: () => dialog.close() }, "Close");
  dialog.append(create("h2", {}, "Embed this figure"), advice, code);
  dialog.append(create("p", { className: "row" }, copyButton, image ?? "", closeButton, status));
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
};
