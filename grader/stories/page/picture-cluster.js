// The nodes, their links, and the messages that wait on the links.

/** @import { Area, DrawnNode, Picture, Sketch, SketchChild, Still } from "./picture-types.js" */
/** @import { Layout } from "./picture-layout.js" */
import { highlightSketches, isHarm } from "./picture-highlights.js";
import { NODE_RADIUS, SITE_GAP, alongRoute, routeLength, routeOf } from "./picture-layout.js";
import { hasRival, linksOf } from "./picture-meaning.js";
import { CROWN_PATH, OPINION_COLOURS, boxAt, chipOf, groupAt, hueOf, pathOf, sketch } from "./picture-sketch.js";
import { MIN_TEXT_SIZE, textAt, textWidth } from "./picture-sketch.js";

/** The room that a waiting message needs around its centre. */
const MESSAGE_RADIUS = 15;

/** @type {(shape: Picture["shape"]) => SketchChild[]} */
function outlineOf(shape) {
  const disc = sketch("circle", { class: "body", r: NODE_RADIUS });
  switch (shape) {
    case "leader":
    case "candidate":
      return [disc, groupAt(0, shape === "leader" ? -30 : -37, "", pathOf("crown", CROWN_PATH))];
    case "liar":
      return [
        pathOf("horns", "M-25 -11q-13 -16 -3 -34q2 16 18 20zM25 -11q13 -16 3 -34q-2 16 -18 20z"),
        disc,
        pathOf("eyes", "M-17 -15l12 5l-8 3zM17 -15l-12 5l8 3z"),
      ];
    case "client":
      return [
        pathOf("body", "M-28 24v-16q0 -22 22 -22h12q22 0 22 22v16z"),
        sketch("circle", { class: "body", cy: -27, r: 12 }),
      ];
    case "store":
      return [
        pathOf("body", "M-27 -25a27 8 0 0 1 54 0v41a27 8 0 0 1 -54 0z"),
        pathOf("detail", "M-27 -25a27 8 0 0 0 54 0"),
      ];
    case "phone":
      return [boxAt(-21, -38, 42, 66, "body", 8), pathOf("detail", "M-6 -31h12")];
    case "clock": {
      const hours = [...Array(12).keys()].map((hour) => {
        const [x, y] = [Math.cos((hour * Math.PI) / 6), Math.sin((hour * Math.PI) / 6)];
        return `M${23 * x} ${23 * y}L${27 * x} ${27 * y}`;
      });
      return [pathOf("body", "M-3 -27v-6h-5v-6h16v6h-5v6"), disc, pathOf("detail", hours.join(""))];
    }
    default:
      return [disc];
  }
}

/** A voter's name stands in its dot if it fits. @type {(votes: {from: number[], of: number}, nodes: DrawnNode[]) => Sketch} */
function voteDots({ from, of }, nodes) {
  const step = Math.min(Math.max(15, MIN_TEXT_SIZE + 5), 90 / of);
  const dots = [...Array(of).keys()].map((place) => {
    const name = nodes[from[place]]?.name;
    return groupAt(
      step * (place - (of - 1) / 2),
      0,
      name ? "vote granted" : "vote",
      sketch("circle", { r: step / 2 - 0.8 }),
      name?.length === 1 && textAt(0, 0, "", name),
    );
  });
  return groupAt(0, NODE_RADIUS + 3, "votes", ...dots);
}

/** @type {(key: string, kind: string, label: string, more: import("./dom.js").Attributes, ...shapes: SketchChild[]) => Sketch} */
const shapeButton = (key, kind, label, more, ...shapes) =>
  sketch(
    "g",
    { class: kind, role: "button", tabindex: 0, "data-key": key, ...more },
    sketch("title", {}, label),
    ...shapes,
  );

/**
 * What is written below a node, in the node's own units: the item that it holds, and its caption.
 * @param {DrawnNode} node
 * @param {Layout} layout
 * @param {number} index
 */
function labelsOf({ picture: { role, votes, holds }, is_down: isDown }, { places, scale, width }, index) {
  /** A long label at the edge moves inwards. @param {number} half Of its width. */
  const shiftOf = (half) =>
    Math.max(0, half - places[index].x / scale) - Math.max(0, half - (width - places[index].x) / scale);
  const held = holds && chipOf(holds, { room: 124 });
  const heldX = held ? shiftOf(held.width / 2) : 0;
  const caption = isDown ? "down" : role;
  const half = textWidth(caption ?? "", 11) / 2;
  const shift = shiftOf(half);
  const captionY = held || votes ? 51 : 45;
  /** @type {Area[]} */
  const areas = [];
  if (caption) areas.push({ x: shift, y: captionY, halfWidth: half, halfHeight: 8 });
  if (held) areas.push({ x: heldX, y: NODE_RADIUS + 3, halfWidth: held.width / 2, halfHeight: 11 });
  else if (votes) areas.push({ x: 0, y: NODE_RADIUS + 3, halfWidth: Math.min(45, 7.5 * votes.of), halfHeight: 7 });
  return {
    held: held?.at(heldX - held.width / 2, NODE_RADIUS + 3),
    caption: caption && textAt(shift, captionY, "role", caption),
    areas,
  };
}

/** @type {(still: Still, layout: Layout, index: number, label: string) => Sketch} */
function nodeSketch({ nodes, chosen, culprit, highlights }, layout, index, label) {
  const { places, scale } = layout;
  const node = nodes[index];
  const { shape, term, votes } = node.picture;
  const isRival = hasRival(node, nodes) || highlights?.some((it) => it.from === index && isHarm(it));
  const room = shape === "phone" || shape === "clock" ? 36 : 46;
  const size = Math.min(17, ...nodes.map((it) => (17 * room) / textWidth(it.name, 17)));
  const nameY = term ? -6 : { liar: 6, client: 5, store: 1, phone: -3 }[/** @type {string} */ (shape)];
  const { held, caption } = labelsOf(node, layout, index);
  return shapeButton(
    `node ${node.name}`,
    `node ${shape} ${hueOf(term?.[1])}${node.is_down ? " down" : ""}${isRival ? " rival" : ""}`,
    label,
    {
      "data-node": index,
      "aria-pressed": chosen !== undefined && String(chosen?.node === index),
      transform: `translate(${places[index].x} ${places[index].y}) scale(${scale})`,
    },
    sketch("circle", { class: "halo", r: NODE_RADIUS + 11 }),
    sketch(
      "g",
      { class: "look" },
      ...outlineOf(shape),
      sketch("text", { class: "name", y: nameY, "font-size": Math.max(MIN_TEXT_SIZE, size).toFixed(1) }, node.name),
      term && textAt(0, 10, "term", term[1] > 99 ? term[1] : term.join(" ")),
      held ?? (votes && voteDots(votes, nodes)),
    ),
    caption,
    node.is_down && groupAt(-25, -23, "stop", sketch("circle", { r: 10 }), pathOf("", "M-4 -4l8 8m0 -8l-8 8")),
    culprit === index && groupAt(27, -21, "alarm", sketch("circle", { r: 10 }), pathOf("", "M0 -5v5.5m0 4v0.5")),
  );
}

/** @type {(still: Still, low: number, high: number) => boolean} */
const isLinkCut = ({ cutLinks }, low, high) => cutLinks.some(([one, other]) => one === low && other === high);

/** Whether there are two sites, and all links between them are cut. @param {Still} still */
function areSitesCut(still) {
  const sites = still.nodes.map((it) => it.picture.site);
  const between = linksOf(still.nodes).filter(([low, high]) => sites[low] !== sites[high]);
  return new Set(sites).size === 2 && between.every(([low, high]) => isLinkCut(still, low, high));
}

/** A crack from the top of the picture to its bottom, between two sites. @param {Layout} layout */
function crackSketch({ width, height }) {
  const teeth = `l${SITE_GAP / 2} ${height / 16}l${-SITE_GAP / 2} ${height / 16}`.repeat(8);
  return pathOf("crack", `M${width / 2 - SITE_GAP / 4} 0${teeth}`);
}

/**
 * The place of a cut link's sign. It is not in the middle of a long link, where others cross it.
 * @type {(layout: Layout, low: number, high: number) => ReturnType<typeof alongRoute>}
 */
function placeOfBreak(layout, low, high) {
  const route = routeOf(layout, low, high);
  return alongRoute(route, routeLength(route) > 150 && layout.places.length > 3 ? 0.4 : 0.5);
}

/** @type {(still: Still, layout: Layout, low: number, high: number) => Sketch} */
function linkSketch(still, layout, low, high) {
  const { nodes } = still;
  const isCut = isLinkCut(still, low, high);
  const route = routeOf(layout, low, high);
  const [start, control, end] = route.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  const line = `M${start}Q${control} ${end}`;
  const { x, y, degrees } = placeOfBreak(layout, low, high);
  const [one, other] = [nodes[low].name, nodes[high].name];
  return shapeButton(
    `link ${one} ${other}`,
    isCut ? "link cut" : "link",
    `${isCut ? "Heal" : "Cut"} the link between ${one} and ${other}`,
    { "data-link": `${low} ${high}` },
    pathOf("reach", line),
    pathOf("wire", line),
    isCut &&
      !areSitesCut(still) &&
      sketch(
        "g",
        { transform: `translate(${x} ${y}) rotate(${degrees})` },
        boxAt(-5, -4, 10, 8, "gap", 0),
        pathOf("break", "M-2 -9l-5 7l4 4l-5 7M8 -9l-5 7l4 4l-5 7"),
      ),
  );
}

/**
 * The areas of each node and its labels. With `isWhole`, they include its outline and its crown or head.
 * @type {(still: Still, layout: Layout, isWhole?: boolean) => Area[][]}
 */
const areasOfNodes = ({ nodes }, layout, isWhole) =>
  nodes.map((node, index) => {
    const { places, scale } = layout;
    const half = isWhole ? NODE_RADIUS : 20;
    const body = [{ x: 0, y: 0, halfWidth: half, halfHeight: half }];
    if (isWhole && !["server", "store"].includes(node.picture.shape))
      body.push({ x: 0, y: -37, halfWidth: 15, halfHeight: 10 });
    return [...body, ...labelsOf(node, layout, index).areas].map((it) => ({
      x: places[index].x + scale * it.x,
      y: places[index].y + scale * it.y,
      halfWidth: scale * it.halfWidth,
      halfHeight: scale * it.halfHeight,
    }));
  });

/** The areas of the frames' names, and of the signs for cuts and for a broken guarantee. @type {(still: Still, layout: Layout) => Area[]} */
function areasOfSigns(still, layout) {
  const { width, height, places, scale, frames } = layout;
  const names = frames.map(({ name, x, y }) => {
    const halfWidth = textWidth(name, 12) / 2;
    return { x: x + 9 + halfWidth, y: y + 12, halfWidth, halfHeight: 9 };
  });
  const cuts = areSitesCut(still)
    ? [{ x: width / 2, y: height / 2, halfWidth: SITE_GAP / 3, halfHeight: height / 2 }]
    : still.cutLinks.map((it) => ({ ...placeOfBreak(layout, ...it), halfWidth: 8, halfHeight: 8 }));
  const alarms = places
    .filter((_, node) => node === still.culprit)
    .map(({ x, y }) => ({ x: x + 27 * scale, y: y - 21 * scale, halfWidth: 10, halfHeight: 10 }));
  return [...names, ...cuts, ...alarms];
}

/**
 * Finds the place nearest to the sender at which a waiting message covers nothing, or else as little as possible.
 * @param {ReturnType<typeof routeOf>} route
 * @param {Area[]} taken
 */
function placeOfMessage(route, taken) {
  const first = Math.min(0.36, 44 / routeLength(route));
  const places = [5, 14, 24, -14, 36].flatMap((aside) =>
    [0, 0.08, 0.16, 0.24, 0.32, 0.42].map((further) => alongRoute(route, first + further, aside)),
  );
  const overlaps = places.map(({ x, y }) =>
    taken.reduce((sum, it) => {
      const gap = [Math.abs(x - it.x) - it.halfWidth, Math.abs(y - it.y) - it.halfHeight];
      return sum + Math.max(0, MESSAGE_RADIUS - Math.hypot(...gap.map((length) => Math.max(0, length))));
    }, 0),
  );
  return places[overlaps.indexOf(Math.min(...overlaps))];
}

/**
 * Adds the area of the message to `taken`.
 * @type {(still: Still, layout: Layout, messages: NonNullable<Still["waiting"]>[0], taken: Area[]) => Sketch}
 */
function waitingSketch({ nodes, chosen }, layout, { from, to, count, isHeld }, taken) {
  const { x, y, degrees } = placeOfMessage(routeOf(layout, from, to), taken);
  taken.push({ x, y, halfWidth: 6, halfHeight: 6 });
  return shapeButton(
    `messages ${from} ${to}`,
    isHeld ? "message held" : "message",
    `Show the ${count === 1 ? "message" : `${count} messages`} from ${nodes[from].name} to ${nodes[to].name}`,
    {
      "data-messages": `${from} ${to}`,
      "aria-pressed": String(chosen?.from === from && chosen.to === to),
      transform: `translate(${x} ${y})`,
    },
    sketch("path", { class: "drop", d: "M18 0L7 9.7A12 12 0 1 1 7 -9.7Z", transform: `rotate(${degrees})` }),
    count > 1 ? textAt(0, 0, "", `×${count}`) : pathOf("envelope", "M-6.5 -4.5h13v9h-13zl6.5 5l6.5 -5"),
  );
}

/** An arrow to each node that this one suspects or has given up. @type {(still: Still, layout: Layout, from: number) => Sketch[]} */
function accusations({ nodes }, layout, from) {
  const { picture, is_down: isDown } = nodes[from];
  const opinions = isDown ? [] : picture.parts.flatMap((it) => (it.kind === "opinions" ? it.opinions : []));
  return opinions.slice(0, nodes.length).flatMap((it, to) => {
    if (!it || it[0] === "alive" || to === from) return [];
    const [sign] = it;
    const route = routeOf(layout, from, to);
    const { x, y, degrees } = alongRoute(route, 1 - Math.min(0.35, 30 / routeLength(route)));
    const arrow = sketch("path", {
      class: "accusation",
      d: "M-20 0h44m-6 -5l6 5l-6 5",
      transform: `rotate(${degrees})`,
    });
    const chip = chipOf({ text: "", mark: "firm", colour: OPINION_COLOURS[sign] }, { sign });
    return groupAt(x, y, "", arrow, chip.at(-chip.width / 2, 0));
  });
}

/** A button as a mere shape. @type {(button: Sketch) => Sketch} */
const withoutAction = ({ attributes, children }) =>
  sketch("g", { class: attributes.class, transform: attributes.transform }, ...children.slice(1));

/**
 * What lies below the things that move, and what lies above them.
 * @param {Still} still
 * @param {Layout} layout
 * @param {import("./picture.js").DrawingOptions} options
 */
export function clusterSketch(still, layout, { onNode, onLink, onMessages, nodeLabel = (node) => node.name }) {
  const frames = layout.frames.map(({ name, x, y, width, height }) =>
    groupAt(x, y, "group", boxAt(0, 0, width, height, "", 12), textAt(9, 12, "start title", name)),
  );
  if (areSitesCut(still)) frames.push(crackSketch(layout));
  const links = linksOf(still.nodes).map(([low, high]) => linkSketch(still, layout, low, high));
  const nodes = still.nodes.map((node, index) => nodeSketch(still, layout, index, nodeLabel(node)));
  // Beside the arrows of a scene's messages, accusations would look like more messages.
  const arrows = still.highlights ? [] : still.nodes.flatMap((_, index) => accusations(still, layout, index));
  const [lines, labels] = still.highlights
    ? highlightSketches(still.highlights, layout, areasOfNodes(still, layout, true), areasOfSigns(still, layout))
    : [];
  const taken = still.waiting?.length ? areasOfNodes(still, layout).flat() : [];
  const waiting = (still.waiting ?? []).map((it) => waitingSketch(still, layout, it, taken));
  return {
    below: [
      ...frames,
      ...(onLink ? links : links.map(withoutAction)),
      sketch("g", { class: "moving" }, ...arrows, lines),
    ],
    above: [
      ...nodes.map((node, index) => (onNode && !still.nodes[index].isOutsider ? node : withoutAction(node))),
      ...(onMessages ? waiting : waiting.map(withoutAction)),
      sketch("g", {}, labels),
    ],
  };
}
