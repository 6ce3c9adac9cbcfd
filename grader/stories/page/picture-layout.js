// Where the nodes stand, and which way a link takes.

/** @import { DrawnNode, Point } from "./picture-types.js" */

/**
 * @typedef {object} Layout
 * @property {number} width
 * @property {number} height
 * @property {Point[]} places
 * @property {number} scale Of a node. It is below 1 in a crowd.
 * @property {{name: string, x: number, y: number, width: number, height: number}[]} frames
 */

export const NODE_RADIUS = 28;
/** From the centre of a node, with room for its crown and its role. */
const ABOVE_NODE = 54;
const BELOW_NODE = 62;
const TIER_DISTANCE = 138;
const SITE_ROW = 176;
export const SITE_GAP = 36;

/** @type {(count: number, width: number, maxHeight: number) => Layout} */
function circleLayout(count, width, maxHeight) {
  const first = count % 2 ? -Math.PI / 2 : -Math.PI / 2 - Math.PI / count;
  const angles = Array.from({ length: count }, (_, index) => first + (2 * Math.PI * index) / count);
  const [xs, ys] = [angles.map(Math.cos), angles.map(Math.sin)];
  const [top, bottom] = [Math.min(...ys), Math.max(...ys)];
  // A circle whose height is limited makes up for it in width.
  const reach = Math.min(width / 2 - 50, Math.max(100, (maxHeight < Infinity ? 34 : 26) * count));
  const across = count < 3 ? 0 : Math.min(2 * reach + 20, 70 + 26 * count, maxHeight - ABOVE_NODE - BELOW_NODE);
  const places = angles.map((_, index) => ({
    x: width / 2 + (count > 1 ? (reach * xs[index]) / Math.max(...xs) : 0),
    y: ABOVE_NODE + (across && (across * (ys[index] - top)) / (bottom - top)),
  }));
  return {
    width,
    height: ABOVE_NODE + across + BELOW_NODE,
    places,
    scale: count < 3 ? 1 : Math.min(1, (across + 2 * reach) / (64 * count)),
    frames: [],
  };
}

/** @type {(nodes: DrawnNode[], width: number) => Layout} */
function tierLayout(nodes, width) {
  const tierOf = (/** @type {DrawnNode} */ node) => node.picture.tier ?? 0;
  const tiers = [...new Set(nodes.map(tierOf))].sort((one, other) => one - other);
  /** @type {Layout} */
  const layout = { width, height: 0, places: [], scale: 1, frames: [] };
  let y = ABOVE_NODE - TIER_DISTANCE;
  for (const tier of tiers) {
    const row = nodes.filter((it) => tierOf(it) === tier);
    const groups = [...new Set(row.map((it) => it.picture.group))];
    const step = Math.min(150, width / row.length);
    y += TIER_DISTANCE + (groups.some(Boolean) ? 16 : 0);
    layout.scale = Math.min(layout.scale, step / 76);
    let x = (width - step * row.length) / 2;
    for (const name of groups) {
      const members = row.filter((it) => it.picture.group === name);
      const size = { width: step * members.length - 6, height: ABOVE_NODE + BELOW_NODE + 12 };
      if (name) layout.frames.push({ name, x: x + 3, y: y - ABOVE_NODE - 14, ...size });
      for (const member of members) {
        layout.places[nodes.indexOf(member)] = { x: x + step / 2, y };
        x += step;
      }
    }
  }
  return { ...layout, height: y + BELOW_NODE };
}

/** Each site is a frame with a column of nodes. @type {(nodes: DrawnNode[], width: number, maxHeight: number) => Layout} */
function siteLayout(nodes, width, maxHeight) {
  const sites = [...new Set(nodes.map((it) => it.picture.site ?? ""))];
  const step = (width + SITE_GAP) / sites.length;
  const places = nodes.map((node) => {
    const members = nodes.filter((it) => it.picture.site === node.picture.site);
    const middle = step * (sites.indexOf(node.picture.site ?? "") + 0.5) - SITE_GAP / 2;
    const top = 22 + ABOVE_NODE;
    const row = Math.min(SITE_ROW, (maxHeight - top - BELOW_NODE) / Math.max(1, members.length - 1));
    // The nodes move towards the other site, which leaves room for notes on the outside.
    return { x: middle + 0.4 * (width / 2 - middle), y: top + row * members.indexOf(node) };
  });
  const height = Math.max(...places.map((it) => it.y)) + BELOW_NODE;
  const frames = sites.map((name, index) => ({ name, x: step * index, y: 0, width: step - SITE_GAP, height }));
  return { width, height, places, scale: 1, frames };
}

/** @type {(nodes: DrawnNode[], width: number, maxHeight: number) => Layout} */
export function layoutOf(nodes, width, maxHeight) {
  if (nodes.some((it) => it.picture.site)) return siteLayout(nodes, width, maxHeight);
  if (nodes.some((it) => it.picture.tier !== undefined)) return tierLayout(nodes, width);
  return circleLayout(nodes.length, width, maxHeight);
}

/**
 * Moves the nodes apart until they fill the width and at least this height, so that labels fit between them.
 * @type {(layout: Layout, minHeight: number) => Layout}
 */
export function spreadLayout(layout, minHeight) {
  if (layout.frames.length > 0) return layout;
  const { width, places } = layout;
  const height = Math.max(layout.height, minHeight);
  const reach = Math.max(...places.map((it) => Math.abs(it.x - width / 2)));
  const stretch = Math.max(1, (width / 2 - 50) / Math.max(1, reach));
  const span = layout.height - ABOVE_NODE - BELOW_NODE;
  const spread = places.map(({ x, y }) => ({
    x: width / 2 + (x - width / 2) * stretch,
    y: y + (height - layout.height) * (span > 0 ? (y - ABOVE_NODE) / span : 0.5),
  }));
  return { ...layout, height, places: spread };
}

/**
 * The way from the rim of one node to that of another, as a quadratic curve. It bends around the nodes between them.
 * @param {Layout} layout
 * @param {number} from
 * @param {number} to
 * @returns {[Point, Point, Point]}
 */
export function routeOf({ places, scale, width }, from, to) {
  const [start, end] = [places[from], places[to]];
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  /** @type {(one: Point, other: Point) => number} */
  const distance = (one, other) => Math.hypot(one.x - other.x, one.y - other.y);
  const isBlocked = places.some(
    (it) => it !== start && it !== end && distance(start, it) + distance(it, end) < length + 4,
  );
  const control = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 };
  // A curve stays inside the picture.
  if (from === to) control.x += start.x + 70 > width ? -110 : 110;
  else if (isBlocked && Math.abs(end.y - start.y) < 1) control.y -= Math.min(100 * scale, 2 * start.y - 30);
  else if (isBlocked) control.x += 110 * scale;
  const rim = (/** @type {Point} */ centre) => {
    const part = ((NODE_RADIUS + 6) * scale) / distance(centre, control);
    return { x: centre.x + part * (control.x - centre.x), y: centre.y + part * (control.y - centre.y) };
  };
  return [rim(start), control, rim(end)];
}

/**
 * The point at a fraction of a route, `aside` to the right of it, and the direction there in degrees.
 * @param {[Point, Point, Point]} route
 * @param {number} fraction
 */
export function alongRoute([start, control, end], fraction, aside = 0) {
  /** @type {(one: Point, other: Point) => Point} */
  const between = (one, other) => ({
    x: one.x + fraction * (other.x - one.x),
    y: one.y + fraction * (other.y - one.y),
  });
  const [behind, ahead] = [between(start, control), between(control, end)];
  const angle = Math.atan2(ahead.y - behind.y, ahead.x - behind.x);
  const { x, y } = between(behind, ahead);
  return { x: x - aside * Math.sin(angle), y: y + aside * Math.cos(angle), degrees: (angle * 180) / Math.PI };
}

/** @type {(route: [Point, Point, Point]) => number} */
export const routeLength = ([start, , end]) => Math.hypot(end.x - start.x, end.y - start.y);
