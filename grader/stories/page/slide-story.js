// A story on a slide. Each press shows one thing: a step, the question, the verdict or the rule.

/** @import { Engine, Plot, Stop } from "./types.js" */
/** @import { Scenery } from "./stops.js" */
import { button, fill, html, keepingFocus, paragraph, reasonOf } from "./dom.js";
import { sceneText } from "./narration.js";
import { BoardPicture } from "./picture-board.js";
import { RunPlayer, runAtStop } from "./stops.js";

/**
 * What one press shows.
 * @typedef {object} Beat
 * @property {"opening" | "step" | "question" | "verdict" | "rule"} kind
 * @property {number} stop The index of the last stop that has been played, or -1 before the first.
 * @property {boolean} hasRule
 */

/** @type {(plot: Plot, stops: Stop[], hasRule: boolean) => Beat[]} */
function beatsOf({ narration: { scenes } }, stops, hasRule) {
  /** @type {Beat[]} */
  const beats = [{ kind: "opening", stop: -1, hasRule }];
  stops.forEach(({ scene }, stop) => {
    const asks = !hasRule && scene !== stops[stop - 1]?.scene && scenes[scene].question;
    if (asks) beats.push({ kind: "question", stop: stop - 1, hasRule });
    beats.push({ kind: "step", stop, hasRule });
  });
  return [...beats, { kind: hasRule ? "rule" : "verdict", stop: stops.length - 1, hasRule }];
}

export class SlideStory {
  #plot;
  #runs;
  #onChange;
  /** The end of the run without the rule, and of the run with it. @type {Scenery[]} */
  #endings = [];
  /** The beats of those two runs. @type {Beat[][]} */
  #beats = [];
  /** The beats that a clicker moves through, and the current place among them. @type {Beat[]} */
  #path = [];
  #place = 0;
  #endsWithRule = false;
  #picture = new BoardPicture({ isInteractive: false });
  #words = html("div", { class: "words", role: "status" });
  #forSpeaker = html("div", { class: "for-speaker" });
  #toolbar = html("div", { class: "toolbar" });
  element = html(
    "div",
    { class: "live slide-story" },
    this.#picture.element,
    this.#words,
    this.#toolbar,
    this.#forSpeaker,
  );

  /**
   * @param {Engine} engine
   * @param {Plot} plot
   * @param {() => void} onChange Called whenever the figure has been redrawn.
   */
  constructor(engine, plot, onChange) {
    this.#plot = plot;
    this.#runs = new RunPlayer(engine, plot, true);
    this.#onChange = onChange;
  }

  /** @param {string} [shows] The run to show: `with` or `without` the rule, or `both`. */
  async start(shows) {
    for (const hasRule of [false, true]) {
      const step = this.#plot.steps.length;
      const ending = await this.#runs.play({ step, part: 0, own: [], skipsLinks: false, isWithoutRule: !hasRule });
      this.#endings.push(ending);
      this.#beats.push(beatsOf(this.#plot, ending.stops, hasRule));
    }
    this.#picture.prepareFor(this.#endings.map((it) => it.view));
    this.#endsWithRule = shows === "both";
    await this.#enterRun(shows === "with", 0);
  }

  /** Replaces the text until the next press. @param {string} text */
  announce(text) {
    fill(this.#words, paragraph("verdict", "✗", text));
  }

  /** Returns a picture of the end of a scene. @type {(scene: number, hasRule: boolean) => Promise<HTMLElement>} */
  async stillOf(scene, hasRule) {
    const stop = this.#endings[Number(hasRule)].stops.findLastIndex((it) => it.scene <= scene);
    const picture = new BoardPicture({ isInteractive: false });
    picture.prepareFor(this.#endings.map((it) => it.view));
    picture.drawMoment(await this.#momentAt(stop, hasRule));
    return picture.element;
  }

  forward() {
    return this.#moveTo(this.#place + 1);
  }

  back() {
    return this.#moveTo(this.#place - 1);
  }

  /** Shows the same moment in the other run. */
  toggleRule() {
    const { kind, stop, hasRule } = this.#path[this.#place];
    const others = this.#beats[Number(!hasRule)];
    const step = this.#endings[Number(hasRule)].stops[stop]?.step ?? -1;
    const otherStop = this.#endings[Number(!hasRule)].stops.findLastIndex((it) => it.step <= step);
    const isAtEnd = kind === "verdict" || kind === "rule";
    void this.#enterRun(!hasRule, isAtEnd ? others.length - 1 : others.findIndex((it) => it.stop === otherStop));
  }

  /** @param {number} place */
  #moveTo(place) {
    if (!this.#path[place]) return false;
    const hasAdvanced = place > this.#place;
    this.#place = place;
    void this.#show(hasAdvanced);
    return true;
  }

  /** @type {(hasRule: boolean, place: number) => Promise<void>} */
  #enterRun(hasRule, place) {
    const [withoutRule, withRule] = this.#beats;
    // The rule follows the verdict directly, so going back from it restores the failure.
    this.#path = hasRule ? withRule : withoutRule.concat(this.#endsWithRule ? withRule.slice(-1) : []);
    this.#place = place;
    return this.#show(false);
  }

  /** @type {(stop: number, hasRule: boolean) => Promise<import("./picture-board.js").Moment>} */
  async #momentAt(stop, hasRule) {
    const ending = this.#endings[Number(hasRule)];
    const { run, stops } = ending;
    const { view } = stop === stops.length - 1 ? ending : await this.#runs.play(runAtStop(run, stops[stop]));
    const lines = this.#plot.steps[stops[stop]?.step - 1]?.lines.length ?? 1;
    return {
      view,
      firstNew: stops[stop]?.first_entry ?? view.first_entries.at(-lines) ?? 0,
      hidesHarm: this.#beats[Number(hasRule)].some((it) => it.kind === "question" && it.stop >= stop),
    };
  }

  /** @param {boolean} hasAdvanced */
  async #show(hasAdvanced) {
    const beat = this.#path[this.#place];
    this.element.ariaBusy = "true";
    try {
      const moment = await this.#momentAt(beat.stop, beat.hasRule);
      // The speaker may have pressed another key in the meantime.
      if (beat !== this.#path[this.#place]) return;
      this.#picture.drawMoment(moment, hasAdvanced && beat.kind === "step");
      this.#drawWords(beat);
    } catch (error) {
      fill(this.#words, paragraph("problem", "", reasonOf(error)));
    }
    keepingFocus(this.element, this.#toolbar, () => this.#drawToolbar(beat));
    this.element.ariaBusy = "false";
    this.#onChange();
  }

  /** Puts one paragraph on the slide. Everything else that the book says here is for the speaker. @param {Beat} beat */
  #drawWords({ kind, stop, hasRule }) {
    const { scenes, mistake, rule } = this.#plot.narration;
    const { stops, view } = this.#endings[Number(hasRule)];
    const nextScene = scenes[stops[stop + 1]?.scene];
    const finding = view.findings.find((it) => it.is_broken_guarantee) ?? view.findings[0];
    const answer = kind === "question" && paragraph("answer", "Answer:", nextScene.answer ?? "");
    fill(this.#forSpeaker, ...(answer ? [answer] : sceneText(this.#plot, stops, stop, !hasRule)));
    if (kind === "opening" && !hasRule) fill(this.#forSpeaker, paragraph("", "The mistake:", mistake));
    this.#forSpeaker.querySelectorAll("details").forEach((it) => (it.open = true));

    const paragraphs = {
      opening: () => paragraph("scene", "", nextScene.text),
      step: () => this.#forSpeaker.querySelector(".move"),
      question: () => paragraph("question", "Predict:", `${nextScene.text} ${nextScene.question}`),
      verdict: () => finding && paragraph("verdict", "✗", finding.verdict),
      rule: () => paragraph("rule", "✓ With the rule:", rule),
    };
    fill(this.#words, paragraphs[kind]());
  }

  /** @param {Beat} beat */
  #drawToolbar({ hasRule }) {
    const atStart = { "aria-disabled": String(this.#place === 0) };
    const atEnd = { "aria-disabled": String(this.#place === this.#path.length - 1) };
    const asSwitch = { role: "switch", "aria-checked": String(hasRule) };
    fill(
      this.#toolbar,
      button("switch", hasRule ? "The rule is on" : "The rule is off", () => this.toggleRule(), asSwitch),
      button("start", "Start over", () => this.#enterRun(hasRule, 0), atStart),
      button("back", "Back", () => this.back(), atStart),
      button("next", "Next", () => this.forward(), atEnd),
    );
  }
}
