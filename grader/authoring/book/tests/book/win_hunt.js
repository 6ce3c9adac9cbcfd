// Plays the `par:` of a hunt's story with the figure's buttons, names the rule, and returns the verdict.
// oxlint-disable-next-line no-unused-expressions
async (
  /** @type {HTMLElement} */ figure,
  /** @type {{stories: [string, string][], hunts: string[]}} */ cluster,
  /** @type {number} */ number,
) => {
  /** @type {(selector: string) => HTMLElement[]} */
  const find = (selector) => [.../** @type {NodeListOf<HTMLElement>} */ (figure.querySelectorAll(selector))];
  const story = Object.fromEntries(cluster.stories)[cluster.hunts[number - 1]].split("\n");
  /** @type {(keyword: string) => string[]} */
  const after = (keyword) => story.filter((it) => it.startsWith(keyword)).map((it) => it.slice(keyword.length).trim());
  const names = after("nodes ")[0].split(" ");
  const par = after("par:").flatMap((it) => it.split("; "));

  /** @type {(element?: Element) => void} */
  const press = (element) => void element?.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  /** @type {(key: string) => void} */
  const reveal = (key) => press(find(`[data-key="${key}"]:not([aria-pressed=true], [aria-expanded=true])`)[0]);
  /** @type {(line: string) => HTMLElement | undefined} */
  const buttonOf = (line) => find("button[aria-disabled=false]").find((it) => it.title === line);

  /** @param {string} line */
  function pickChoices(line) {
    const words = line.split(" ");
    for (const key of find(".chosen [aria-expanded]").map((it) => it.dataset.key ?? "")) {
      if (key.split(" ")[2] !== words[2]) continue;
      reveal(key);
      // The options to pick come first, so that a choice of one word ends on the right one.
      const keys = find(".choices [aria-pressed]").map((it) => it.dataset.key ?? "");
      const isWanted = (/** @type {string} */ it) => words.slice(3).includes(it.split(" ")[2]);
      keys.filter(isWanted).forEach(reveal);
      keys.filter((it) => !isWanted(it)).forEach((it) => press(find(`[data-key="${it}"][aria-pressed=true]`)[0]));
      if (buttonOf(line)) return;
    }
  }

  for (const line of par) {
    const [verb, first, second] = line.split(" ");
    if (["do", "timeout", "crash", "restart"].includes(verb)) reveal(`node ${first}`);
    if (!buttonOf(line) && verb === "do") pickChoices(line);
    if (!buttonOf(line)) reveal("all messages");
    if (!buttonOf(line)) reveal(`messages ${names.indexOf(first)} ${names.indexOf(second)}`);
    const target = verb === "cut" || verb === "heal" ? find(`[data-key="link ${first} ${second}"]`)[0] : buttonOf(line);
    if (!target) return { verdict: `no button plays ${line}` };
    const isIdle = new Promise((done) =>
      new MutationObserver(() => find("[aria-busy=true]").length || done(0)).observe(find(".live")[0], {
        attributes: true,
      }),
    );
    press(target);
    await isIdle;
  }
  const rule = after("rule:").join(" ").replaceAll("`", "");
  press(find(".choice").find((it) => it.textContent === rule));
  return { par: par.length, verdict: find(".verdict, .problem")[0]?.textContent.trim() };
};
