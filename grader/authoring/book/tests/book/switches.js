// Turns rules off as a visitor would, and reports how the page ends. It needs `playground.js`.
{
  /** @type {any} */
  const page = globalThis;
  /** @type {(selector: string) => HTMLElement | null} */
  const find = (selector) => document.querySelector(selector);

  // The page's clock moves only with the runs that it searches, so a busy machine finds as much as
  // an idle one. The search gives up after five seconds on that clock.
  const RUNS_PER_SEARCH = 200;
  const MS_PER_RUN = 5000 / RUNS_PER_SEARCH;
  let now = 0;
  let searchBegan = 0;
  performance.now = () => now;
  Object.assign(crypto, { getRandomValues: () => [1] });
  const countRuns = (/** @type {MessageEvent} */ { data }) => {
    now += MS_PER_RUN * Number(data.output.match(/"runs":(\d+)/)?.[1] ?? 0);
  };

  /** Whether searches run on the reference, so that they cannot find anything. */
  let mustMiss = false;
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (/** @type {any} */ job) {
    this.addEventListener("message", countRuns);
    const request = JSON.parse(job.request);
    if (request.ask !== "search") return post.call(this, job);
    const runsLeft = Math.max(1, RUNS_PER_SEARCH - (now - searchBegan) / MS_PER_RUN);
    request.most_runs = Math.min(request.most_runs, runsLeft);
    post.call(this, { ...job, request: JSON.stringify(request), mutant: mustMiss ? 0 : job.mutant });
  };

  async function finishWrittenStory() {
    const next = () => find(".written-story [data-key=next]");
    while (next()?.ariaDisabled === "false" && !find(".written-story :is(.finding.broken, .problem)")) {
      next()?.click();
      await page.probe.until(() => !find(".written-story [aria-busy=true]"));
    }
  }

  /** Says what would make the list of steps hard to follow. */
  function faultsOfList() {
    const steps = [...document.querySelectorAll(".found > ol > li")];
    if (steps.length === 0) return [];
    const faults = [];
    if (!find(".found > .premise")) faults.push("the mistake is not named");
    const offersStory = find(".caption .offer")?.textContent.includes("story");
    if (offersStory !== steps.length > 10) faults.push(`the offer does not suit ${steps.length} steps`);
    for (const [index, { textContent }] of steps.entries()) {
      const origin = Number(textContent.match(/sent in step (\d+)/)?.[1] ?? 0);
      if (origin > index) faults.push(`step ${index + 1} refers to step ${origin}`);
    }
    return faults;
  }

  /** @type {(story: string, forcesMiss: boolean) => Promise<object>} */
  page.probe.turnOff = async (story, forcesMiss) => {
    mustMiss = forcesMiss;
    searchBegan = now;
    find("[data-key=playground]")?.click();
    find(`[data-key="rule ${story}"]`)?.click();
    await page.probe.until(() => find(".checked .doubtful") && !find(".checked .broken"));
    find("[data-key=weather]")?.click();
    await page.probe.until(() => find(".found .finding, .written-story :is([data-key=next], .problem)"));
    await finishWrittenStory();
    return {
      notice: find(".missed p")?.textContent ?? null,
      broken: find(find(".missed") ? ".written-story .timeline .broken" : ".checked .broken")?.textContent ?? "",
      faults: faultsOfList(),
      hasTick: find(".playground")?.textContent.includes("✓"),
    };
  };
}
