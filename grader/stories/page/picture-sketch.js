// A sketch describes SVG as plain objects. Painting one changes only the elements that differ from the last.

/** @import { Item, Sketch, SketchChild } from "./picture-types.js" */
import { svg } from "./dom.js";

/** As in `picture.css`. */
const SKETCH_FONT = "system-ui, sans-serif";
/** Whether this page is a deck of slides, whose pictures must be legible from the back of a hall. */
export const IS_ON_SLIDE = document.body.matches(".presenting");
/** The smallest text, in a picture's units. `slides.css` raises the smaller sizes of `picture.css` to match. */
export const MIN_TEXT_SIZE = IS_ON_SLIDE ? 12 : 10;
const HUE_COUNT = 8;
const CHIP_HEIGHT = 22;
const MAX_KNOWN_WIDTHS = 2000;

/** @type {(tag: string, attributes?: import("./dom.js").Attributes, ...children: SketchChild[]) => Sketch} */
export const sketch = (tag, attributes = {}, ...children) => ({
  tag,
  attributes,
  children: children.flatMap((it) => it || []),
});

/** @type {(x: number, y: number, kind: string, ...children: SketchChild[]) => Sketch} */
export const groupAt = (x, y, kind, ...children) =>
  sketch("g", { class: kind, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` }, ...children);

/** @type {(x: number, y: number, kind: string, text: string | number) => Sketch} */
export const textAt = (x, y, kind, text) => sketch("text", { x, y, class: kind }, String(text));

/** @type {(x: number, y: number, width: number, height: number, kind: string, rx?: number) => Sketch} */
export const boxAt = (x, y, width, height, kind, rx = 5) => sketch("rect", { x, y, width, height, rx, class: kind });

/** @type {(kind: string, d: string) => Sketch} */
export const pathOf = (kind, d) => sketch("path", { class: kind, d });

/** @type {WeakMap<Element, (Sketch | string)[]>} */
const paintedSketches = new WeakMap();

/**
 * Makes the children of `parent` look like `children`. An element with a `data-key` stays only with that key.
 * @param {Element} parent
 * @param {(Sketch | string)[]} children
 */
export function paint(parent, children) {
  const before = paintedSketches.get(parent) ?? [];
  children.forEach((child, index) => {
    const old = before[index];
    const present = parent.childNodes[index];
    if (child === old) return;
    const put = (/** @type {Node} */ made) => (present ? present.replaceWith(made) : parent.append(made));
    if (typeof child === "string") return put(document.createTextNode(child));
    const isKept =
      typeof old === "object" && old.tag === child.tag && old.attributes["data-key"] === child.attributes["data-key"];
    const element = isKept ? /** @type {Element} */ (present) : svg(child.tag, child.attributes);
    if (isKept) {
      for (const name of Object.keys({ ...old.attributes, ...child.attributes })) {
        const value = child.attributes[name];
        if (value === old.attributes[name]) continue;
        if (value === undefined || value === false) element.removeAttribute(name);
        else element.setAttribute(name, String(value));
      }
    }
    paint(element, child.children);
    if (!isKept) put(element);
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
  paintedSketches.set(parent, children);
}

/** @type {CanvasRenderingContext2D | null | undefined} */
let textRuler;
/** At a size of 100. @type {Map<string, number>} */
const knownWidths = new Map();

/** The width of bold text. @type {(text: string, size: number) => number} */
export function textWidth(text, size) {
  if (textRuler === undefined) {
    textRuler = document.createElement("canvas").getContext("2d");
    if (textRuler) textRuler.font = `600 100px ${SKETCH_FONT}`;
  }
  if (knownWidths.size > MAX_KNOWN_WIDTHS) knownWidths.clear();
  const width = knownWidths.get(text) ?? textRuler?.measureText(text).width ?? 60 * text.length;
  knownWidths.set(text, width);
  return Math.ceil((width * Math.max(size, MIN_TEXT_SIZE)) / 100);
}

/** @type {(text: string, size: number, room: number) => string} */
export function textWithin(text, size, room) {
  if (textWidth(text, size) <= room) return text;
  const letters = Array.from(text).slice(0, room / 3);
  while (letters.length > 1 && textWidth(`${letters.join("")}…`, size) > room) letters.pop();
  return `${letters.join("")}…`;
}

/** @type {(colour?: number) => string} */
export const hueOf = (colour) => (colour === undefined ? "grey" : `hue${colour % HUE_COUNT}`);

/** Each fits into a square of 12 around the origin. @type {Record<string, string | undefined>} */
const SIGNS = {
  good: "M-4 0l3 3.5l5 -7",
  refused: "M-3.5 -3.5l7 7m0 -7l-7 7",
  locked: "M-4 -1h8v6h-8zM-2.5 -1v-2a2.5 2.5 0 0 1 5 0v2M-3 2h6",
  leaving: "M-5 0h9m-3.5 -3.5l3.5 3.5l-3.5 3.5",
  arriving: "M0 -5v7m-3.5 -3l3.5 3.5l3.5 -3.5M-4.5 5h9",
  wrong: "M0 -5v6m0 3.5v0.5",
  missing: "M0 -5v6m0 3.5v0.5",
  alive: "M0 4.5l-4.2 -4.5a2.6 2.6 0 0 1 4.2 -3a2.6 2.6 0 0 1 4.2 3z",
  suspect: "M-3 -2.5a3 3 0 1 1 4.5 2.6q-1.5 0.8 -1.5 1.9m0 3v0.3",
  dead: "M0 -5.5v11M-3.5 -2h7",
};

/** @type {Record<import("./picture-types.js").Opinion, number | undefined>} */
export const OPINION_COLOURS = { alive: 3, suspect: 5, dead: undefined };

export const CROWN_PATH = "M-12 0l-3 -14l8.5 6l6.5 -10l6.5 10l8.5 -6l-3 14z";

/**
 * An item as a box that begins at the origin and is centred on the x axis.
 * @param {Item} item
 * @param {{room?: number, width?: number, height?: number, sign?: string}} [options] It takes `width`, or else at most `room`.
 * @returns {{width: number, at: (x: number, y: number) => Sketch}}
 */
export function chipOf(item, { width: fixed, room = fixed ?? 200, height = CHIP_HEIGHT, sign = item.mark } = {}) {
  const path = SIGNS[sign];
  const signWidth = path ? (item.text ? 14 : 10) : 0;
  const text = textWithin(item.text, 12, room - 10 - signWidth);
  const mainWidth = textWidth(text, 12);
  const noteRoom = room - 14 - signWidth - mainWidth;
  const note = item.note && noteRoom > 12 ? textWithin(item.note, 10, noteRoom) : "";
  const content = signWidth + mainWidth + (note ? textWidth(note, 10) + 4 : 0);
  const width = fixed ?? Math.min(room, Math.max(CHIP_HEIGHT, content + (item.text ? 14 : 0)));
  const left = (width - content) / 2;
  const shapes = [
    boxAt(0, -height / 2, width, height, "box"),
    path && groupAt(left + 5, 0, "", pathOf(`sign ${sign}`, path)),
    textAt(left + signWidth, 0, "start main", text),
    note && textAt(left + signWidth + mainWidth + 4, 0.5, "start small", note),
  ];
  return { width, at: (x, y) => groupAt(x, y, `item ${item.mark} ${sign} ${hueOf(item.colour)}`, ...shapes) };
}
