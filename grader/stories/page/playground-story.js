// The written story of a rule, which takes the playground's place when the search finds nothing, or only a long run.

/** @import { PlaygroundSetting, Rule } from "./playground-types.js" */
/** @import { Engine, Outline } from "./types.js" */
import { button, fill, html, paragraph, reasonOf } from "./dom.js";
import { forgetRun, isReturning, linkToStart, linkedFigure, setAddress } from "./link.js";
import { Player } from "./player.js";

export class WrittenStory {
  element = html("section", { class: "written-story", "aria-label": "The written story", hidden: true });
  #setting;
  #playground;

  /**
   * @param {PlaygroundSetting} setting
   * @param {HTMLElement} playground It is hidden while the story is shown.
   */
  constructor(setting, playground) {
    this.#setting = setting;
    this.#playground = playground;
  }

  /** Opens the story that the address names, or returns to the playground if it names none. */
  async openLinked() {
    const rule = this.#setting.rules?.find(({ story }) => story === linkedFigure());
    if (rule) await this.open(rule, "This code lacks a rule.");
    else this.#hide();
  }

  /**
   * @param {Rule} rule
   * @param {string} reason Tells the visitor why the story is shown.
   */
  async open({ story, guarantee }, reason) {
    const { ask, stories, showStory } = this.#setting;
    if (showStory) return showStory(story, reason);
    if (linkedFigure() !== story) setAddress(linkToStart(story));
    const outcome = guarantee ? `breaks the guarantee that ${guarantee}` : "goes wrong";
    const notice = paragraph("", "✗", `${reason} Press “Next” to follow a written story in which it ${outcome}.`);
    const back = button("playground", "Back to the playground", () => this.#close());
    const header = html("div", { class: "live missed", tabindex: -1 }, notice, back);
    // The header gets the focus, so it has to be inside the element that takes the arrow keys.
    const figure = html("div", {}, header);
    fill(this.element, figure);
    try {
      /** @type {Outline} */
      const outline = await ask({ ask: "outline", stories });
      const plot = outline.plots.find((it) => it.narration.name === story);
      if (!plot) throw new Error(`there is no story \`${story}\``);
      /** @type {Engine} */
      const engine = (request, isWithoutRule) => ask(request, isWithoutRule ? story : undefined);
      if (!figure.isConnected) return;
      this.#setShown(true);
      await Player.open(figure, { id: story, engine, outline, plot, hasSwitch: true });
    } catch (error) {
      this.#setShown(true);
      figure.append(paragraph("problem", "", `The story cannot be opened: ${reasonOf(error)}`));
    }
    header.focus({ preventScroll: isReturning() });
  }

  /** @param {boolean} isShown */
  #setShown(isShown) {
    this.element.hidden = !isShown;
    this.#playground.hidden = isShown;
  }

  #hide() {
    if (!this.element.hasChildNodes()) return;
    fill(this.element);
    this.#setShown(false);
  }

  #close() {
    forgetRun();
    dispatchEvent(new Event("hashchange"));
    /** @type {HTMLElement | null} */ (this.#playground.querySelector("[data-key=weather]"))?.focus();
  }
}
