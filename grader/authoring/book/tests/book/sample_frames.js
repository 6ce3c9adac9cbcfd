// Shows many moments of the open playground, with random faults and without, and with each rule off. Returns what `check`
// has found in their pictures. It needs `playground.js`.
// oxlint-disable-next-line no-unused-expressions
async (/** @type {(figure: Element) => string[]} */ check) => {
  /** In real seconds at the usual speed. */
  const MOMENTS = [0, 2, 4, 6, 9, 12, 16, 20, 25, 30, 40, 50, 60];
  const MOMENTS_WITHOUT_A_RULE = [0, 6, 20];
  const { probe } = /** @type {any} */ (globalThis);
  const playground = /** @type {Element} */ (document.querySelector(".playground"));

  // The page cannot jump to a moment that it has not reached, so its requests are changed on their way.
  let wanted = { at: 0, isWeatherBad: false };
  let pace = 0;
  let unanswered = 0;
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (/** @type {any} */ job) {
    const request = JSON.parse(job.request);
    if (request.ask !== "frame") return post.call(this, job);
    request.at = wanted.at;
    request.run = { ...request.run, seed: 1, actions: wanted.isWeatherBad ? [[0, { bad_weather: true }]] : [] };
    // At the end of a run the page begins a new one, which must not end at once too.
    wanted = { ...wanted, at: 0 };
    unanswered++;
    const onAnswer = (/** @type {MessageEvent} */ { data }) => {
      pace = Number(data.output?.match(/"pace":([\d.]+)/)?.[1] ?? pace);
      setTimeout(() => unanswered--);
    };
    this.addEventListener("message", onAnswer, { once: true });
    post.call(this, { ...job, request: JSON.stringify(request) });
  };

  /** @type {Map<string, string>} */
  const faults = new Map();
  /** @type {(place: string, seconds: number[], isWeatherBad: boolean) => Promise<void>} */
  async function sample(place, seconds, isWeatherBad) {
    for (const second of seconds) {
      wanted = { at: Math.floor(second * pace), isWeatherBad };
      probe.slide("time", 0);
      await probe.until(() => wanted.at === 0 && pace > 0);
      await new Promise((done) => setTimeout(done));
      await probe.until(() => unanswered === 0);
      for (const fault of check(playground)) faults.set(fault, faults.get(fault) ?? `${place} after ${second} s`);
    }
  }

  await sample("without faults", MOMENTS, false);
  await sample("in bad weather", MOMENTS, true);
  for (const rule of playground.querySelectorAll("[role=switch]")) {
    /** @type {HTMLElement} */ (rule).click();
    await probe.until(() => unanswered === 0);
    await sample(`without ${rule.getAttribute("data-key")}`, MOMENTS_WITHOUT_A_RULE, true);
  }
  return [...faults].map(([fault, place]) => `${fault}, ${place}`);
};
