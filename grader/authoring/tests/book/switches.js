// Turns rules off as a visitor would, and reports how the page ends. It needs `playground.js`.
{
  /** @type {any} */
  const page = globalThis;
  /** @type {(selector: string) => HTMLElement | null} */
  const find = (selector) => document.querySelector(selector);

  // The page's clock moves only with the runs that it searches, so a busy machine finds as much as
  // an idle one. At this rate, the search gives up after 200 runs.
  const MS_PER_RUN = 25;
  let now = 0;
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
    const isSearch = JSON.parse(job.request).ask === "search";
    post.call(this, mustMiss && isSearch ? { ...job, mutant: 0 } : job);
  };

  async function finishWrittenStory() {
    const next = () => find(".written-story [data-key=next]");
    while (next()?.ariaDisabled === "false" && !find(".written-story :is(.finding.broken, .problem)")) {
      next()?.click();
      await page.probe.until(() => !find(".written-story [aria-busy=true]"));
    }
  }

  /** @type {(story: string, forcesMiss: boolean) => Promise<object>} */
  page.probe.turnOff = async (story, forcesMiss) => {
    mustMiss = forcesMiss;
    find("[data-key=playground]")?.click();
    find(`[data-key="rule ${story}"]`)?.click();
    await page.probe.until(() => find(".checked .doubtful") && !find(".checked .broken"));
    find("[data-key=weather]")?.click();
    await page.probe.until(() => find(".found .finding, .written-story :is([data-key=next], .problem)"));
    await finishWrittenStory();
    return {
      notice: find(".missed p")?.textContent ?? null,
      verdict: find(":is(.found, .written-story) :is(.finding.broken, .problem)")?.textContent ?? "",
      hasTick: find(".playground")?.textContent.includes("✓"),
    };
  };
}
