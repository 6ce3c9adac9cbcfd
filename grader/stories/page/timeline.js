// The space-time picture: a lane for each node, a row for each event, and an arrow from each sending to its arrival.
// The rows are a list that the browser wraps, and the arrows are drawn where the rows have come to lie.

/** @import { Board, Entry } from "./types.js" */
import { fill, html, prose, svg } from "./dom.js";

const MAX_ROWS = 300;
/** From the top of a row to the middle of its first line. */
const FIRST_LINE = 12;
/** Less than half of the distance between two lanes on a phone. */
const LANE_GAP = 11;

/**
 * An entry as a sentence, for a screen reader.
 * @param {Entry} entry
 * @param {string[]} names
 */
export function spokenEntry({ event: { delivered, lost, local, waited }, changes }, names) {
  const effects = changes
    .map(({ node, fact, value }) => `; ${fact} of ${names[node]} is now ${value === "-" ? "empty" : value}`)
    .join("");
  if (delivered) return `${names[delivered[1]]} receives ${delivered[2]} from ${names[delivered[0]]}${effects}.`;
  if (lost) return `${lost[2]} from ${names[lost[0]]} to ${names[lost[1]]} is lost.`;
  return local ? `At ${names[local[0]]}: ${local[1]}${effects}.` : `The clock moves by ${duration(waited)}.`;
}

const duration = (millis = 0) => (millis % 1000 ? `${millis} ms` : `${millis / 1000} s`);

/** @type {(entry: Entry, names: string[]) => HTMLElement} */
function timelineRow({ event: { delivered, lost, local, waited }, changes, broken }, names) {
  const message = delivered ?? lost;
  const actor = delivered?.[1] ?? local?.[0];
  const subject = message
    ? `${names[message[0]]} → ${names[message[1]]}${lost ? " lost:" : ""} `
    : local && `${names[local[0]]}: `;
  const effects = changes.map(
    ({ node, fact, value }) => `${node === actor ? fact : `${fact} of ${names[node]}`}\u00a0=\u00a0${value}`,
  );
  const owner = actor === undefined ? "now" : `now at ${names[actor]}:`;
  return html(
    "li",
    {},
    html("b", {}, subject),
    message?.[2] ?? local?.[1] ?? `the clock moves by ${duration(waited)}`,
    effects.length > 0 && html("span", { class: "effects" }, `${owner} ${effects.join(", ")}`),
    broken && html("span", { class: "broken" }, "✗ ", ...prose(broken)),
  );
}

/**
 * @param {"delivered" | "lost" | "flying"} fate A lost message ends before its receiver, and one in flight has only left its sender.
 * @param {number[]} ends The coordinates of the sending, and of the arrival.
 */
function arrow(fate, [x1, y1, x2, y2]) {
  const side = x2 < x1 ? -1 : 1;
  const x = { delivered: x2, lost: x2 - side * LANE_GAP, flying: x1 + side * LANE_GAP }[fate];
  const y = fate === "flying" ? Math.min(y2, y1 + 2 * FIRST_LINE) : y2;
  // The bend parts the messages of one sender early, and lifts a node's message to itself off its lane.
  const [bendX, bendY] = [x1 === x2 ? x1 + LANE_GAP : x1 + 0.6 * (x - x1), y1 + 0.25 * (y - y1)];
  const angle = (Math.atan2(y - bendY, x - bendX) * 180) / Math.PI;
  const tip = fate === "lost" ? "M-4 -4l8 8m0 -8l-8 8" : "M-11 -3.5L-4 0l-7 3.5";
  return svg(
    "g",
    { class: fate },
    svg("path", { class: "shaft", d: `M${x1} ${y1}Q${bendX} ${bendY} ${x} ${y}` }),
    fate !== "flying" &&
      svg("path", { d: tip, transform: `translate(${x} ${y}) rotate(${fate === "lost" ? 0 : angle})` }),
  );
}

/**
 * @param {Board} board
 * @param {number[]} xs Of each lane.
 * @param {(entry: number | null) => number} y Of an entry; the top for one that has no row.
 * @param {number} bottom
 */
function laneShapes({ view }, xs, y, bottom) {
  const lanes = xs.map((x) => svg("path", { class: "lane", d: `M${x} 0V${bottom}` }));
  const held = view.kept.flatMap((it) => (it.is_released ? [] : it.messages));
  const flying = [...view.in_flight, ...held].map((it) =>
    arrow("flying", [xs[it.from], y(it.sent_in), xs[it.to], bottom]),
  );
  const events = view.timeline.flatMap(({ event: { delivered, lost, local }, sent_in: sentIn, broken }, index) => {
    if (index < view.timeline.length - MAX_ROWS) return [];
    const [message, actor] = [delivered ?? lost, delivered?.[1] ?? local?.[0]];
    return [
      message && arrow(lost ? "lost" : "delivered", [xs[message[0]], y(sentIn), xs[message[1]], y(index)]),
      actor !== undefined && svg("circle", { cx: xs[actor], cy: y(index), r: 3.5 }),
      actor !== undefined && broken && svg("circle", { class: "breach", cx: xs[actor], cy: y(index), r: 8 }),
    ];
  });
  return [...lanes, ...flying, ...events];
}

/** An element that scrolls, and the function that draws a board into it. */
export function timeline() {
  const [header, rows, lanes] = [
    html("div", { class: "lanes", "aria-hidden": "true" }),
    html("ol"),
    svg("svg", { "aria-hidden": "true" }),
  ];
  const attributes = {
    class: "timeline",
    role: "group",
    "aria-label": "What has happened, from the top down",
    tabindex: 0,
  };
  const element = html("div", attributes, header, html("div", { class: "rows" }, lanes, rows));
  /** @type {{key: string, item: HTMLElement}[]} */
  const shown = [];
  let afterLayout = () => {};
  const observer = new ResizeObserver(() => afterLayout());

  /** @param {Board} board */
  function draw(board) {
    const { view, names, firstNew } = board;
    const skipped = Math.max(0, view.timeline.length - MAX_ROWS);
    // Most rows stay as they are, and the browser need not lay those out again.
    const entries = view.timeline.slice(skipped).map((entry) => ({ entry, key: JSON.stringify(entry) }));
    const firstOther = shown.findIndex(({ key }, index) => key !== entries[index]?.key);
    if (firstOther >= 0) shown.splice(firstOther).forEach(({ item }) => item.remove());
    for (const { entry, key } of entries.slice(shown.length))
      shown.push({ key, item: rows.appendChild(timelineRow(entry, names)) });
    const items = shown.map(({ item }) => item);
    items.forEach((item, index) => item.classList.toggle("new", skipped + index >= firstNew));
    const labels = names.map((name) => html("span", {}, html("b", {}, name)));
    element.style.setProperty("--nodes", String(names.length));
    element.classList.toggle(
      "long-names",
      names.some((name) => name.length > 2),
    );
    const remark = html(
      "i",
      {},
      skipped ? `${skipped} earlier events are left out` : items.length ? "time runs downwards" : "no event yet",
    );
    fill(header, ...labels, remark);
    afterLayout = () => {
      const xs = labels.map((label) => label.offsetLeft + label.offsetWidth / 2);
      const [ys, bottom] = [items.map((item) => item.offsetTop + FIRST_LINE), rows.offsetHeight];
      if (scrollToEnd(items) && !skipped) remark.textContent = "scroll up for the start";
      fill(lanes, ...laneShapes(board, xs, (entry) => ys[(entry ?? -1) - skipped] ?? 0, bottom));
    };
    // A new observation is reported after the next layout, also if the size stays the same.
    observer.disconnect();
    observer.observe(rows);
  }

  /**
   * Scrolls so far beyond the end that the top row is whole, and tells whether any row is out of sight.
   * @param {HTMLElement[]} items
   */
  function scrollToEnd(items) {
    const excess = header.offsetHeight + rows.offsetHeight - element.clientHeight;
    const top = excess > 1 ? items.find((item) => item.offsetTop >= excess) : undefined;
    rows.style.marginBottom = `${top ? top.offsetTop - excess : 0}px`;
    element.scrollTop = top?.offsetTop ?? 0;
    return top !== undefined;
  }

  return { element, draw };
}
