// A hunt: the nodes have the mistake of one story. The reader breaks a guarantee, and then names the missing rule.

/** @import { Engine, HuntSheet, Outline, Plot, View } from "./types.js" */
import { button, fill, html, keepingFocus, paragraph } from "./dom.js";
import { Player, emptyPlot } from "./player.js";

/**
 * @param {HTMLElement} parent
 * @param {{id: string, engine: Engine, outline: Outline, plot: Plot, sheet: HuntSheet}} hunt
 */
export async function openHunt(parent, { id, engine, outline, plot, sheet: { par, hints, rules, shortest } }) {
  const { mistake, rule, sections } = plot.narration;
  const score = html("p");
  const news = html("div", { "aria-live": "polite", tabindex: -1 });
  const buttons = html("span", { class: "buttons" });
  const panel = html("div", { class: "hunt" }, html("div", { class: "heading" }, score, buttons), news);
  let [hintsShown, best] = [0, Infinity];
  /** Empty until the reader has answered or given up. */
  let verdict = "";

  /** @param {string} text */
  function finish(text) {
    verdict = text;
    draw();
  }

  function showHint() {
    hintsShown++;
    draw();
  }

  const choices = () => [
    paragraph(
      "question",
      `You have broken a guarantee in ${best} moves.`,
      "Which rule is missing? You have one try, and may experiment first.",
    ),
    ...rules.map((it, index) => {
      const won = () => `✓ Right. Moves: ${best}, par: ${par}, hints: ${hintsShown}.`;
      return button(`rule ${index}`, it, () => finish(it === rule ? won() : "✗ No, another rule is missing."), {
        class: "choice",
      });
    }),
  ];

  const solution = () => [
    paragraph("verdict", verdict, ""),
    paragraph("premise without", "The mistake:", mistake),
    paragraph("premise", `The rule (${sections.join(", ")}):`, rule),
    paragraph("", "The run that sets par:", shortest.map((line) => `\`${line}\``).join(", ")),
  ];

  function draw() {
    keepingFocus(panel, news, () => {
      fill(
        buttons,
        !verdict && hintsShown < hints.length && button("hint", "Hint", showHint),
        !verdict && button("reveal", "Give up", () => finish("You gave up.")),
      );
      const shown = hints
        .slice(0, hintsShown)
        .map((hint, index) => paragraph("hint", `Hint ${index + 1} of ${hints.length}:`, hint));
      fill(news, ...(verdict ? solution() : [...shown, ...(best < Infinity ? choices() : [])]));
    });
  }

  /** @param {View} view */
  function onView({ move_count: count, findings }) {
    fill(score, html("b", {}, `Moves: ${count}. Par: ${par}.`));
    if (count < best && findings.some((it) => it.is_broken_guarantee)) {
      best = count;
      draw();
    }
  }

  const player = await Player.open(parent, { id, engine, outline, plot: emptyPlot(plot.start), onView });
  player.element.querySelector(".toolbar")?.after(panel);
  player.element.querySelector(".legend")?.setAttribute("open", "");
  draw();
}
