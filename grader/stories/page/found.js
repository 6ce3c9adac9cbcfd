// The few steps that have broken a guarantee: a list, and a story to step through. The story's id holds all its moves,
// so a link to it needs neither the seed nor the search.

/** @import { PlaygroundSetting, TimedRun } from "./playground-types.js" */
/** @import { Engine, Narrated, Narration, Outline } from "./types.js" */
import { fill, html, paragraph, prose, reasonOf } from "./dom.js";
import { forgetRun, isReturning, linkToStart, linkedFigure, setAddress } from "./link.js";
import { disclosure, stepText, withMark, withoutIdleSteps } from "./narration.js";
import { Player } from "./player.js";

const FOUND = "found";
/** If a run has more steps than this, the written story is offered first. */
const MAX_EASY_STEPS = 10;
const SHRUNK =
  "Only the steps that matter are left, so names and numbers may differ from the full run. " +
  "Messages that do not arrive are lost.";

/** @typedef {Narrated & {source?: Narration}} Account `source` is the written story about the same mistake. */

/** @param {string | null} id */
export const isFoundStory = (id) => id?.startsWith(`${FOUND}\n`) ?? false;

/** Returns the story whose mistake the code of a counterexample has. @param {string} id */
export const storyOfFound = (id) => id.split("\n")[1] || undefined;

/** @param {Narrated} narrated */
const stepCount = ({ steps }) => (steps.length === 1 ? "one step" : `${steps.length} steps`);

export class FoundSteps {
  element = html("section", { class: "found", "aria-label": "The steps that break a guarantee" });
  /** Holds the link to the steps, which the playground shows beside its picture. */
  offer = html("span");
  /** What is shown, or is being worked out. */
  #subject = "";
  /** The link to the playground's failure, once its steps are known. */
  #fragment = "";
  #setting;

  /** @param {PlaygroundSetting} setting */
  constructor(setting) {
    this.#setting = setting;
  }

  /** Removes the steps from the page, and from the address. */
  clear() {
    forgetRun();
    this.hide();
  }

  hide() {
    this.#subject = this.#fragment = "";
    fill(this.offer);
    fill(this.element);
  }

  /**
   * @param {TimedRun} run
   * @param {string} [story] The one whose mistake the code has.
   * @param {import("./playground-types.js").Script} [script] The run's moves, if it has been shrunk already.
   */
  async explain(run, story, script) {
    const subject = JSON.stringify([run, story]);
    if (subject === this.#subject) return;
    this.clear();
    this.#subject = subject;
    fill(this.offer, "Looking for the steps that did it…");
    try {
      const { start, moves } = script ?? (await this.#setting.ask({ ask: "shrink", run }, story));
      const narrated = await this.#narrate(start, moves, story);
      if (subject !== this.#subject || !this.element.isConnected) return;
      fill(this.offer);
      // Code that fails as it starts needs no step.
      if (moves.length === 0) return;
      const id = [FOUND, story ?? "", start, ...moves].join("\n");
      this.#fragment = linkToStart(id);
      setAddress(this.#fragment);
      fill(this.offer, this.#storyOffer(narrated) ?? this.#link(id, `See the ${stepCount(narrated)} that did it`));
      this.#showList(narrated);
      this.element.append(html("p", {}, this.#link(id, "Watch this run step by step")));
    } catch (error) {
      if (subject === this.#subject) fill(this.offer, ...prose(reasonOf(error)));
    }
  }

  /**
   * Describes the moves, marks where the missing rule would have acted, and leaves out the idle steps.
   * @type {(start: string, moves: string[], story?: string) => Promise<Account>}
   */
  async #narrate(start, moves, story) {
    const { ask, stories } = this.#setting;
    const request = { ask: "narrate", start, moves };
    /** @type {Narrated} */
    const narrated = await ask(request, story);
    if (!story) return { ...narrated, steps: withoutIdleSteps(narrated.steps) };

    const steps = withMark(narrated.steps, (await ask(request)).steps, true);
    /** @type {Outline} */
    const { plots } = await ask({ ask: "outline", stories });
    const source = plots.find((it) => it.narration.name === story)?.narration;
    return { ...narrated, steps: withoutIdleSteps(steps), source };
  }

  /** Returns a link to the written story, if there is one and the run is long. @param {Account} account */
  #storyOffer({ steps, source }) {
    if (!source || steps.length <= MAX_EASY_STEPS) return undefined;
    return this.#link(source.name, "See this mistake in a short story");
  }

  /** @param {Account} account */
  #showList(account) {
    const { background, size, steps, verdict, source } = account;
    const heading = steps.length > MAX_EASY_STEPS ? "This run takes" : "It takes only";
    const offer = this.#storyOffer(account);
    fill(
      this.element,
      html("h2", { tabindex: -1 }, `${heading} ${stepCount(account)}`),
      source && paragraph("premise without", "The mistake:", source.mistake),
      offer && html("p", {}, offer, " before you read these steps."),
      background && disclosure("background", "How the protocol works", background),
      html("ol", {}, ...steps.map((step) => html("li", {}, ...stepText(step)))),
      verdict && paragraph("finding broken", "✗", verdict),
      paragraph("note", "", size ? `${size} ${SHRUNK}` : SHRUNK),
      this.#lessonLink(source?.name),
    );
  }

  /** @param {string} [story] The one whose rule is missing. */
  #lessonLink(story) {
    const lesson = story && this.#setting.readings?.[story]?.lesson;
    if (!lesson) return undefined;
    const link = html("a", { href: lesson[0] }, lesson[1]);
    return html("p", { class: "lesson" }, "The section “", link, "” of the lesson explains this rule.");
  }

  /** @type {(id: string, label: string) => HTMLElement} */
  #link(id, label) {
    const link = html("a", { class: "offer", href: linkToStart(id) }, label);
    // A link to the present address would change nothing.
    link.addEventListener("click", () => link.hash === location.hash && dispatchEvent(new Event("hashchange")));
    return link;
  }

  /** If the address names a counterexample, lists its steps and opens a figure that plays them. */
  async openLinked() {
    const id = linkedFigure();
    if (!id || !isFoundStory(id)) {
      // The list belongs to the failure in the playground, if there is one.
      if (this.#subject) this.element.querySelector(".replay")?.remove();
      else fill(this.element);
      if (!location.hash) setAddress(this.#fragment);
      return;
    }
    const [start, ...moves] = id.split("\n").slice(2);
    const isLinkToStep = Number(new URLSearchParams(location.hash.slice(1)).get("step")) > 0;
    const story = storyOfFound(id);
    const { ask, stories } = this.#setting;
    const figure = html("div", { class: "replay" }, html("h2", { tabindex: -1 }, "Watch it step by step"));
    fill(this.element, figure);
    // The list's heading may get the focus. Its arrow keys step through the figure too, and do not turn the book's page.
    this.element.onkeydown = (event) => void (figure.isConnected && figure.onkeydown?.(event));
    try {
      const narrated = await this.#narrate(start, moves, story);
      // The visitor may have gone on to another run.
      if (!figure.isConnected) return;
      this.#showList(narrated);
      this.element.append(figure);
      /** @type {Outline} */
      const outline = await ask({ ask: "outline", stories: [...(stories ?? []), [FOUND, narrated.story]] });
      const plot = outline.plots.find((it) => it.narration.name === FOUND);
      if (!plot) throw new Error("it has no steps");
      // A step is a whole exchange here, as in the list, and its sentence needs no scene beside it.
      plot.hasWholeSteps = true;
      plot.steps = plot.steps.map((step) => ({ ...step, scene: 0, sentence: plot.narration.scenes[step.scene].text }));
      plot.narration = { ...(narrated.source ?? plot.narration), scenes: [] };
      /** @type {Engine} */
      const engine = (request, isWithoutRule) => ask(request, isWithoutRule === false ? undefined : story);
      await Player.open(figure, { id, engine, outline, plot, hasSwitch: Boolean(narrated.source) });
    } catch (error) {
      figure.append(paragraph("problem", "", `This link cannot be opened: ${reasonOf(error)}`));
    }
    const target = isLinkToStep ? figure : this.element;
    target.querySelector("h2")?.focus({ preventScroll: true });
    if (!isReturning()) target.scrollIntoView();
  }
}
