// Clicks through a story. Returns the text and the nodes after each press, the line that sums up the run, and what `check`
// has found in the pictures.
// oxlint-disable-next-line no-unused-expressions
async (/** @type {HTMLElement} */ figure, /** @type {(figure: Element) => string[]} */ check) => {
  /** @type {(selector: string, parent?: Element) => HTMLElement[]} */
  const find = (selector, parent = figure) => [
    .../** @type {NodeListOf<HTMLElement>} */ (parent.querySelectorAll(selector)),
  ];
  /** @type {(selector: string, parent?: Element) => string[]} */
  const texts = (selector, parent) => find(selector, parent).map((it) => it.textContent);
  const scenes = [];
  const faults = check(figure);
  while (find("[data-key=next]")[0].ariaDisabled === "false" && find(".live .problem").length === 0) {
    const isIdle = new Promise((done) =>
      new MutationObserver(() => find("[aria-busy=true]").length || done(0)).observe(find(".live")[0], {
        attributes: true,
      }),
    );
    find("[data-key=next]")[0].click();
    await isIdle;
    // The figure scrolls just after it has become idle.
    await new Promise((done) => setTimeout(done));
    const nodes = find(".state").map((node) => [
      texts("button", node)[0],
      find("dl > div", node).map((fact) => texts("dt, dd", fact)),
    ]);
    const fates = find(".picture .highlight:has(.tip)").map((it) => it.classList[1]);
    scenes.push({ text: texts(".live .narration p:not(.question)").join(" "), nodes, fates });
    faults.push(...check(figure));
    const isOutOfSight = (/** @type {Element} */ it) =>
      it.getBoundingClientRect().top < 0 || it.getBoundingClientRect().bottom > innerHeight;
    if (find("[data-key=next], .picture:not(.detached), .commentary p").some(isOutOfSight))
      faults.push(`scene ${scenes.length} does not fit on the screen`);
    if (find(".live:has(.question) .finding")[0]) throw new Error("A verdict gives the question's answer away.");
  }
  return { scenes, faults, outcome: texts(".live .problem, .live .finding").join() };
};
