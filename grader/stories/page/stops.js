// Where a run is in its story. A step is a line of the story, and the engine has a stop after each move of that line.
// A link may name any of them, but the book's readers stop only at the end of each scene.

/** @import { Engine, Narrated, Plot, Run, Stop, View } from "./types.js" */
import { reasonOf } from "./dom.js";
import { withMark, withoutIdleSteps } from "./narration.js";

/** How many moments of a scene the picture shows before the last one. */
const MAX_LEAD_UP = 5;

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

/** @type {(stops: Stop[]) => Stop[][]} */
const groupByScene = (stops) =>
  [...new Set(stops.map((it) => it.scene))].map((scene) => stops.filter((it) => it.scene === scene));

/**
 * Leaves out the idle stops of a scene. The last one that remains plays the scene to its end.
 * @type {(stops: Stop[]) => Stop[]}
 */
function withoutIdleStops(stops) {
  const kept = withoutIdleSteps(stops);
  const { step, last_step, lines } = stops[stops.length - 1];
  return [...kept.slice(0, -1), { ...kept[kept.length - 1], step, last_step, lines }];
}

/**
 * Joins the stops of a scene into one. A long scene keeps an even sample of them as its lead-up.
 * @type {(stops: Stop[]) => Stop}
 */
function wholeScene(stops) {
  const earlier = stops.slice(0, -1);
  const stride = Math.ceil(earlier.length / MAX_LEAD_UP);
  const leadUp = earlier.filter((_, index) => index % stride === 0);
  return { ...stops[stops.length - 1], first_entry: stops[0].first_entry, leadUp };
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
  part: stop?.lines.length ?? 0,
  own: [],
  skipsLinks: false,
});

/**
 * Whether the run has left one stop without reaching the next, as it may after following a link.
 * @type {(stops: Stop[], run: Run) => boolean}
 */
export function isBetweenStops(stops, run) {
  const index = stopIndex(stops, run);
  const { step, part } = runAtStop(run, stops[index]);
  return index + 1 < stops.length && (run.step > step || (run.step === step && run.part > part));
}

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

/**
 * What the engine needs to find the highlights of the scene that a run has reached, if its author has chosen any.
 * @type {(plot: Plot, stops: Stop[], run: Run) => {first_entry: number, shows: string[]} | undefined}
 */
function sceneOfRun({ narration }, stops, run) {
  const scene = stops[stopIndex(stops, run)]?.scene;
  const shows = narration.scenes[scene]?.shows;
  const firstEntry = stops.find((it) => it.scene === scene)?.first_entry;
  if (run.own.length > 0 || !shows || typeof firstEntry !== "number") return undefined;
  return { first_entry: firstEntry, shows };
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
    /** The author's words hold only for the course's own code. Any other run is described move by move. */
    this.playsScenes = hasSwitch && !plot.hasWholeSteps;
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
    if (this.#hasSwitch && !this.playsScenes)
      stops = withMark(stops, await this.#stopsOf(!run.isWithoutRule), run.isWithoutRule);
    // A stored link may name any stop, so the moves come from the full list.
    const moves = linesOfRun(this.#plot, stops, run);
    const scene = this.playsScenes ? sceneOfRun(this.#plot, stops, run) : undefined;
    const view = await this.#engine({ ask: "view", start: this.#plot.start, moves, scene }, run.isWithoutRule);
    if (!scene) delete view.highlights;
    const scenes = groupByScene(stops).map(withoutIdleStops);
    return { run, view, stops: this.playsScenes ? scenes.map(wholeScene) : scenes.flat() };
  }

  /**
   * Yields the views that lead up to a stop, and asks the engine for each only when it is needed.
   * @type {(run: Run, stop?: Stop) => AsyncGenerator<View>}
   */
  async *leadUpTo(run, stop) {
    for (const earlier of stop?.leadUp ?? []) yield (await this.play(runAtStop(run, earlier))).view;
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
