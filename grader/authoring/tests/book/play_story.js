// Clicks through a story, and returns the nodes after each scene the number of marked steps, and the line that sums up the run.
// oxlint-disable-next-line no-unused-expressions
async (/** @type {HTMLElement} */ figure) => {
  /** @type {(selector: string, parent?: Element) => HTMLElement[]} */
  const find = (selector, parent = figure) => [
    .../** @type {NodeListOf<HTMLElement>} */ (parent.querySelectorAll(selector)),
  ];
  /** @type {(selector: string, parent?: Element) => string[]} */
  const texts = (selector, parent) => find(selector, parent).map((it) => it.textContent);
  const scenes = [];
  let marks = 0;
  while (find("[data-key=next]")[0].ariaDisabled === "false" && find(".live .problem").length === 0) {
    const isIdle = new Promise((done) =>
      new MutationObserver(() => find("[aria-busy=true]").length || done(0)).observe(find(".live")[0], {
        attributes: true,
      }),
    );
    find("[data-key=next]")[0].click();
    await isIdle;
    marks += find(".live .fork").length;
    const [summary] = texts(".live .move");
    if (summary.split(". ").length > 2) throw new Error(`This step has more than two sentences: ${summary}`);
    const scene = Number(texts(".live .scene")[0].split(" ")[1]);
    scenes[scene - 1] = find(".state").map((node) => [
      texts("button", node)[0],
      find("dl > div", node).map((fact) => texts("dt, dd", fact)),
    ]);
  }
  // A verdict begins with the harm. The rest of it has the two parts of the recorded finding.
  const verdict = /^✗ [^.]+\. In this run, (.*) This breaks the guarantee that (.*)$/s;
  const shown = texts(".live .problem, .live .finding").join();
  const outcome = shown.startsWith("✗ Broken") ? "no harm" : shown.replace(verdict, "✗ Broken guarantee: $2 Here, $1");
  return { scenes, marks, outcome };
};
