// Where a run stands in its story. A step is a line of the story, and a reader stops after each move of that line.

/** @import { Engine, Narrated, Plot, Run, Stop, View } from "./types.js" */
import { reasonOf } from "./dom.js";
import { isSkippable, withMark } from "./narration.js";

/**
 * Code that crashes or never returns has a stop after each step, and the view of that stop tells what is wrong. A plot
 * may ask for such stops too.
 * @type {(engine: Engine, plot: Plot, isWithoutRule: boolean) => Promise<Stop[]>}
 */
async function askForStops(engine, { start, steps, hasWholeSteps }, isWithoutRule) {
  const whole = steps.map(({ scene, sentence }, index) => ({
    scene,
    sentence,
    opening: sentence,
    meaning: [],
    statements: [],
    step: index + 1,
    last_step: index + 1,
    lines: [],
  }));
  if (steps.length === 0) return whole;
  if (!hasWholeSteps) return engine({ ask: "stops", start, steps }, isWithoutRule).catch(() => whole);
  return engine({ ask: "narrate", start, moves: steps.map((step) => step.lines.join("; ")) }, isWithoutRule).then(
    (/** @type {Narrated} */ narrated) => whole.map((stop, index) => ({ ...stop, ...narrated.steps[index] })),
    () => whole,
  );
}

/**
 * Leaves out the stops at which nothing changes. Their moves are played along with a neighbouring stop, and every scene
 * keeps at least one stop.
 * @type {(plot: Plot, stops: Stop[]) => Stop[]}
 */
function withoutIdleStops({ hasWholeSteps }, stops) {
  /** @type {Stop[]} */
  const kept = [];
  for (const [index, stop] of stops.entries()) {
    const previous = kept.at(-1);
    // The steps of a counterexample refer to each other by number, so only its last ones can go.
    const joinsPrevious = hasWholeSteps ? stops.slice(index).every(isSkippable) : previous?.scene === stop.scene;
    if (isSkippable(stop) && previous && joinsPrevious) {
      previous.meaning = [...previous.meaning, stop.sentence];
      previous.last_step = stop.last_step;
      previous.lastPart = stop.lines.length;
    } else if (!isSkippable(stop) || stops[index + 1]?.scene !== stop.scene) {
      kept.push({ ...stop });
    }
  }
  return kept;
}

/**
 * The last stop that the run has reached; -1 before the first.
 * @type {(stops: Stop[], run: Run) => number}
 */
export const stopIndex = (stops, { step, part }) =>
  stops.findLastIndex((it) => it.step < step || (it.step === step && it.lines.length <= part));

/**
 * The story up to a stop, or its start, without the reader's moves.
 * @type {(run: Run, stop?: Stop) => Run}
 */
export const runAtStop = (run, stop) => ({
  ...run,
  step: stop?.last_step ?? 0,
  part: stop?.lastPart ?? stop?.lines.length ?? 0,
  own: [],
  skipsLinks: false,
});

/** @type {(run: Run, own: string[]) => Run} */
export const runWithMoves = (run, own) => ({ ...run, own, skipsLinks: run.skipsLinks && own.length > 0 });

/**
 * All runs that lead to this one, the shortest first.
 * @type {(stops: Stop[], run: Run) => Run[]}
 */
const earlierRuns = (stops, run) =>
  [
    runAtStop(run),
    ...stops.slice(0, stopIndex(stops, run) + 1).map((stop) => runAtStop(run, stop)),
    ...run.own.map((_, index) => runWithMoves(run, run.own.slice(0, index + 1))),
  ].slice(0, -1);

/** @type {(plot: Plot, stops: Stop[], run: Run) => string[]} */
function linesOfRun({ steps }, stops, run) {
  const index = stopIndex(stops, run);
  // A stored link may begin the reader's own moves between two stops.
  const isBetween = run.own.length > 0 && stops[index + 1]?.step === run.step;
  const stop = stops[isBetween ? index + 1 : index];
  return [
    ...steps.slice(0, run.step).flatMap((it) => (run.skipsLinks ? it.plot_lines : it.lines)),
    ...(stop?.step === run.step ? stop.lines.slice(0, run.part) : []),
    ...run.own,
  ];
}

/** @typedef {{run: Run, view: View, stops: Stop[], problem?: string}} Scenery A run, and what the code makes of it. */

/** Asks the engine about the runs of one figure. */
export class RunPlayer {
  /** @type {Map<boolean, Promise<Stop[]>>} */
  #stops = new Map();
  #engine;
  #plot;
  #hasSwitch;

  /**
   * @param {Engine} engine
   * @param {Plot} plot
   * @param {boolean} hasSwitch Whether the reader may compare the code with the rule and without it.
   */
  constructor(engine, plot, hasSwitch = false) {
    this.#hasSwitch = hasSwitch;
    this.#engine = engine;
    this.#plot = plot;
  }

  /** @param {boolean} isWithoutRule */
  #stopsOf(isWithoutRule) {
    const stops = this.#stops.get(isWithoutRule) ?? askForStops(this.#engine, this.#plot, isWithoutRule);
    this.#stops.set(isWithoutRule, stops);
    return stops;
  }

  /** @type {(run: Run) => Promise<Scenery>} */
  async play(run) {
    let stops = await this.#stopsOf(run.isWithoutRule);
    if (this.#hasSwitch) stops = withMark(stops, await this.#stopsOf(!run.isWithoutRule), run.isWithoutRule);
    const moves = linesOfRun(this.#plot, stops, run);
    const view = await this.#engine({ ask: "view", start: this.#plot.start, moves }, run.isWithoutRule);
    // A stored link may name any stop, so the moves come from the full list.
    return { run, view, stops: withoutIdleStops(this.#plot, stops) };
  }

  /**
   * Plays as much of a run as the code allows. It searches from the start, so that it waits for an endless loop only once more.
   * @type {(wanted: Run) => Promise<Scenery>}
   */
  async playPossiblePart(wanted) {
    try {
      return await this.play(wanted);
    } catch (error) {
      let reached = await this.play(runAtStop(wanted));
      for (const run of earlierRuns(reached.stops, wanted).slice(1)) {
        const further = await this.play(run).catch(() => undefined);
        if (!further) break;
        reached = further;
      }
      return { ...reached, problem: `${reasonOf(error)}\nThe run stops before that move.` };
    }
  }
}
