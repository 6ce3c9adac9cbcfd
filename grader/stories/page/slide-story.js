// A story on a slide. Each press plays one scene or asks the question, in the author's words.

/** @import { Engine, Plot, Scene } from "./types.js" */
/** @import { Scenery } from "./stops.js" */
import { button, fill, html, keepingFocus, paragraph, reasonOf, ruleSwitch } from "./dom.js";
import { isQuestionOpen, sceneParagraph } from "./narration.js";
import { BoardPicture } from "./picture-board.js";
import { RunPlayer, runAtStop } from "./stops.js";

/**
 * What one press shows.
 * @typedef {object} Beat
 * @property {"opening" | "scene" | "question"} kind
 * @property {number} scene The index of the last scene that has been played, or -1 before the first.
 * @property {boolean} hasRule
 */

/** @type {(scenes: Scene[], hasRule: boolean) => Beat[]} */
function beatsOf(scenes, hasRule) {
  /** @type {Beat[]} */
  const beats = [{ kind: "opening", scene: -1, hasRule }];
  for (const [scene, { question }] of scenes.entries()) {
    if (question && !hasRule) beats.push({ kind: "question", scene: scene - 1, hasRule });
    beats.push({ kind: "scene", scene, hasRule });
  }
  return beats;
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
  #startsWithRule = false;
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
      this.#beats.push(beatsOf(this.#plot.narration.scenes, hasRule));
    }
    this.#picture.prepareFor(this.#endings.map((it) => it.view));
    this.#endsWithRule = shows === "both";
    this.#startsWithRule = shows === "with";
    await this.#enterRun(this.#startsWithRule, 0);
  }

  /** Returns to the story's opening. */
  rewind() {
    if (this.#place > 0 || this.place.hasRule !== this.#startsWithRule) void this.#enterRun(this.#startsWithRule, 0);
  }

  /** Replaces the text until the next press. @param {string} text */
  announce(text) {
    fill(this.#words, paragraph("verdict", "✗", text));
  }

  /** Returns a picture of the end of a scene. @type {(scene: number, hasRule: boolean) => Promise<HTMLElement>} */
  async stillOf(scene, hasRule) {
    const picture = new BoardPicture({ isInteractive: false });
    picture.prepareFor(this.#endings.map((it) => it.view));
    await picture.drawMoment(await this.#momentAt(scene, hasRule));
    return picture.element;
  }

  /** @returns {import("./book.js").StoryPlace} */
  get place() {
    return { hasRule: this.#path[0].hasRule, index: this.#place };
  }

  /** @param {import("./book.js").StoryPlace} place */
  resume({ hasRule, index }) {
    void this.#enterRun(hasRule, index);
  }

  forward() {
    return this.#moveTo(this.#place + 1);
  }

  back() {
    return this.#moveTo(this.#place - 1);
  }

  /** Shows the same moment in the other run. */
  toggleRule() {
    const { scene, hasRule } = this.#path[this.#place];
    const place = this.#beats[Number(!hasRule)].findIndex((it) => it.scene === scene);
    void this.#enterRun(!hasRule, place);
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
    // The ending with the rule follows the other one directly, so going back from it restores the failure.
    this.#path = hasRule ? withRule : withoutRule.concat(this.#endsWithRule ? withRule.slice(-1) : []);
    this.#place = Math.min(place, this.#path.length - 1);
    return this.#show(false);
  }

  /** @type {(scene: number, hasRule: boolean) => Promise<import("./picture-board.js").Moment>} */
  async #momentAt(scene, hasRule) {
    const ending = this.#endings[Number(hasRule)];
    const { run, stops } = ending;
    const { view } = scene >= stops.length - 1 ? ending : await this.#runs.play(runAtStop(run, stops[scene]));
    return {
      view,
      firstNew: stops[scene]?.first_entry ?? view.timeline.length,
      hidesHarm: !hasRule && isQuestionOpen(this.#plot.narration.scenes, scene),
    };
  }

  /** @param {boolean} hasAdvanced */
  async #show(hasAdvanced) {
    const beat = this.#path[this.#place];
    this.element.ariaBusy = "true";
    try {
      const moment = await this.#momentAt(beat.scene, beat.hasRule);
      // The speaker may have pressed another key in the meantime.
      if (beat !== this.#path[this.#place]) return;
      const { run, stops } = this.#endings[Number(beat.hasRule)];
      const leadUp = hasAdvanced && beat.kind === "scene" ? this.#runs.leadUpTo(run, stops[beat.scene]) : undefined;
      void this.#picture.drawMoment(moment, leadUp).then(this.#onChange);
      this.#drawWords(beat);
    } catch (error) {
      fill(this.#words, paragraph("problem", "", reasonOf(error)));
    }
    keepingFocus(this.element, this.#toolbar, () => this.#drawToolbar(beat));
    this.element.ariaBusy = "false";
    this.#onChange();
  }

  /** @param {Beat} beat */
  #drawWords({ kind, scene, hasRule }) {
    const { scenes } = this.#plot.narration;
    const next = scenes[scene + 1];
    if (kind === "question") {
      fill(this.#words, paragraph("question", "Predict:", `${next.text} ${next.question}`));
      fill(this.#forSpeaker, paragraph("answer", "Answer:", next.answer ?? ""));
      return;
    }
    if (kind === "opening") fill(this.#words, paragraph("opening", "", "The story starts here."));
    else {
      // A slide has no room for the last scene's text as well as the ending and the rule.
      const ending = hasRule && !next && scenes[scene].with_rule;
      const text = ending ? paragraph("scene", "In the end:", ending) : sceneParagraph(scenes, scene);
      fill(this.#words, text, this.#outcomeOf(scene, hasRule));
    }
    fill(this.#forSpeaker, next && paragraph("", "Next:", next.text));
  }

  /**
   * A scene's text fits both runs, so this says how it turns out. A verdict is needed only if the author has not
   * said how the story ends.
   * @type {(scene: number, hasRule: boolean) => import("./dom.js").Child}
   */
  #outcomeOf(scene, hasRule) {
    const { scenes, rule } = this.#plot.narration;
    const { question, answer, with_rule: outcome } = scenes[scene];
    const isLast = scene === scenes.length - 1;
    if (hasRule && isLast) return paragraph("rule", "✓ With the rule:", rule);
    if (hasRule) return outcome && paragraph("outcome", "With the rule:", outcome);
    if (answer)
      return paragraph(isLast ? "answer verdict" : "answer", question ? "Answer:" : "Without the rule:", answer);
    const { findings } = this.#endings[0].view;
    const finding = findings.find((it) => it.is_broken_guarantee) ?? findings[0];
    return isLast && finding && paragraph("verdict", "✗", finding.verdict);
  }

  /** @param {Beat} beat */
  #drawToolbar({ hasRule }) {
    const atStart = { "aria-disabled": String(this.#place === 0) };
    const atEnd = { "aria-disabled": String(this.#place === this.#path.length - 1) };
    fill(
      this.#toolbar,
      ruleSwitch(hasRule, () => this.toggleRule()),
      button("start", "Start over", () => this.#enterRun(hasRule, 0), atStart),
      button("back", "Back", () => this.back(), atStart),
      button("next", "Next", () => this.forward(), atEnd),
    );
  }
}
