// The handle with which a reader moves a stream around the player's ring: by dragging, by a tap, or with the arrow keys.

import { create } from "./dom.js";

/**
 * @typedef {object} MovableStream
 * @property {() => Float64Array | undefined} streamHandle
 * @property {(x: number, y: number, isHeld: boolean) => boolean} moveStream
 * @property {(step: number) => void} stepStream
 */

/** @type {Record<string, number>} */
const STEPS = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 };

/**
 * @param {HTMLElement} picture
 * @param {HTMLCanvasElement} canvas
 * @param {() => MovableStream | undefined} getStream
 * @param {() => void} redraw
 */
export const offerHandle = (picture, canvas, getStream, redraw) => {
  const handle = create("div", { id: "handle", role: "slider", tabIndex: 0, hidden: true, ariaLabel: "The stream’s spot on the ring" });

  /**
   * @param {PointerEvent} event
   * @param {boolean} isHeld
   */
  const moveTo = ({ clientX, clientY }, isHeld) => {
    const { left, top } = canvas.getBoundingClientRect();
    const hasMoved = getStream()?.moveStream(clientX - left, clientY - top, isHeld);
    if (hasMoved) redraw();
    return hasMoved;
  };

  picture.addEventListener("pointerdown", (event) => {
    if (handle.hidden || event.button !== 0) return;
    // A press on the handle itself leaves the stream at its labels' spot.
    if (event.target === handle || moveTo(event, false)) picture.setPointerCapture(event.pointerId);
  });
  picture.addEventListener("pointermove", (event) => picture.hasPointerCapture(event.pointerId) && moveTo(event, true));
  // Otherwise a drag would take the arrow keys away from the steps.
  handle.addEventListener("mousedown", (event) => event.preventDefault());
  handle.addEventListener("keydown", (event) => {
    if (!STEPS[event.key] || event.altKey || event.metaKey) return;
    event.preventDefault();
    event.stopPropagation();
    getStream()?.stepStream(STEPS[event.key]);
    redraw();
  });

  return {
    /** Puts it where the canvas has just been painted with it. */
    place() {
      const [x, y] = getStream()?.streamHandle() ?? [];
      handle.hidden = x === undefined;
      if (!handle.isConnected) picture.append(handle);
      if (handle.hidden) return;

      handle.style.translate = `${canvas.offsetLeft + x}px ${canvas.offsetTop + y}px`;
      const turns = Math.atan2(x - canvas.offsetWidth / 2, canvas.offsetHeight / 2 - y) / (2 * Math.PI);
      handle.ariaValueNow = String(Math.round(((turns + 1) % 1) * 100));
    },

    /** @param {string} copies */
    describe(copies) {
      handle.ariaValueText = `Copies go to ${copies}`;
    },
  };
};
