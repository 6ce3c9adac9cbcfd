// What follows from the pictures of all nodes together: links, charts, and conflicts between nodes.

/** @import { BallotsPart, Chart, DrawnNode, Item, LogPart } from "./picture-types.js" */

/**
 * The pairs of nodes that have a link, the lower index first.
 * @param {DrawnNode[]} nodes
 * @returns {[number, number][]}
 */
export function linksOf(nodes) {
  const allows = (/** @type {number} */ one, /** @type {number} */ other) =>
    nodes[one].picture.links?.includes(other) ?? true;
  return nodes.flatMap((_, high) =>
    [...Array(high).keys()]
      .filter((low) => allows(low, high) && allows(high, low))
      .map((low) => /** @type {[number, number]} */ ([low, high])),
  );
}

/** @type {(nodes: DrawnNode[]) => Chart[]} */
export function chartsOf(nodes) {
  /** @type {Map<string, Chart>} */
  const charts = new Map();
  for (const node of nodes) {
    for (const part of node.picture.parts) {
      const key = `${part.kind} ${part.title}`;
      const chart = charts.get(key) ?? { title: part.title, rows: [] };
      charts.set(key, chart);
      if (!part.is_common) chart.rows.push({ node, part });
      else if (chart.rows.length === 0 || !node.is_down) chart.rows = [{ part }];
    }
  }
  return [...charts.values()];
}

/** @type {(part: import("./picture-types.js").Content) => boolean} */
function isBlank(part) {
  if (part.kind === "items") return part.items.length === 0;
  return part.kind === "bars" && part.bars.every(([, count]) => count === 0);
}

/**
 * The titles of the charts and the names of the lanes that show something.
 * @param {DrawnNode[]} nodes
 */
export function chartsInUse(nodes) {
  const parts = nodes.flatMap((it) => it.picture.parts).filter((it) => !isBlank(it));
  const lanes = parts.flatMap((it) => (it.kind === "axis" ? it.lanes : []));
  return [...parts.map((it) => it.title), ...lanes.flatMap((it) => (it.spans.length > 0 ? it.name : []))];
}

/** The titles of the lists that have more than three items. @param {DrawnNode[]} nodes */
export const longLists = (nodes) =>
  nodes.flatMap((it) => it.picture.parts).flatMap((it) => (it.kind === "items" && it.items.length > 3 ? it.title : []));

/** @type {(charts: Chart[], names: Set<string>) => Chart[]} */
export const chartsAmong = (charts, names) =>
  charts
    .filter((chart) => names.has(chart.title))
    .map(({ title, rows }) => ({
      title,
      rows: rows.map(({ node, part }) => ({
        node,
        part: part.kind === "axis" ? { ...part, lanes: part.lanes.filter((it) => names.has(it.name)) } : part,
      })),
    }));

/** Returns the charts without the lanes, rows and columns that are empty. @type {(nodes: DrawnNode[]) => Chart[]} */
export function compactCharts(nodes) {
  const lastIndex = lastLogIndex(nodes);
  return chartsAmong(chartsOf(nodes), new Set(chartsInUse(nodes)))
    .map(({ title, rows }) => ({
      title,
      lastIndex,
      isCompact: true,
      rows: rows.filter(({ part }) => (part.kind === "log" ? lastIndex > 0 : part.kind !== "items" || !isBlank(part))),
    }))
    .filter((chart) => chart.rows.length > 0);
}

/** Whether another node leads the same group in the same term. @type {(node: DrawnNode, nodes: DrawnNode[]) => boolean} */
export function hasRival({ picture }, nodes) {
  const leaders = nodes.filter(
    ({ picture: it }) => it.shape === "leader" && it.group === picture.group && it.term?.[1] === picture.term?.[1],
  );
  return picture.shape === "leader" && picture.term !== undefined && leaders.length > 1;
}

/** @type {(log: LogPart, index: number) => Item | undefined} */
export const logEntryAt = (log, index) => log.entries[index - log.first];

/** @type {(log: LogPart) => number} */
export const logEnd = (log) => log.first + log.entries.length - 1;

/** The highest index in any of the nodes' logs. @param {DrawnNode[]} nodes */
export const lastLogIndex = (nodes) =>
  Math.max(0, ...nodes.flatMap((node) => node.picture.parts).map((part) => (part.kind === "log" ? logEnd(part) : 0)));

/**
 * For each index at which the logs contradict each other, the rows that take part.
 * @param {Chart<LogPart>} chart
 * @returns {Map<number, Set<number>>}
 */
export function logConflicts({ rows, hidesConflicts }) {
  const conflicts = new Map();
  if (hidesConflicts) return conflicts;
  rows.forEach(({ node, part }, row) => {
    part.entries.forEach((entry, offset) => {
      const index = part.first + offset;
      if (entry.mark !== "firm") return;
      rows.forEach((other, otherRow) => {
        const theirs = logEntryAt(other.part, index);
        const isSame = theirs?.text === entry.text && theirs.colour === entry.colour;
        if (isSame || index < other.part.first || other.node?.picture.group !== node?.picture.group) return;
        const isNewer = (other.node?.picture.term?.[1] ?? 0) >= (node?.picture.term?.[1] ?? 0);
        if (theirs?.mark !== "firm" && !(other.part.is_complete && isNewer)) return;
        conflicts.set(index, (conflicts.get(index) ?? new Set()).add(row).add(otherRow));
      });
    });
  });
  return conflicts;
}

/**
 * The rounds in their order, each with a cell for each row and with the value that a quorum has voted for.
 * @param {Chart<BallotsPart>} chart
 */
export function ballotRounds({ rows }) {
  const numbers = rows.flatMap(({ part }) => part.ballots.map((it) => it.number));
  numbers.sort((one, other) => one[0] - other[0] || one[1] - other[1]);
  return [...new Set(numbers.map(String))].map((name) => {
    const cells = rows.map(({ part }) => part.ballots.findLast((it) => String(it.number) === name));
    const votes = cells.flatMap((it) => it?.vote?.text ?? []);
    const chosen = votes.find((vote) => votes.filter((it) => it === vote).length >= rows[0].part.quorum);
    return { name: `(${name})`, cells, chosen };
  });
}
