// The faults of the open page that keep a reader with a screen reader, a keyboard or poor sight from using it.
(async () => {
  // A page may follow a change of the colour scheme by a script, and with a transition.
  await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  document.getAnimations().forEach((it) => it.finish());
  /** @type {{violations: {id: string, impact: string, nodes: {html: string, failureSummary: string}[]}[], passes: object[]}} */
  const { violations, passes } = await /** @type {any} */ (window).axe.run({
    resultTypes: ["violations"],
    preload: false,
  });
  const faults = violations
    .filter(({ id, impact }) => ["serious", "critical"].includes(impact) || id === "empty-table-header")
    .flatMap(({ id, nodes }) => nodes.slice(0, 5).map((it) => `${id}: ${it.html.slice(0, 160)}: ${it.failureSummary}`));
  if (passes.length === 0) faults.push("axe-core has checked nothing");

  // axe-core lets these pass.
  const shown = (/** @type {string} */ selector) =>
    [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility());
  /** @type {(fault: string) => (element: Element) => void} */
  const report = (fault) => (it) => faults.push(`${fault}: ${it.outerHTML.slice(0, 160)}`);
  shown("table")
    .filter((table) => ![...table.querySelectorAll("th")].some((it) => it.checkVisibility()))
    .forEach(report("a table without headers"));
  shown("main svg:not([role=img], [role=group][aria-label])")
    .filter((it) => !it.closest("[aria-hidden=true], button, a"))
    .forEach(report("a picture without a text"));
  return faults;
})();
