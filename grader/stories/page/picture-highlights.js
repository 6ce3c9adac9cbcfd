// What a scene of a story is about: a labelled arrow for each message, and a note for each node at which something happens.

/** @import { Area, Highlight, Point, Sketch } from "./picture-types.js" */
/** @import { Layout } from "./picture-layout.js" */
import { NODE_RADIUS, alongRoute, routeLength, routeOf } from "./picture-layout.js";
import { boxAt, groupAt, pathOf, sketch, textAt, textWidth } from "./picture-sketch.js";
import { FATE_WORDS } from "./picture-words.js";

/**
 * @typedef {{kind: string, lines: string[], status: string, halfWidth: number, halfHeight: number}} Plate A box with text.
 * @typedef {Plate & Point & {anchor: Point, cost: number}} Spot A plate at one place, where a line ties it to `anchor`.
 * @typedef {Point & {degrees: number}} Bearing
 */

const LABEL_LINE = 14;
/** A label is wrapped to the first of these widths, unless the second one fits better. */
const LABEL_WIDTHS = [120, 76];
const ARROW_POINTS = 24;
const MIN_ARROW_LENGTH = 45;
const HOURGLASS = "M-6 -8h12l-12 16h12z";

/** How much of its way a message has covered, and the sign at its tip. @type {Record<string, [number, string]>} */
const ARROW_TIPS = {
  delivered: [1, "M0 0l-11 -5.5v11z"],
  late: [1, "M0 0l-11 -5.5v11z"],
  in_flight: [0.6, HOURGLASS],
  slow: [0.6, HOURGLASS],
  lost: [0.7, "M-6.5 -6.5l13 13m0 -13l-13 13"],
  refused: [0.95, "M-8 0a8 8 0 1 0 16 0a8 8 0 1 0 -16 0M-4 0h8"],
};

/** The author marks a note as harm by beginning it with a cross. @param {Highlight} highlight */
export const isHarm = ({ fate, label }) => fate === "local" && label.startsWith("✗");

/** @type {(one: Area, other: Area) => number} */
function overlapOf(one, other) {
  /** @type {(distance: number, half: number, otherHalf: number) => number} */
  const shared = (distance, half, otherHalf) =>
    Math.max(0, Math.min(half + otherHalf - Math.abs(distance), 2 * half, 2 * otherHalf));
  return (
    shared(one.x - other.x, one.halfWidth, other.halfWidth) * shared(one.y - other.y, one.halfHeight, other.halfHeight)
  );
}

/** @type {(point: Point, half: number) => Area} */
const squareAt = ({ x, y }, half) => ({ x, y, halfWidth: half, halfHeight: half });

/** Breaks a text into lines of similar length. @type {(text: string, room: number) => string[]} */
function wrapped(text, room) {
  const width = textWidth(text, 12);
  const even = width / Math.ceil(width / room);
  /** @type {string[]} */
  const lines = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last && textWidth(last, 12) + textWidth(word, 12) / 2 < even) lines[lines.length - 1] += ` ${word}`;
    else lines.push(word);
  }
  return lines;
}

/** @type {(kind: string, texts: string[], status?: string) => Plate[]} */
const platesOf = (kind, texts, status = "") =>
  LABEL_WIDTHS.map((room) => {
    const lines = texts.flatMap((text) => wrapped(text, room));
    const all = status ? [...lines, status] : lines;
    const halfWidth = Math.max(0, ...all.map((it) => textWidth(it, 12))) / 2 + 4;
    return { kind, lines, status, halfWidth, halfHeight: (LABEL_LINE * all.length) / 2 + 2 };
  });

/**
 * Puts a plate `gap` away from `anchor`, in the direction of `radians`.
 * @type {(plate: Plate, anchor: Point, radians: number, gap: number, cost: number) => Spot}
 */
function spotBeside(plate, anchor, radians, gap, cost) {
  const [dx, dy] = [Math.cos(radians), Math.sin(radians)];
  const distance = gap + Math.abs(dx) * plate.halfWidth + Math.abs(dy) * plate.halfHeight;
  return { ...plate, x: anchor.x + dx * distance, y: anchor.y + dy * distance, anchor, cost: cost + 5 * gap };
}

/**
 * The curve of a message's arrow, and how far the arrow keeps to its right. Close neighbours have no room between them, so
 * their arrows hang below them, each around the earlier ones.
 * @type {(message: Highlight, earlier: Highlight[], layout: Layout) => [[Point, Point, Point], number]}
 */
function arrowRoute({ from, to }, earlier, layout) {
  const { places, scale } = layout;
  const route = routeOf(layout, from, to);
  const lane = earlier.filter((it) => it.from === from && it.to === to).length;
  const [start, end] = [places[from], places[to]];
  if (routeLength(route) >= MIN_ARROW_LENGTH || start.y !== end.y || from === to) {
    return [route, places.length > 2 ? 7.5 + 15 * lane : 13 + 34 * lane];
  }
  const ring = lane + earlier.filter((it) => it.from === to && it.to === from).length;
  const inwards = Math.sign(end.x - start.x) * (6 - 20 * ring);
  const y = start.y + (NODE_RADIUS + 4) * scale;
  const control = { x: (start.x + end.x) / 2, y: y + 56 + 70 * ring };
  return [[{ x: start.x + inwards, y }, control, { x: end.x - inwards, y }], 0];
}

/**
 * The points of a message's arrow. It keeps clear of the texts at both of its nodes.
 * @type {(message: Highlight, earlier: Highlight[], layout: Layout, areas: Area[][]) => Bearing[]}
 */
function arrowPoints(message, earlier, layout, areas) {
  const { from, to, fate } = message;
  const [route, aside] = arrowRoute(message, earlier, layout);
  const all = Array.from({ length: ARROW_POINTS + 1 }, (_, step) => alongRoute(route, step / ARROW_POINTS, aside));
  /** @type {(node: number) => (point: Point) => boolean} */
  const touches = (node) => (point) => areas[node].some((area) => overlapOf(squareAt(point, 2), area) > 0);
  const half = ARROW_POINTS / 2;
  const start = all.slice(0, half - 2).findLastIndex(touches(from)) + 1;
  const excess =
    all
      .toReversed()
      .slice(0, half - 2)
      .findLastIndex(touches(to)) + 1;
  const free = all.slice(start, all.length - excess);
  return free.slice(0, Math.ceil(free.length * ARROW_TIPS[fate][0]));
}

/** @type {(fate: Highlight["fate"], points: Bearing[]) => Sketch} */
function arrowSketch(fate, points) {
  const { x, y, degrees } = points[points.length - 1];
  const [share, tip] = ARROW_TIPS[fate];
  const transform = `translate(${x} ${y}) rotate(${share < 1 ? 0 : degrees})`;
  return sketch(
    "g",
    { class: `highlight ${fate}` },
    pathOf("shaft", `M${points.map((it) => `${it.x.toFixed(1)} ${it.y.toFixed(1)}`).join("L")}`),
    sketch("path", { class: "tip", d: tip, transform }),
  );
}

/** A message's label lies on its arrow or beside it. @type {(message: Highlight, points: Bearing[]) => Spot[]} */
const messageSpots = ({ fate, label }, points) =>
  platesOf(fate, [label], FATE_WORDS[fate]).flatMap((plate) =>
    points.slice(1, -1).flatMap((anchor, index) => {
      const cost = 4 * Math.abs(index + 1.5 - points.length / 2);
      const right = ((anchor.degrees + 90) * Math.PI) / 180;
      const aside = [4, 18, 36].flatMap((gap) => [
        spotBeside(plate, anchor, right, gap, cost),
        spotBeside(plate, anchor, right + Math.PI, gap, cost + 30),
      ]);
      return [{ ...plate, ...anchor, anchor, cost }, ...aside];
    }),
  );

/** A node's notes share one label, preferably above it and far from others. @type {(notes: Highlight[], layout: Layout) => Spot[]} */
function noteSpots(notes, { places, scale }) {
  const centre = places[notes[0].from];
  const texts = notes.map((it, index) => (index < notes.length - 1 ? `${it.label};` : it.label));
  const directions = Array.from({ length: 24 }, (_, step) => (step * Math.PI) / 12);
  return platesOf(notes.some(isHarm) ? "local harm" : "local", texts).flatMap((plate) =>
    directions.flatMap((radians) => {
      /** @type {(distance: number) => Point} */
      const at = (distance) => ({
        x: centre.x + distance * Math.cos(radians),
        y: centre.y + distance * Math.sin(radians),
      });
      const outside = at(70);
      const neighbours = places.filter((it) => it !== centre && Math.hypot(it.x - outside.x, it.y - outside.y) < 70);
      const cost = 20 * Math.sin(radians) + 150 * neighbours.length;
      return [8, 20, 36].map((gap) => spotBeside(plate, at(NODE_RADIUS * scale), radians, gap, cost));
    }),
  );
}

/**
 * Picks for each label the spot at which it covers least. Later rounds let the first labels make way for the last.
 * @type {(labels: Spot[][], fixed: Area[], layout: Layout) => Spot[]}
 */
function placeLabels(labels, fixed, { width, height }) {
  /** @type {(spot: Spot, areas: Area[]) => number} */
  const covered = (spot, areas) => areas.reduce((sum, it) => sum + overlapOf(spot, it) * (it.weight ?? 4), 0);
  const rated = labels.map((spots) =>
    spots.map((spot) => {
      const x = Math.max(spot.halfWidth, Math.min(width - spot.halfWidth, spot.x));
      const y = Math.max(spot.halfHeight, Math.min(height - spot.halfHeight, spot.y));
      const inside = { ...spot, x, y };
      return { ...inside, cost: spot.cost + 15 * spot.lines.length + covered(inside, fixed) };
    }),
  );
  /** @type {Spot[]} */
  const placed = [];
  for (let round = 0; round < 3; round++) {
    rated.forEach((spots, index) => {
      const others = placed.filter((_, other) => other !== index);
      const costs = spots.map((spot) => spot.cost + covered(spot, others));
      placed[index] = spots[costs.indexOf(Math.min(...costs))];
    });
  }
  return placed;
}

/** @param {Spot} spot */
function labelSketch({ kind, lines, status, halfWidth, halfHeight, x, y }) {
  const lineY = (/** @type {number} */ index) => 2 - halfHeight + LABEL_LINE * (index + 0.5);
  return groupAt(
    x,
    y,
    `highlight ${kind}`,
    boxAt(-halfWidth, -halfHeight, 2 * halfWidth, 2 * halfHeight, "plate"),
    ...lines.map((line, index) => textAt(0, lineY(index), "main", line)),
    status && textAt(0, lineY(lines.length), "main status", status),
  );
}

/**
 * Returns the lines, which belong below the nodes, and the labels, which belong above them.
 * @param {Highlight[]} highlights
 * @param {Layout} layout
 * @param {Area[][]} areas What each node covers, with its texts.
 * @param {Area[]} signs Other areas that should stay visible.
 */
export function highlightSketches(highlights, layout, areas, signs) {
  const messages = highlights.filter((it) => it.fate !== "local");
  const arrows = messages.map((message, index) => arrowPoints(message, messages.slice(0, index), layout, areas));
  const notes = areas.map((_, node) => highlights.filter((it) => it.fate === "local" && it.from === node));
  const labels = [
    ...messages.map((message, index) => messageSpots(message, arrows[index])),
    ...notes.filter((it) => it.length > 0).map((it) => noteSpots(it, layout)),
  ];

  // A label may hide a part of a shaft, but not its tip.
  const shafts = arrows.flat().map((point) => ({ ...squareAt(point, 3), weight: 1.5 }));
  const tips = arrows.map((points) => squareAt(points[points.length - 1], 11));
  const spots = placeLabels(labels, [...areas.flat(), ...signs, ...shafts, ...tips], layout);
  const ties = spots.map(({ kind, x, y, anchor }) =>
    pathOf(`highlight tie ${kind}`, `M${x} ${y}L${anchor.x} ${anchor.y}`),
  );
  const lines = messages.map((message, index) => arrowSketch(message.fate, arrows[index]));
  const attributes = { class: "moving", "aria-hidden": "true" };
  return [sketch("g", attributes, ...lines, ...ties), sketch("g", attributes, ...spots.map(labelSketch))];
}
