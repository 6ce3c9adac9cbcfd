// The cluster at one moment: its nodes on a ring, the messages on their links, and each node's state.

/** @import { Board } from "./types.js" */
import { button, html, svg } from "./dom.js";

/** @typedef {{x: number, y: number}} Point */

const NODE_RADIUS = 27;
/** From the centre of the sender. Far enough for the messages on neighbouring links of five nodes not to touch. */
const MESSAGE_DISTANCE = 46;
const FLIGHT_MS = 350;
/** Of one step. A longer exchange is read better in the timeline. */
const MOST_FLIGHTS = 6;

/** @type {(count: number) => Point[]} */
function nodePlaces(count) {
  const radius = Math.max(96, 25 * count);
  const first = count % 2 ? -Math.PI / 2 : -Math.PI / 2 - Math.PI / count;
  return Array.from({ length: count }, (_, index) => {
    const angle = first + (2 * Math.PI * index) / count;
    return { x: radius * Math.cos(angle), y: radius * Math.sin(angle) };
  });
}

/** @type {(from: Point, to: Point) => number} */
const direction = (from, to) => (from === to ? Math.atan2(-from.y, -from.x) : Math.atan2(to.y - from.y, to.x - from.x));

/** @type {(from: Point, angle: number, distance: number) => Point} */
const moved = (from, angle, distance) => ({
  x: from.x + distance * Math.cos(angle),
  y: from.y + distance * Math.sin(angle),
});

/** @type {(place: Point) => string} */
const translation = ({ x, y }) => `translate(${x}px, ${y}px)`;

/**
 * A shape that works like a button.
 * @param {import("./dom.js").Attributes} attributes
 * @param {string} label
 * @param {() => void} action
 * @param {import("./dom.js").Child[]} shapes
 */
function clickable(attributes, label, action, ...shapes) {
  const group = svg("g", { role: "button", tabindex: 0, ...attributes }, svg("title", {}, label), ...shapes);
  group.addEventListener("click", action);
  group.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    action();
  });
  return group;
}

/** @type {(board: Board, places: Point[], one: number, other: number) => SVGElement} */
function linkShape({ view, names, play }, places, one, other) {
  const isCut = view.cut_links.some(([low, high]) => low === one && high === other);
  const angle = direction(places[one], places[other]);
  const [from, to] = [moved(places[one], angle, NODE_RADIUS), moved(places[other], angle, -NODE_RADIUS)];
  const [line, pair] = [`M${from.x} ${from.y}L${to.x} ${to.y}`, `${names[one]} ${names[other]}`];
  // Not in the middle, where the links across the ring meet.
  const mark = moved(from, angle, Math.min(Math.hypot(to.x - from.x, to.y - from.y) / 2, 56));
  return clickable(
    { class: isCut ? "link cut" : "link", "data-key": `link ${pair}` },
    `${isCut ? "Heal" : "Cut"} the link between ${names[one]} and ${names[other]}`,
    () => play(`${isCut ? "heal" : "cut"} ${pair}`),
    svg("path", { class: "reach", d: line }),
    svg("path", { d: line }),
    isCut && svg("path", { class: "cross", d: `M${mark.x - 6} ${mark.y - 6}l12 12m0 -12l-12 12` }),
  );
}

/** @type {(board: Board, place: Point, node: number) => SVGElement} */
function nodeShape({ view, names, chosen, choose }, { x, y }, node) {
  const { name, is_down: isDown } = view.nodes[node].state;
  const culprit = view.timeline.find((entry) => entry.broken)?.event;
  const hasBroken = (culprit?.delivered?.[1] ?? culprit?.local?.[0]) === node;
  const isChosen = chosen?.node === node;
  // On the outside of the ring, where no message lies.
  const badge = moved({ x: 0, y: 0 }, Math.atan2(y, x), NODE_RADIUS);
  const width = name.length > 7 ? 2 * NODE_RADIUS - 6 : undefined;
  return clickable(
    {
      class: isDown ? "node down" : "node",
      "data-key": `node ${name}`,
      "aria-pressed": String(isChosen),
      transform: `translate(${x} ${y})`,
    },
    `Show the moves of ${name}${isDown ? ", which is down" : ""}`,
    () => choose({ node }),
    svg("circle", { r: NODE_RADIUS }),
    svg(
      "text",
      {
        y: isDown ? -5 : 0,
        class: names.some((it) => it.length > 3) && "long",
        textLength: width,
        lengthAdjust: "spacingAndGlyphs",
      },
      name,
    ),
    isDown && svg("text", { y: 11, class: "long" }, "down"),
    hasBroken && svg("circle", { class: "badge", cx: badge.x, cy: badge.y, r: 10 }),
    hasBroken && svg("path", { class: "badge", d: `M${badge.x} ${badge.y - 6}v7.5m0 2v2.5` }),
  );
}

/** @type {(board: Board, places: Point[], from: number, to: number) => SVGElement | undefined} */
function messageShape({ view, names, chosen, choose }, places, from, to) {
  const held = view.kept.flatMap((it) => (it.is_released ? [] : it.messages));
  const [flying, waiting] = [view.in_flight, held].map(
    (list) => list.filter((it) => it.from === from && it.to === to).length,
  );
  const count = flying + waiting;
  if (count === 0) return undefined;
  const angle = direction(places[from], places[to]);
  const { x, y } = moved(places[from], angle, MESSAGE_DISTANCE);
  const isChosen = chosen?.from === from && chosen.to === to;
  return clickable(
    {
      class: flying ? "message" : "message held",
      "data-key": `messages ${from} ${to}`,
      "aria-pressed": String(isChosen),
      transform: `translate(${x} ${y})`,
    },
    `Show the ${count === 1 ? "message" : `${count} messages`} from ${names[from]} to ${names[to]}`,
    () => choose({ from, to }),
    svg("path", {
      class: "body",
      d: "M19 0L7 9.7A12 12 0 1 1 7 -9.7Z",
      transform: `rotate(${(angle * 180) / Math.PI})`,
    }),
    count > 1
      ? svg("text", { class: "long" }, `×${count}`)
      : svg("path", { class: "envelope", d: "M-6.5 -4.5h13v9h-13zl6.5 5l6.5 -5" }),
  );
}

/** @param {Board} board */
export function ring(board) {
  const places = nodePlaces(board.names.length);
  const pairs = places.flatMap((_, one) => places.map((_, other) => [one, other]));
  const margin = NODE_RADIUS + 11;
  const [xs, ys] = [places.map((it) => it.x), places.map((it) => it.y)];
  const [left, top] = [Math.min(...xs) - margin, Math.min(...ys) - margin];
  const [width, height] = [Math.max(...xs) + margin - left, Math.max(...ys) + margin - top];
  return svg(
    "svg",
    {
      class: "ring",
      role: "group",
      "aria-label": "The cluster",
      viewBox: `${left} ${top} ${width} ${height}`,
      width,
      height,
    },
    ...pairs.map(([one, other]) => one < other && linkShape(board, places, one, other)),
    ...places.map((place, node) => nodeShape(board, place, node)),
    ...pairs.map(([from, to]) => messageShape(board, places, from, to)),
  );
}

/**
 * Lets the messages of the last step travel along their links, one after another.
 * @param {SVGElement} picture
 * @param {Board} board
 */
export function animateDeliveries(picture, { view, names, firstNew }) {
  if (matchMedia("(prefers-reduced-motion: reduce)").matches) return;
  const places = nodePlaces(names.length);
  const deliveries = view.timeline.slice(firstNew).flatMap(({ event }) => (event.delivered ? [event.delivered] : []));
  deliveries.slice(0, MOST_FLIGHTS).forEach(([from, to], index) => {
    const angle = direction(places[from], places[to]);
    const ends = [moved(places[from], angle, NODE_RADIUS), moved(places[to], angle, -NODE_RADIUS)];
    const dot = picture.appendChild(svg("circle", { class: "flight", r: 7 }));
    const frames = ends.map((place) => ({ transform: translation(place), opacity: 1 }));
    dot.animate(frames, { duration: FLIGHT_MS, delay: index * FLIGHT_MS }).onfinish = () => dot.remove();
  });
}

/**
 * A row for each node. The facts that the last step has changed are marked.
 * @param {Board} board
 */
export function states({ view, firstNew, chosen, choose }) {
  const changes = view.timeline.slice(firstNew).flatMap((entry) => entry.changes);
  // A fact is as wide in each row, so that the rows line up.
  const allFacts = view.nodes.flatMap((it) => it.state.facts);
  const longestValue = (/** @type {string} */ fact) =>
    Math.max(...allFacts.map(([name, value]) => (name === fact ? value.length : 0)));
  const rows = view.nodes.map(({ state }, node) => {
    const facts = state.facts.map(([fact, value]) => {
      const isChanged = changes.some((it) => it.node === node && it.fact === fact);
      const cell = html("div", {}, html("dt", {}, fact), html("dd", {}, isChanged ? html("mark", {}, value) : value));
      cell.style.setProperty("--letters", String(longestValue(fact)));
      return cell;
    });
    const isChosen = chosen?.node === node;
    const label = state.is_down ? `${state.name} (down)` : state.name;
    const name = button(`state ${state.name}`, label, () => choose({ node }), { "aria-pressed": String(isChosen) });
    return html("div", { class: state.is_down ? "state down" : "state" }, name, html("dl", {}, ...facts));
  });
  return html("div", { class: "states", role: "group", "aria-label": "The state of each node" }, ...rows);
}
