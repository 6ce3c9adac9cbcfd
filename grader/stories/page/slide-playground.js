// Adapts a playground to a slide, which has room for either the picture or the list of rules.

/** @import { Ask, Frame } from "./playground-types.js" */
/** @import { SlideStory } from "./slide-story.js" */
import { button } from "./dom.js";
import { pictureOfFrame } from "./gallery.js";

/** A printed playground shows what the class sees after this many seconds. */
const PRINTED_SECOND = 15;

export class SlidePlayground {
  #playground;
  #onChange;
  #rulesButton = button("rules", "Rules", () => this.toggleRule(), { "aria-expanded": "false" });
  /** The story that is shown in place of the playground. @type {SlideStory | undefined} */
  #story;

  /**
   * @param {HTMLElement} playground
   * @param {() => void} onChange Called whenever the playground's text changes.
   */
  constructor(playground, onChange) {
    this.#playground = playground;
    this.#onChange = onChange;
    playground.querySelector(".weather")?.prepend(this.#rulesButton);
    playground.querySelector(".rules")?.addEventListener("click", () => this.toggleRule());
    const caption = /** @type {Element} */ (playground.querySelector(".caption"));
    new MutationObserver(onChange).observe(caption, { childList: true, subtree: true });
  }

  /** Shows a story until the speaker steps past either of its ends. @param {SlideStory | undefined} story */
  setStory(story) {
    this.#story?.element.remove();
    this.#story = story;
    this.#playground.hidden = Boolean(story);
    if (story) this.#playground.before(story.element);
    this.#onChange();
  }

  rewind() {
    if (this.#story) this.setStory(undefined);
  }

  forward() {
    if (!this.#story) return false;
    if (!this.#story.forward()) this.setStory(undefined);
    return true;
  }

  back() {
    if (!this.#story) return false;
    if (!this.#story.back()) this.setStory(undefined);
    return true;
  }

  toggleRule() {
    if (this.#story) return this.#story.toggleRule();
    this.#rulesButton.ariaExpanded = String(this.#rulesButton.ariaExpanded !== "true");
    this.#onChange();
  }
}

/** Returns a picture of the playground, after it has run for a while without faults. @param {Ask} ask */
export async function stillOfPlayground(ask) {
  /** @type {(at: number) => Promise<Frame>} */
  const frameAt = (at) => ask({ ask: "frame", run: { seed: 1, actions: [] }, at });
  const { pace, next_event: firstEvent } = await frameAt(0);
  return pictureOfFrame(await frameAt(firstEvent + PRINTED_SECOND * pace));
}
