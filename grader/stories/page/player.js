// A figure that runs. It keeps the list of moves, sends it to the engine, and draws what comes back.

/** @import { Board, Chosen, Engine, Outline, Plot, Run, View } from "./types.js" */
import { button, fill, html, keepingFocus, paragraph, reasonOf } from "./dom.js";
import { linkTo, linkedRun, rememberRun } from "./link.js";
import { clickableMoves, typedMoves } from "./moves.js";
import { findingText, sceneText, spokenStep } from "./narration.js";
import { BoardPicture } from "./picture-board.js";
import { states } from "./states.js";
import { timeline } from "./timeline.js";

/**
 * @typedef {object} Setting
 * @property {string} id Names the figure in a link.
 * @property {Engine} engine
 * @property {Outline} outline
 * @property {Plot} plot
 * @property {boolean} [hasSwitch] Whether the engine has the code both with the story's rule and without it.
 * @property {number} [firstStep]
 * @property {(view: View) => void} [onView]
 */

/** @type {(plot: Plot, run: Run) => string[][]} */
const stepsOf = ({ steps }, { step, own }) => [
  ...steps.slice(0, step).map((it) => it.lines),
  ...own.map((line) => [line]),
];

/** @type {(run: Run, length: number) => Run} */
const shortened = (run, length) => ({
  ...run,
  step: Math.min(run.step, length),
  own: run.own.slice(0, Math.max(0, length - run.step)),
});

/**
 * Plays as much of a run as the code allows. It searches from the start, so that it waits for an endless loop only once more.
 * @param {(run: Run) => Promise<View>} viewOf
 * @param {Run} wanted
 * @returns {Promise<{run: Run, view: View, problem?: string}>}
 */
async function playPossiblePart(viewOf, wanted) {
  try {
    return { run: wanted, view: await viewOf(wanted) };
  } catch (error) {
    let reached = { run: shortened(wanted, 0), view: await viewOf(shortened(wanted, 0)) };
    for (let length = 1; length < wanted.step + wanted.own.length; length++) {
      const view = await viewOf(shortened(wanted, length)).catch(() => undefined);
      if (!view) break;
      reached = { run: shortened(wanted, length), view };
    }
    return { ...reached, problem: `${reasonOf(error)}\nThe run stops before that move.` };
  }
}

export class Player {
  /** @type {Chosen} */
  #chosen = null;
  /** Moves are made in the order of their clicks. */
  #queue = Promise.resolve(true);
  #waiting = 0;
  #spokenScene = "";
  /** @type {Setting} */
  #setting;
  /** @type {Run} */
  #run;
  /** @type {View} */
  #view;
  #parts = {
    controls: html("div", { class: "toolbar" }),
    premise: html("div"),
    scene: html("div", { class: "narration" }),
    findings: html("div"),
    problem: html("div", { role: "alert" }),
    stage: html("div", { class: "stage" }),
    moves: html("div", { class: "moves", role: "group", "aria-label": "Your moves", tabindex: -1 }),
    status: html("p", { class: "spoken", role: "status" }),
    link: html("a", { class: "permalink" }, "Link to this run"),
  };
  #picture = new BoardPicture();
  #timeline = timeline();
  element = html("div", { class: "live" });

  /**
   * Opens the run that the address names, or else the start. It rejects if the nodes cannot even start.
   * @param {HTMLElement} parent
   * @param {Setting} setting
   */
  static async open(parent, setting) {
    const usual = { step: setting.firstStep ?? 0, own: [], isWithoutRule: true };
    const wanted = linkedRun(setting.id, usual) ?? usual;
    wanted.step = Math.min(wanted.step, setting.plot.steps.length);
    wanted.isWithoutRule ||= !setting.hasSwitch;
    const { run, view, problem } = await playPossiblePart((it) => Player.#viewOf(setting, it), wanted);
    const player = new Player(setting, run, view);
    if (setting.hasSwitch && setting.plot.steps.length > 0) {
      player.#picture.prepareFor(
        await Player.#viewOf(setting, { ...usual, step: setting.plot.steps.length }).catch(() => view),
      );
    }
    parent.append(player.element);
    player.#show(run, view, problem);
    // The address keeps a move that has failed, so that a reload tries it on the corrected code.
    if (!problem) rememberRun(setting.id, run);
    return player;
  }

  /** @type {(setting: Setting, run: Run) => Promise<View>} */
  static #viewOf = ({ engine, plot }, run) =>
    engine({ ask: "view", start: plot.start, moves: stepsOf(plot, run).flat() }, run.isWithoutRule);

  /**
   * @param {Setting} setting
   * @param {Run} run
   * @param {View} view
   */
  constructor(setting, run, view) {
    [this.#setting, this.#run, this.#view] = [setting, run, view];
    const { controls, premise, scene, findings, problem, stage, moves, status, link } = this.#parts;
    const typed = typedMoves(setting.outline, (line) => this.#play(line));
    fill(
      this.element,
      controls,
      premise,
      scene,
      findings,
      problem,
      this.#picture.element,
      stage,
      moves,
      this.#timeline.element,
      ...typed,
      link,
      status,
    );
    this.element.addEventListener("keydown", (event) => {
      // The book would turn the page, or open its search.
      event.stopPropagation();
      if (event.target instanceof HTMLInputElement || event.altKey || event.metaKey) return;
      if (event.key === "ArrowLeft") this.#back();
      if (event.key === "ArrowRight") this.#next();
    });
  }

  /**
   * Goes to the run that `change` makes of the present one, and tells whether all of its moves could be made.
   * @param {(run: Run) => Run | false} change
   */
  #go(change) {
    const viewOf = (/** @type {Run} */ run) => Player.#viewOf(this.#setting, run);
    const attempt = async () => {
      const wanted = change(this.#run);
      if (!wanted) return false;
      const isOtherCode = wanted.isWithoutRule !== this.#run.isWithoutRule;
      const { run, view, problem } = isOtherCode
        ? await playPossiblePart(viewOf, wanted)
        : { run: wanted, view: await viewOf(wanted) };
      this.#show(run, view, problem);
      rememberRun(this.#setting.id, run);
      return !problem;
    };
    this.#waiting++;
    this.element.ariaBusy = "true";
    this.#queue = this.#queue
      .then(attempt)
      .catch((error) => {
        fill(this.#parts.problem, paragraph("problem", "", `${reasonOf(error)}\nThe move is taken back.`));
        this.#parts.problem.scrollIntoView({ block: "nearest" });
        return false;
      })
      .finally(() => (this.element.ariaBusy = String(--this.#waiting > 0)));
    return this.#queue;
  }

  /** @param {string} line */
  #play(line) {
    return this.#go((run) => ({ ...run, own: [...run.own, line] }));
  }

  #back() {
    return this.#go((run) => run.step + run.own.length > 0 && shortened(run, run.step + run.own.length - 1));
  }

  #next() {
    return this.#go(
      (run) => run.own.length === 0 && run.step < this.#setting.plot.steps.length && { ...run, step: run.step + 1 },
    );
  }

  /** @returns {Board} */
  #board() {
    const earlierLines = stepsOf(this.#setting.plot, this.#run).slice(0, -1).flat().length;
    return {
      view: this.#view,
      names: this.#view.nodes.map((node) => node.state.name),
      firstNew: this.#view.first_entries[earlierLines] ?? 0,
      followsStory: this.#run.own.length === 0 && this.#setting.plot.steps.length > 0,
      chosen: this.#chosen,
      choose: (chosen) => this.#choose(chosen),
      play: (line) => void this.#play(line),
    };
  }

  /** @param {Chosen} chosen */
  #choose(chosen) {
    const isSame = JSON.stringify(chosen) === JSON.stringify(this.#chosen);
    this.#chosen = isSame ? null : chosen;
    keepingFocus(this.element, this.#parts.moves, () => this.#drawCluster(this.#board()));
    if (this.#chosen) this.#parts.moves.focus();
  }

  /** @param {Board} board */
  #drawCluster(board, hasAdvanced = false) {
    this.#picture.draw(board, hasAdvanced);
    fill(this.#parts.stage, states(board));
    fill(this.#parts.moves, ...clickableMoves(board, this.#setting.outline));
  }

  #drawControls() {
    const { plot, hasSwitch } = this.#setting;
    const { step, own, isWithoutRule } = this.#run;
    // A button that is disabled outright would lose the focus.
    const unless = (/** @type {boolean} */ isUseless) => ({ "aria-disabled": String(isUseless) });
    const toggle = () => this.#go((run) => ({ ...run, isWithoutRule: !run.isWithoutRule }));
    fill(
      this.#parts.controls,
      hasSwitch &&
        button("switch", "Without this rule", toggle, { role: "switch", "aria-checked": String(isWithoutRule) }),
      button("start", "Start over", () => this.#go((run) => shortened(run, 0)), unless(step + own.length === 0)),
      button("back", "Back", () => this.#back(), unless(step + own.length === 0)),
      plot.steps.length > 0 &&
        button("next", "Next", () => this.#next(), unless(own.length > 0 || step === plot.steps.length)),
    );
    const { mistake, rule } = plot.narration;
    const premise = paragraph(isWithoutRule ? "premise without" : "premise", "The rule:", rule);
    if (isWithoutRule) premise.append(html("br"), " ", ...paragraph("", "Without it:", mistake).childNodes);
    fill(this.#parts.premise, hasSwitch && premise);
  }

  /**
   * @param {Run} run
   * @param {View} view
   * @param {string} [problem]
   */
  #show(run, view, problem) {
    const { id, plot, hasSwitch = false, onView } = this.#setting;
    const { premise, scene, findings, moves, status, link } = this.#parts;
    const hasAdvanced = run.step + run.own.length > this.#run.step + this.#run.own.length;
    [this.#run, this.#view] = [run, view];
    // The list of one link would hide the responses to the message that was just delivered.
    if (this.#chosen?.to !== undefined) this.#chosen = null;
    const board = this.#board();
    keepingFocus(this.element, moves, () => {
      this.#drawControls();
      this.#drawCluster(board, hasAdvanced);
    });
    fill(scene, ...sceneText(plot, run, hasSwitch && run.isWithoutRule));
    fill(findings, ...findingText(view, run.own.length === 0 && run.step > 0 && run.step === plot.steps.length));
    fill(this.#parts.problem, problem && paragraph("problem", "", problem));
    this.#timeline.draw(board);
    link.href = linkTo(id, run);

    const setting = `${premise.textContent} ${scene.querySelector(".scene")?.textContent ?? ""}`;
    const said = (/** @type {Element} */ part) =>
      [...part.querySelectorAll("p:not(.scene)")].map((it) => it.textContent).join(". ");
    status.textContent = `${setting === this.#spokenScene ? "" : setting} ${said(scene)}. ${spokenStep(board)} ${said(findings)}`;
    this.#spokenScene = setting;
    onView?.(view);
  }
}

/**
 * A game without a story.
 * @param {string} start
 * @returns {Plot}
 */
export const emptyPlot = (start) => ({
  narration: { name: "", title: "", sections: [], mistake: "", rule: "", scenes: [] },
  start,
  steps: [],
});
