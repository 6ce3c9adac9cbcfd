// A hunt: the nodes have the mistake of one story. The reader breaks a guarantee, and then names the missing rule.

/** @import { Child } from "./dom.js" */
/** @import { Engine, Handout, HuntSheet, Outline, Plot, View } from "./types.js" */
import { button, fill, html, keepingFocus, paragraph, prose } from "./dom.js";
import { Player, emptyPlot } from "./player.js";

/**
 * It stays in the browser and not in the address, since a link should not give the solution away.
 * @typedef {object} Progress
 * @property {number} hintsShown
 * @property {number} best The fewest moves in which the reader has broken a guarantee; 0 until then.
 * @property {string} verdict Empty until the reader has answered or given up.
 */

/** @type {Progress} */
const NO_PROGRESS = { hintsShown: 0, best: 0, verdict: "" };

/** @type {(key: string) => Progress} */
function storedProgress(key) {
  try {
    const { hintsShown, best, verdict } = JSON.parse(localStorage.getItem(key) ?? "{}");
    const isWhole = Number.isInteger(hintsShown) && Number.isInteger(best) && typeof verdict === "string";
    return isWhole ? { hintsShown, best, verdict } : NO_PROGRESS;
  } catch {
    return NO_PROGRESS;
  }
}

/** @type {(key: string, progress: Progress) => void} */
function storeProgress(key, progress) {
  try {
    localStorage.setItem(key, JSON.stringify(progress));
  } catch {
    // The browser stores nothing for this site. The hunt still works until the next reload.
  }
}

/** @type {(handout: Handout, sections: string[], separator: string) => Child[]} */
const sectionLinks = (handout, sections, separator) =>
  sections.flatMap((section, index) => [
    index > 0 && separator,
    html("a", { href: handout.sections[section] ?? handout.page }, section),
  ]);

/** @type {(handout: Handout, guarantees: string[]) => Child[]} */
function huntGoal(handout, guarantees) {
  const items = guarantees.map((name) => {
    const sections = handout.guarantees[name] ?? [];
    const sentence = prose(name[0].toUpperCase() + name.slice(1));
    return html(
      "li",
      {},
      ...sentence,
      ...(sections.length ? [" (", ...sectionLinks(handout, sections, ", "), ")."] : ["."]),
    );
  });
  const task = guarantees.length === 1 ? "Break this guarantee" : "Break one of these guarantees";
  const source = html("a", { href: handout.page }, "handout");
  return [html("p", {}, html("b", {}, task), " of the ", source, ":"), html("ul", {}, ...items)];
}

/**
 * @param {HTMLElement} parent
 * @param {{id: string, engine: Engine, outline: Outline, plot: Plot, sheet: HuntSheet, handout: Handout}} hunt
 */
export async function openHunt(parent, { id, engine, outline, plot, sheet, handout }) {
  const { par, hints, rules, shortest, sentences } = sheet;
  const { name, mistake, rule, sections } = plot.narration;
  const key = `hunt ${location.pathname} ${name}`;
  const score = html("b", { class: "score" });
  const goal = html("div", { class: "goal" });
  const news = html("div", { "aria-live": "polite", tabindex: -1 });
  const buttons = html("span", { class: "buttons" });
  const panel = html("div", { class: "hunt" }, buttons, news);
  let progress = storedProgress(key);
  /** Whether the last view had a broken guarantee. @type {boolean | undefined} */
  let wasWon;

  /** @param {Partial<Progress>} change */
  function update(change) {
    progress = { ...progress, ...change };
    storeProgress(key, progress);
    draw();
  }

  /** @param {string} chosen */
  function answer(chosen) {
    const won = `✓ Right. Moves: ${progress.best}, par: ${par}, hints: ${progress.hintsShown}.`;
    update({ verdict: chosen === rule ? won : "✗ No, another rule is missing." });
  }

  const choices = () => [
    paragraph(
      "question",
      `You have broken a guarantee in ${progress.best} moves.`,
      "Which rule is missing? You have one try, and may experiment first.",
    ),
    ...rules.map((it, index) => button(`rule ${index}`, it, () => answer(it), { class: "choice" })),
  ];

  const solution = () => [
    paragraph("verdict", progress.verdict, ""),
    paragraph("premise without", "The mistake:", mistake),
    html(
      "p",
      { class: "premise" },
      html("b", {}, "The rule (", ...sectionLinks(handout, sections, ", "), "): "),
      ...prose(rule),
    ),
    paragraph("", "The run that sets par:", ""),
    html("ol", { class: "par" }, ...sentences.map((it, index) => html("li", { title: shortest[index] }, ...prose(it)))),
  ];

  /** @type {(hint: string, index: number) => HTMLElement} */
  function hintText(hint, index) {
    const isAboutSections = index === sheet.section_hint;
    const text = paragraph("hint", `Hint ${index + 1} of ${hints.length}:`, isAboutSections ? "" : hint);
    if (isAboutSections)
      text.append(html("span", {}, "In the handout, read ", ...sectionLinks(handout, sections, " and "), "."));
    return text;
  }

  function draw() {
    const { hintsShown, best, verdict } = progress;
    /** @type {(key: string, label: string, isEnabled: boolean, action: () => void) => HTMLElement} */
    const control = (key, label, isEnabled, action) =>
      button(key, label, () => isEnabled && action(), { "aria-disabled": String(!isEnabled) });
    keepingFocus(panel, news, () => {
      fill(
        buttons,
        control("hint", "Hint", !verdict && hintsShown < hints.length, () => update({ hintsShown: hintsShown + 1 })),
        control("reveal", "Give up", !verdict, () => update({ verdict: "You gave up." })),
        control("forget", "Hunt again", Boolean(verdict), () => player.startOver().then(() => update(NO_PROGRESS))),
      );
      const shown = hints.slice(0, hintsShown).map(hintText);
      fill(news, ...(verdict ? solution() : [...shown, ...(best > 0 ? choices() : [])]));
    });
  }

  /** @param {View} view */
  function onView({ move_count: count, findings, guarantees }) {
    if (!goal.hasChildNodes()) fill(goal, ...huntGoal(handout, guarantees));
    score.textContent = `Moves: ${count}. Par: ${par}.`;
    const isBest = progress.best === 0 || count < progress.best;
    const isWon = findings.some((it) => it.is_broken_guarantee);
    if (isBest && isWon) update({ best: count });
    // The news is below the picture, where a reader who goes on playing would miss it.
    if (isWon && wasWon === false && !progress.verdict)
      news.querySelector(".question")?.scrollIntoView({ block: "nearest", behavior: "instant" });
    wasWon = isWon;
  }

  const additions = { inToolbar: score, abovePicture: goal, belowText: panel };
  const player = await Player.open(parent, { id, engine, outline, plot: emptyPlot(plot.start), onView, additions });
  player.element.querySelector(".legend")?.setAttribute("open", "");
  draw();
}
