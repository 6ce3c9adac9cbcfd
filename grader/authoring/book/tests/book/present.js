// Presses a clicker's button through a whole deck, and returns everything that would bother a class.
// oxlint-disable-next-line no-unused-expressions
async () => {
  const MIN_PIXELS = 20;
  /** @type {(selector: string) => HTMLElement[]} */
  const find = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(selector))];
  /** @param {() => unknown} condition */
  const until = async (condition) => {
    while (!condition()) await new Promise((done) => setTimeout(done));
  };
  /** @param {string} key */
  const press = (key) => {
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    return until(() => !find("[aria-busy=true]")[0]);
  };
  const state = () => location.hash + find(".shown .waiting").length + find(".shown")[0].textContent;
  const problems = new Set();
  const report = (/** @type {string} */ problem) => problems.add(`${location.hash} ${problem}`);

  const checkLayout = () => {
    for (const box of find(".shown, .shown :is(figure, .words, .caption, .still, pre)")) {
      if (box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1) report("overflows");
    }
    for (const text of find(".shown figure :is(text, p:not(.in-words), li, span, code, button)")) {
      if (!text.textContent || !text.checkVisibility()) continue;
      const scale = text instanceof SVGTextElement ? (text.getScreenCTM()?.a ?? 0) : 1;
      const pixels = parseFloat(getComputedStyle(text).fontSize) * scale;
      if (pixels < MIN_PIXELS) report(`has text of ${pixels.toFixed(1)} pixels`);
      const { left, right, bottom } = text.getBoundingClientRect();
      if (left < 0 || right > innerWidth || bottom > innerHeight) report(`cuts off "${text.textContent}"`);
    }
  };

  const unmoved = new Set(find("figure"));
  let wasAsking = false;
  await press("Home");
  for (let before = ""; state() !== before;) {
    // With reduced motion, a playground waits for its button.
    find(".shown [data-key=pause]")[0]?.click();
    await until(() => find(".shown .time .reading").every((it) => parseFloat(it.textContent) > 0));
    if (find(".shown :is(.scene, .time .reading)")[0]) unmoved.delete(find(".shown figure")[0]);

    checkLayout();
    if (find(".shown .playground")[0]) {
      await press("r");
      checkLayout();
    }
    if (find(".shown:has(.words .question) .picture :is(.wrong, .missing, .alarm, .conflict, .rival)")[0])
      report("shows the harm before the prediction");
    if (find(".shown [data-shows=without] .rule")[0]) report("gives its rule away");

    // The key frames come from the story's file, so the slide must use their words.
    const written = find("section:has(.shown) .key-frame .words p").map((it) => it.lastChild?.textContent?.trim());
    for (const shown of find(".shown .slide-story .words :is(.scene, .question, .answer)")) {
      if (!written.includes(shown.lastChild?.textContent?.trim())) report(`says "${shown.textContent}"`);
    }
    if (wasAsking && !find(".shown .words .answer")[0]) report("does not answer its question");
    wasAsking = find(".shown .words .question").length > 0;

    before = state();
    await press("PageDown");
  }
  if (location.hash !== `#${find("main > section").length}`) report("ends the deck too early");
  return [...problems, ...[...unmoved].map((it) => `the figure of #${it.closest("section")?.id} takes no step`)];
};
