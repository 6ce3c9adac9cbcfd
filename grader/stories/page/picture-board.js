// The picture in a story or a hunt, where time stands still and each message waits for the reader.

/** @import { Board, View } from "./types.js" */
/** @import { DrawnNode, Still } from "./picture-types.js" */
import { Drawing } from "./picture.js";

const FLIGHT_MS = 350;
/** How long each moment on the way to the end of a scene is shown. */
const MOMENT_MS = 700;
/** Of one step. A longer exchange is read better in the timeline. */
const MAX_FLIGHTS = 6;

/** An outsider is drawn below the nodes, without links. @type {(outsider: View["outsiders"][0]) => DrawnNode} */
const drawnOutsider = ({ name, facts }) => ({
  name,
  isOutsider: true,
  picture: { shape: "server", role: Object.fromEntries(facts).role, tier: 1, links: [], parts: [] },
});

/** @type {(view: View) => DrawnNode[]} */
const drawnNodes = ({ nodes, pictures, outsiders }) => [
  ...nodes.map(({ state }, node) => ({ name: state.name, is_down: state.is_down, picture: pictures[node] })),
  ...outsiders.map(drawnOutsider),
];

/**
 * The part of a board that its picture shows. With `hidesHarm`, nothing is marked as wrong, since that would answer a
 * question that is still to be asked.
 * @typedef {Pick<Board, "view" | "firstNew"> & {chosen?: Board["chosen"], hidesHarm?: boolean}} Moment
 */

/** @type {(nodes: DrawnNode[]) => DrawnNode[]} */
const withoutHarm = (nodes) =>
  JSON.parse(JSON.stringify(nodes), (_, value) => {
    if (Array.isArray(value)) return value.filter((item) => item?.mark !== "missing");
    return value?.mark === "wrong" ? { ...value, mark: "firm" } : value;
  });

/** @type {(moment: Moment) => Still} */
function stillOfMoment({ view, chosen, hidesHarm }) {
  const held = view.kept.flatMap((it) => (it.is_released ? [] : it.messages));
  const waiting = view.nodes.flatMap((_, from) =>
    view.nodes.flatMap((_, to) => {
      const [flying, kept] = [view.in_flight, held].map(
        (list) => list.filter((it) => it.from === from && it.to === to).length,
      );
      return flying + kept > 0 ? { from, to, count: flying + kept, isHeld: flying === 0 } : [];
    }),
  );
  const breach = hidesHarm ? undefined : view.timeline.find((entry) => entry.broken)?.event;
  return {
    nodes: hidesHarm ? withoutHarm(drawnNodes(view)) : drawnNodes(view),
    cutLinks: view.cut_links,
    culprit: breach?.delivered?.[1] ?? breach?.local?.[0],
    hidesConflicts: hidesHarm,
    chosen,
    // A scene with highlights leaves out the messages that play no part in it.
    waiting: view.highlights ? [] : waiting,
    highlights: view.highlights,
  };
}

export class BoardPicture {
  /** @type {Board | undefined} */
  #board;
  /** The moment that was last asked for. An animation of any other one stops. @type {Moment | undefined} */
  #moment;
  #drawing;
  /** @type {import("./picture.js").DrawingOptions} */
  #clicks = {
    onNode: (node) => this.#board?.choose({ node }),
    onMessages: (from, to) => this.#board?.choose({ from, to }),
    onLink: (low, high) => {
      if (!this.#board) return;
      const { view, names, play } = this.#board;
      const isCut = view.cut_links.some(([one, other]) => one === low && other === high);
      play(`${isCut ? "heal" : "cut"} ${names[low]} ${names[high]}`);
    },
    nodeLabel: (node) => `Show the moves of ${node.name}${node.is_down ? ", which is down" : ""}`,
  };

  constructor({ isInteractive = true, isStory = true } = {}) {
    this.#drawing = new Drawing({ ...(isInteractive && this.#clicks), isStory, detachesCharts: isInteractive });
    this.element = this.#drawing.element;
    this.charts = this.#drawing.charts;
  }

  /** @param {View[]} endings Of the story. The charts that all of them leave empty are not drawn. */
  prepareFor(endings) {
    this.#drawing.prepareFor(endings.flatMap(drawnNodes));
  }

  /** @type {(board: Board, leadUp?: AsyncIterable<View>) => void} */
  draw(board, leadUp) {
    this.#board = board;
    void this.drawMoment(board, leadUp);
  }

  /**
   * @param {Moment} moment
   * @param {AsyncIterable<View>} [leadUp] If given, the picture passes through these views, and the new messages travel
   *   along their links. Otherwise it is drawn at once.
   */
  async drawMoment(moment, leadUp) {
    this.#moment = moment;
    this.#drawing.move({ timers: [], messages: [] });
    if (!leadUp || matchMedia("(prefers-reduced-motion: reduce)").matches) {
      this.#drawing.show(stillOfMoment(moment));
      return;
    }
    let { firstNew } = moment;
    try {
      for await (const view of leadUp) {
        if (moment !== this.#moment) return;
        await this.#animate({ ...moment, view, firstNew }, MOMENT_MS);
        firstNew = view.timeline.length;
      }
    } finally {
      if (moment === this.#moment) await this.#animate({ ...moment, firstNew });
    }
  }

  /**
   * Shows a moment, and lets its new messages travel one after another.
   * @type {(moment: Moment, totalMs?: number) => Promise<void>}
   */
  async #animate(moment, totalMs) {
    const goal = this.#moment;
    const events = moment.view.timeline.slice(moment.firstNew);
    const flights = events.flatMap(({ event }) => (event.delivered ? [event.delivered] : [])).slice(0, MAX_FLIGHTS);
    const length = totalMs ?? flights.length * FLIGHT_MS;
    const start = performance.now();
    this.#drawing.show(stillOfMoment(moment));
    while (goal === this.#moment) {
      const elapsed = performance.now() - start;
      const passed = (elapsed / length) * flights.length;
      const flight = flights[Math.floor(passed)];
      const messages = flight ? [{ from: flight[0], to: flight[1], progress: passed % 1 }] : [];
      this.#drawing.move({ timers: [], messages });
      if (elapsed >= length) return;
      await new Promise(requestAnimationFrame);
    }
  }
}
