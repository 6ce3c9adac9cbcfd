// What the tests ask of a page with a playground.
{
  /** Only a page that is stuck reaches it. */
  const PATIENCE_MS = 180_000;
  /** @type {any} */
  const page = globalThis;
  /** @type {(selector: string) => HTMLInputElement[]} */
  const find = (selector) => [.../** @type {any} */ (document.querySelectorAll(`.playground :is(${selector})`))];
  /** @type {(ms: number) => Promise<void>} */
  const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

  /** Animation frames and requests to a worker. */
  let work = 0;
  for (const [owner, name] of [
    [page, "requestAnimationFrame"],
    [Worker.prototype, "postMessage"],
  ]) {
    const usual = owner[name];
    owner[name] = function (/** @type {unknown[]} */ ...values) {
      work++;
      return usual.apply(this, values);
    };
  }

  /** @type {Map<string, (request: object, story?: string) => Promise<any>>} */
  const askers = new Map();
  /** @param {string} exercise */
  function askerFor(exercise) {
    const ask = askers.get(exercise) ?? page.askerOf(page.liveClusters[exercise], true);
    askers.set(exercise, ask);
    return ask;
  }

  /** @param {() => unknown} condition */
  async function until(condition) {
    const end = Date.now() + PATIENCE_MS;
    while (!(await condition())) {
      if (Date.now() > end) throw new Error(`never came true: ${condition}`);
      await sleep(20);
    }
  }

  page.probe = {
    until,
    untilIdle: () =>
      until(async () => {
        const before = work;
        await sleep(500);
        return work === before;
      }),
    seconds: () => Number.parseFloat(find(".time .reading")[0].textContent) || 0,
    /** @type {(key: string, value: number) => void} */
    slide(key, value) {
      const [slider] = find(`[data-key=${key}]`);
      slider.valueAsNumber = value;
      slider.dispatchEvent(new Event("input"));
    },
    /** @param {string} selector */
    isOnFirstScreen: (selector) =>
      find(selector).length > 1 &&
      find(selector).every((it) => it.getBoundingClientRect().bottom + scrollY <= innerHeight),

    /** @type {(exercise: string, rule: {story?: string, nodes?: string}, seed: number, most: number) => Promise<object | null>} */
    async search(exercise, { story, nodes }, seed, most) {
      const ask = (/** @type {object} */ request) => askerFor(exercise)(request, story);
      for (let tried = 0; tried < most;) {
        const first = { nodes, seed: seed + tried, actions: [] };
        const { runs, found } = await ask({ ask: "search", run: first, most_runs: most - tried });
        tried += runs;
        if (!found) continue;
        const [run, at] = found;
        const { failure } = await ask({ ask: "frame", run, at });
        const script = await ask({ ask: "shrink", run });
        const { findings } = await ask({ ask: "view", ...script });
        const isBrokenBySteps = findings[0]?.text.includes(failure.guarantee);
        return { tried, ...failure, steps: script.moves.length, isBrokenBySteps };
      }
      return null;
    },

    /**
     * Plays runs with random faults twice, and returns the seeds of those that end differently.
     * Both plays use one instance, so that hash maps and tokio get other random numbers in each.
     * @type {(exercise: string, runs: number) => Promise<number[]>}
     */
    async unrepeatableSeeds(exercise, runs) {
      const ask = askerFor(exercise);
      const seeds = [];
      for (let seed = 1; seed <= runs; seed++) {
        const run = { seed, actions: [[0, { bad_weather: true }]] };
        const play = async () => {
          const { pace } = await ask({ ask: "frame", run, at: 0 });
          return JSON.stringify(await ask({ ask: "frame", run, at: 80 * pace }));
        };
        if ((await play()) !== (await play())) seeds.push(seed);
      }
      return seeds;
    },

    /**
     * Plays a whole run without faults, and then goes back to its middle.
     * @param {string} exercise
     */
    async watch(exercise) {
      const run = { seed: 1, actions: [] };
      const frameAt = (/** @type {number} */ at) => askerFor(exercise)({ ask: "frame", run, at });
      const first = await frameAt(0);
      const middle = await frameAt(5 * first.pace);
      const last = await frameAt(2 ** 40);
      return {
        failure: last.failure,
        isOver: last.is_over,
        hasChanged: JSON.stringify(first.nodes) !== JSON.stringify(last.nodes),
        goesBackExactly: JSON.stringify(await frameAt(middle.now)) === JSON.stringify(middle),
      };
    },
  };
}
