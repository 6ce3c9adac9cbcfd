// The picture of a cluster. It draws the vocabulary of `src/picture.rs`, and knows no protocol.

/** @import { Block, Chart, DrawnNode, Motion, Point, Still } from "./picture-types.js" */
import { html, svg } from "./dom.js";
import { clusterSketch } from "./picture-cluster.js";
import { NODE_RADIUS, alongRoute, layoutOf, routeOf, spreadLayout } from "./picture-layout.js";
import { chartsAmong, chartsInUse, chartsOf, compactCharts, lastLogIndex, longLists } from "./picture-meaning.js";
import { axisChart, ringChart } from "./picture-scales.js";
import { IS_ON_SLIDE, groupAt, hueOf, paint, pathOf, sketch, textAt, textWidth } from "./picture-sketch.js";
import { ballotsTable, barsTable, itemsTable, logTable } from "./picture-tables.js";
import { nameColumn, opinionsTable, slotsTable } from "./picture-tables.js";
import { pictureInWords } from "./picture-words.js";

/**
 * @typedef {object} DrawingOptions
 * @property {(node: number) => void} [onNode] Without it, the nodes are not buttons.
 * @property {(low: number, high: number) => void} [onLink]
 * @property {(from: number, to: number) => void} [onMessages]
 * @property {(node: DrawnNode) => string} [nodeLabel] What a click on the node does.
 * @property {boolean} [isWide] Whether the charts stand beside the cluster even if there is little room.
 * @property {boolean} [isStory] Whether the cluster leaves room for the highlights of a scene.
 * @property {boolean} [detachesCharts] Whether a narrow picture draws its charts in the element `charts`, so that a caption
 *   can come between them and the cluster. They may then change their height, and so they leave out what is empty.
 * @property {string[]} [kinds] The kinds of messages. Each gets a shape and a colour, which a key explains.
 */

/** The widths of the two arrangements, in the picture's own units. On a phone, a unit is never less than a pixel. */
const WIDE_PICTURE = 720;
const NARROW_PICTURE = 350;
const NARROWEST_PICTURE = 280;
/** In pixels. From here on, the charts stand beside the cluster. */
const WIDE_FROM = 580;
/** The height that a slide has for a wide picture. A taller one is scaled down. */
const SLIDE_PICTURE_HEIGHT = 282;
/** The height of a story's cluster whose one or two nodes are in a row. */
const ROW_HEIGHT = 200;
const MAX_LOG_ZOOM = 1.5;
/** From this many nodes on, a slide gives its spare room to the cluster rather than to the log. */
const LARGE_CLUSTER = 5;
const CHART_TITLE = 24;
const CHART_GAP = 10;
const KEY_LINE = 18;
const MAX_PACKETS = 200;

const PACKET_SHAPES = [
  "M-5.5 0a5.5 5.5 0 1 0 11 0a5.5 5.5 0 1 0 -11 0",
  "M-5 -5h10v10h-10z",
  "M0 -7l7 7l-7 7l-7 -7z",
  "M0 -7l7 12h-14z",
  "M-3 -6h6l4 6l-4 6h-6l-4 -6z",
];

/** @type {Record<string, (chart: Chart<any>, width: number, left: number, nodes: DrawnNode[]) => Block>} */
const CHART_KINDS = {
  log: logTable,
  items: itemsTable,
  slots: slotsTable,
  bars: barsTable,
  opinions: opinionsTable,
  ballots: ballotsTable,
  ring: ringChart,
  axis: axisChart,
};

const kindOf = (/** @type {Chart} */ chart) => chart.rows[0].part.kind;

/**
 * Returns the width of the picture, and how much of it the cluster gets.
 * @type {(nodes: DrawnNode[], charts: Chart[], width: number, isStory?: boolean) => {width: number, clusterWidth: number}}
 */
function widthsOf(nodes, charts, width, isStory) {
  if (width < WIDE_PICTURE || charts.length === 0) return { width, clusterWidth: width };
  if (nodes.some((it) => it.picture.site)) return { width, clusterWidth: 450 };
  const clusterWidth = (isStory ? [0, 130, 320] : [0, 120, 270])[nodes.length] ?? NARROW_PICTURE;
  if (IS_ON_SLIDE && charts.length === 1) {
    // The narrower a picture is, the more the slide enlarges it.
    if (nodes.length === 2) return { width: clusterWidth + 330, clusterWidth };
    if (nodes.length >= LARGE_CLUSTER && kindOf(charts[0]) === "log") return { width, clusterWidth: 430 };
  }
  return { width, clusterWidth };
}

/** Returns the width in units of a picture that has this many pixels. @param {number} pixels */
const unitsFor = (pixels) =>
  pixels >= WIDE_FROM ? WIDE_PICTURE : Math.max(NARROWEST_PICTURE, Math.min(NARROW_PICTURE, Math.floor(pixels)));

/** @type {(charts: Chart[], nodes: DrawnNode[], width: number) => Block} */
function stackedCharts(charts, nodes, width) {
  const left = nameColumn(nodes);
  let height = 0;
  const shapes = charts.map((chart) => {
    const kind = kindOf(chart);
    const block = CHART_KINDS[kind](chart, width, left, nodes);
    const top = height + CHART_TITLE;
    height = top + block.height + CHART_GAP;
    return groupAt(0, top, `chart ${kind}-chart`, textAt(0, -13, "start title", chart.title), ...block.shapes);
  });
  return { height, shapes };
}

/**
 * Fits the charts to a slide. A lone log is enlarged, and a ring gets a column of its own.
 * @type {(charts: Chart[], nodes: DrawnNode[], width: number) => Block}
 */
function slideCharts(charts, nodes, width) {
  /** @type {(some: Chart[], room: number) => Block} */
  const column = (some, room) => {
    const { height, shapes } = stackedCharts(some, nodes, room);
    return { height: Math.max(0, height - CHART_GAP), shapes };
  };
  const single = column(charts, width);
  if (charts.length === 1 && kindOf(charts[0]) === "log" && nodes.length < LARGE_CLUSTER) {
    const zoom = Math.min(MAX_LOG_ZOOM, SLIDE_PICTURE_HEIGHT / single.height);
    const { shapes } = column(charts, width / zoom);
    return { height: single.height * zoom, shapes: [sketch("g", { transform: `scale(${zoom})` }, ...shapes)] };
  }
  const startsWithOneRing = charts.length > 1 && kindOf(charts[0]) === "ring" && charts[0].rows.length === 1;
  if (!startsWithOneRing) {
    const excessHeight = Math.max(0, single.height - SLIDE_PICTURE_HEIGHT);
    const shortened = charts.map((it) => ({ ...it, excessHeight }));
    return excessHeight > 0 ? column(shortened, width) : single;
  }

  const half = (width - CHART_GAP) / 2;
  const left = column(charts.slice(0, 1), half);
  const right = column(charts.slice(1), half);
  return {
    height: Math.max(left.height, right.height),
    shapes: [...left.shapes, groupAt(width - half, 0, "", ...right.shapes)],
  };
}

/** @type {(kind: number, isReply?: boolean) => import("./dom.js").Attributes} */
const packetLook = (kind, isReply) => ({
  class: `packet ${hueOf([2, 1, 4, 3, 6][kind % 5])}${isReply ? " reply" : ""}`,
  d: PACKET_SHAPES[kind % PACKET_SHAPES.length],
});

/** @type {(kinds: string[], width: number) => Block} */
function packetKey(kinds, width) {
  /** @type {{width: number, entries: import("./picture-types.js").Sketch[]}[]} */
  const lines = [];
  for (const [index, kind] of kinds.entries()) {
    const room = textWidth(kind, 10) + 26;
    if ((lines.at(-1)?.width ?? Infinity) + room > width) lines.push({ width: 0, entries: [] });
    const line = lines[lines.length - 1];
    const name = textAt(11, 0, "start small", kind);
    line.entries.push(groupAt(line.width + 10, 0, "", sketch("path", packetLook(index)), name));
    line.width += room;
  }
  const rows = lines.map((it, row) => groupAt((width - it.width) / 2, KEY_LINE * (row + 0.5), "", ...it.entries));
  return { height: KEY_LINE * lines.length, shapes: [sketch("g", { "aria-hidden": "true" }, ...rows)] };
}

export class Drawing {
  #layers = {
    below: svg("g"),
    moving: svg("g", { class: "moving", "aria-hidden": "true" }),
    above: svg("g"),
    charts: svg("g", { "aria-hidden": "true" }),
  };
  #cluster = svg("g", {}, this.#layers.below, this.#layers.moving, this.#layers.above);
  #canvas = svg("svg", { class: "ring", role: "group", "aria-label": "The cluster" }, this.#cluster);
  #detachedCanvas = svg("svg", { class: "ring narrow", "aria-hidden": "true" });
  charts = html("div", { class: "picture detached", hidden: true }, this.#detachedCanvas);
  #words = html("p", { class: "in-words" });
  /** It has the picture's width and no height, so that a new arrangement does not resize it again. */
  #gauge = html("div");
  element = html("div", { class: "picture" }, this.#gauge, this.#canvas, this.#words);
  /** In the picture's units. Until the gauge is on the page, this is a guess. */
  #width = unitsFor(innerWidth - 60);
  /** @type {Still | undefined} */
  #still;
  #drawn = "";
  /** @type {Motion} */
  #motion = { timers: [], messages: [] };
  /** @type {import("./picture-layout.js").Layout | undefined} */
  #layout;
  /** By sender and receiver. @type {[Point, Point, Point][][]} */
  #routes = [];
  /** @type {DrawingOptions} */
  #options;

  /** The charts and lanes that are drawn, unless all are. @type {Set<string> | undefined} */
  #inUse;
  /** It stays there when a chart is added, as long as the cluster fits. @type {number | undefined} */
  #clusterTop;
  /** The highest log index that the run is known to reach. */
  #lastIndex = 1;
  /** The titles of the lists that the run is known to fill. @type {string[]} */
  #longLists = [];

  /** @param {DrawingOptions} options */
  constructor(options = {}) {
    this.#options = options;
    this.#canvas.addEventListener("click", (event) => this.#activate(event));
    this.#canvas.addEventListener("keydown", (event) => {
      if (event.key === "Enter" || event.key === " ") this.#activate(event);
    });
    if (IS_ON_SLIDE || options.isWide) {
      this.#width = WIDE_PICTURE;
      return;
    }
    new ResizeObserver(([{ contentRect }]) => {
      if (contentRect.width === 0 || this.#width === unitsFor(contentRect.width)) return;
      this.#width = unitsFor(contentRect.width);
      this.#drawn = "";
      this.#clusterTop = undefined;
      if (this.#still) this.show(this.#still);
    }).observe(this.#gauge);
  }

  /**
   * Leaves out the charts that a run will not use, given its nodes at each of its possible ends. Such a chart appears if it
   * is used after all.
   * @param {DrawnNode[]} nodes
   */
  prepareFor(nodes) {
    const names = chartsInUse(nodes);
    if (names.length > 0) this.#inUse = new Set(names);
    this.#lastIndex = lastLogIndex(nodes);
    this.#longLists = longLists(nodes);
  }

  /** @param {Event} event */
  #activate(event) {
    const target = event.target instanceof Element && event.target.closest("[role=button]");
    if (!(target instanceof SVGElement)) return;
    event.preventDefault();
    const { node, link, messages } = target.dataset;
    const [one, other] = (node ?? link ?? messages ?? "").split(" ").map(Number);
    if (node) this.#options.onNode?.(one);
    else if (link) this.#options.onLink?.(one, other);
    else this.#options.onMessages?.(one, other);
  }

  /** @type {(still: Still, isDetached: boolean) => Chart[]} */
  #chartsToDraw({ nodes, hidesConflicts }, isDetached) {
    if (isDetached) return compactCharts(nodes);
    if (this.#inUse) for (const name of chartsInUse(nodes)) this.#inUse.add(name);
    const charts = this.#inUse ? chartsAmong(chartsOf(nodes), this.#inUse) : chartsOf(nodes);
    if (!IS_ON_SLIDE) return charts.map((it) => ({ ...it, isLong: this.#longLists.includes(it.title) }));
    const lastIndex = Math.max(this.#lastIndex, lastLogIndex(nodes));
    return charts
      .filter((it) => kindOf(it) !== "log" || lastIndex > 0)
      .map((it) => ({ ...it, lastIndex, hidesConflicts }));
  }

  /**
   * Draws the nodes, the links and the charts. It costs next to nothing if they have not changed.
   * @param {Still} still
   */
  show(still) {
    const text = JSON.stringify(still);
    if (text === this.#drawn) return;
    this.#drawn = text;
    this.#still = still;
    const { nodes } = still;
    const isWide = this.#width === WIDE_PICTURE;
    const isDetached = !isWide && Boolean(this.#options.detachesCharts);
    const charts = this.#chartsToDraw(still, isDetached);
    const isBeside = isWide && charts.length > 0;
    const { width, clusterWidth } = widthsOf(nodes, charts, this.#width, this.#options.isStory);
    const chartsLeft = isBeside ? clusterWidth + 16 : 2;
    const key = packetKey(this.#options.kinds ?? [], clusterWidth);
    let layout = layoutOf(nodes, clusterWidth, IS_ON_SLIDE ? SLIDE_PICTURE_HEIGHT - key.height : Infinity);
    // A lone node has room for its notes beside it, and on a phone the charts need the height.
    if (this.#options.isStory && !(isDetached && nodes.length === 1))
      layout = spreadLayout(layout, nodes.length > 2 ? SLIDE_PICTURE_HEIGHT : ROW_HEIGHT);
    const stack = (IS_ON_SLIDE ? slideCharts : stackedCharts)(charts, nodes, width - chartsLeft - 2);
    const clusterHeight = layout.height + key.height;
    let height = isDetached ? clusterHeight : clusterHeight + stack.height;
    let chartsTop = isDetached ? 0 : clusterHeight;
    if (isBeside) {
      height = Math.max(clusterHeight, stack.height);
      chartsTop = (height - stack.height) / 2;
    }

    const { below, above } = clusterSketch(still, layout, this.#options);
    paint(this.#layers.below, [groupAt(0, layout.height, "", ...key.shapes), ...below]);
    paint(this.#layers.above, above);
    paint(this.#layers.charts, [groupAt(chartsLeft, chartsTop, "", ...stack.shapes)]);
    const chartsCanvas = isDetached ? this.#detachedCanvas : this.#canvas;
    if (this.#layers.charts.parentNode !== chartsCanvas) chartsCanvas.append(this.#layers.charts);
    this.charts.hidden = !isDetached || charts.length === 0;
    const spareHeight = isBeside ? height - clusterHeight : 0;
    this.#clusterTop = Math.min(this.#clusterTop ?? spareHeight / 2, spareHeight);
    /** @type {(element: Element, name: string, value: string) => void} */
    const update = (element, name, value) => {
      if (element.getAttribute(name) !== value) element.setAttribute(name, value);
    };
    update(this.#cluster, "transform", `translate(0 ${this.#clusterTop})`);
    update(this.#canvas, "viewBox", `0 0 ${width} ${height}`);
    update(this.#canvas, "class", isWide ? "ring" : "ring narrow");
    if (isDetached) update(this.#detachedCanvas, "viewBox", `0 0 ${width} ${stack.height}`);
    this.#words.textContent = pictureInWords(still, charts);
    this.#layout = layout;
    this.#routes = nodes.map((_, from) => nodes.map((_, to) => routeOf(layout, from, to)));
    this.move(this.#motion);
  }

  /**
   * Draws the timers and the messages on their way, and touches nothing else.
   * @param {Motion} motion
   */
  move(motion) {
    this.#motion = motion;
    if (!this.#layout || !this.#still) return;
    const { places, scale } = this.#layout;
    const radius = (NODE_RADIUS + 5) * scale;
    const arcs = this.#still.nodes.map(({ is_down: isDown, picture }, index) => {
      const left = isDown ? 0 : Math.min(0.999, motion.timers[index] ?? 0);
      const { x, y } = places[index];
      const end = [x + radius * Math.sin(2 * Math.PI * left), y - radius * Math.cos(2 * Math.PI * left)];
      const arc = `M${x} ${y - radius}A${radius} ${radius} 0 ${Number(left > 0.5)} 1 ${end.map((it) => it.toFixed(2))}`;
      return pathOf(`timer ${hueOf(picture.term?.[1])}`, left > 0 ? arc : "");
    });
    const packets = motion.messages.slice(0, MAX_PACKETS).flatMap(({ from, to, progress, kind = "", isReply }) => {
      const route = this.#routes[from]?.[to];
      if (!route) return [];
      const { x, y } = alongRoute(route, Math.min(1, Math.max(0, progress)), 3);
      const look = packetLook(this.#options.kinds ? Math.max(0, this.#options.kinds.indexOf(kind)) : 0, isReply);
      return sketch("path", { ...look, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` });
    });
    paint(this.#layers.moving, [...arcs, ...packets]);
  }
}
