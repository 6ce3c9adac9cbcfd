// Searches for a run in which random faults break a guarantee, one short request at a time.

/** @import { Ask, Rule, Script, TimedRun } from "./playground-types.js" */

/** With all rules on, the search ends after this many runs. */
const MAX_RUNS = 2000;
/** If a rule is off, the search gives up after this time, since its story can show the bug. */
const PATIENCE_MS = 5000;
/** Even a slow or busy machine tries this many runs before it gives up. */
const MIN_RUNS = 100;

/** @typedef {{run: TimedRun, failsAt: number, script?: Script}} Counterexample */

export class FaultSearch {
  /** The number of runs tried so far. */
  runs = 0;
  isBusy = false;
  #spentMs = 0;
  #runsPerRequest = MAX_RUNS;
  #ask;
  #rule;
  #seed;

  /**
   * @param {Ask} ask
   * @param {Rule | undefined} rule The rule that is off. Only a run that breaks its guarantee counts.
   * @param {number} seed
   */
  constructor(ask, rule, seed) {
    this.#ask = (/** @type {object} */ request) => ask(request, rule?.story);
    this.#rule = rule;
    this.#seed = seed;
  }

  get hasGivenUp() {
    if (!this.#rule) return this.runs >= MAX_RUNS;
    return this.#spentMs >= PATIENCE_MS && this.runs >= MIN_RUNS;
  }

  /**
   * Searches for a moment.
   * @returns {Promise<Counterexample | undefined>}
   */
  async advance() {
    const began = performance.now();
    const earlierRuns = this.runs;
    this.isBusy = true;
    try {
      return await this.#tryRuns();
    } catch (error) {
      const isPanic = error instanceof WebAssembly.RuntimeError;
      if (!isPanic || !this.#rule) throw error;
      // Code that lacks a rule may panic, which ends the whole request without saying in which run.
      // From now on the runs are tried one by one, so that those with a panic can be skipped.
      if (this.#runsPerRequest === 1) this.runs = earlierRuns + 1;
      this.#runsPerRequest = 1;
      return undefined;
    } finally {
      this.isBusy = false;
      this.#spentMs += performance.now() - began;
    }
  }

  /** @returns {Promise<Counterexample | undefined>} */
  async #tryRuns() {
    const { runs, found } = await this.#ask({
      ask: "search",
      run: { nodes: this.#rule?.nodes, seed: (this.#seed + this.runs) >>> 0, actions: [] },
      most_runs: this.#rule ? this.#runsPerRequest : MAX_RUNS - this.runs,
      guarantee: this.#rule?.guarantee,
    });
    this.runs += runs;
    if (!found) return undefined;
    const [run, failsAt] = found;
    // Shrinking can run into a panic too, and then the search has to go on.
    const script = this.#rule && (await this.#ask({ ask: "shrink", run }));
    return { run, failsAt, script };
  }
}
