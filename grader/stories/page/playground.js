// A cluster that runs by itself, with what a visitor can do to it.

/** @import { Action, Frame, PlaygroundSetting, Rule } from "./playground-types.js" */
/** @import { Counterexample } from "./playground-search.js" */
import { button, fill, html, prose, reasonOf } from "./dom.js";
import { FoundSteps, isFoundStory, storyOfFound } from "./found.js";
import { linkedFigure } from "./link.js";
import { Drawing } from "./picture.js";
import { Playback, motionOfFrame, stillOfFrame } from "./playback.js";
import { INVITATION, factSheet, guaranteeList, hintFor, newsList } from "./playground-parts.js";
import { ruleSwitches, setText, transportBar } from "./playground-parts.js";
import { FaultSearch } from "./playground-search.js";
import { WrittenStory } from "./playground-story.js";

const WEATHER_SPEED = 4;
const SEARCH_SUMMARY = "Lost and late messages, partitions and crashes, in many random runs.";
const SIDE_EFFECT = "That is a side effect of the missing rule. Press “Bad weather” to see what the rule is for.";

const prefersReducedMotion = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

export class Playground {
  #setting;
  #playback;
  #found;
  #written;
  /** @type {Drawing | undefined} */
  #drawing;
  /** The rule that is off. @type {Rule | undefined} */
  #missingRule;
  #isPaused = prefersReducedMotion();
  #isInSight = false;
  /** The request for the next animation frame, and the time of the last. */
  #animation = 0;
  #lastTick = 0;
  /** The search that is under way. @type {FaultSearch | undefined} */
  #search;
  /** What the last successful search found. @type {Counterexample | undefined} */
  #counterexample;
  #transport;
  #switches;
  #guarantees = guaranteeList();
  #facts = factSheet();
  #news = newsList();
  /** Whether the status follows the frames. Otherwise it keeps a notice until the visitor does something. */
  #showsHints = false;
  /** Leads to the written story about the missing rule. */
  #storyLink = html("div");
  #weather = button("weather", "Bad weather", () => this.#toggleWeather(), { "aria-pressed": "false" });
  #tally = html("p", { class: "tally" }, SEARCH_SUMMARY);
  #status = html("span", { role: "status" });
  #caption = html("div", { class: "caption" });
  #stage = html("div", { class: "arena" });
  element = html("div", { class: "live playground", tabindex: -1 });

  /**
   * @param {HTMLElement} parent
   * @param {PlaygroundSetting} setting
   */
  constructor(parent, setting) {
    this.#setting = setting;
    this.#found = new FoundSteps(setting);
    this.#written = new WrittenStory(setting, this.element);
    this.#playback = new Playback(
      (request) => setting.askForFrame(request, this.#missingRule?.story),
      (frame) => this.#show(frame),
      (error) => this.#handleFrameError(error),
    );
    this.#transport = transportBar(this.#playback, {
      toggle: () => this.#togglePause(),
      seek: (time) => {
        this.#isPaused = true;
        this.#showsHints = true;
        this.#endSearch();
        this.#playback.seek(time);
      },
      restart: () => this.#startOver(INVITATION),
    });
    const { rules = [] } = setting;
    this.#switches = ruleSwitches(rules, (rule) => this.#switchOff(rule === this.#missingRule ? undefined : rule));
    fill(this.#caption, this.#news.element, this.#status, " ", this.#found.offer);
    fill(this.#stage, this.#transport.element, this.#caption);
    const weather = html("div", { class: "weather" }, this.#weather, this.#tally, this.#storyLink);
    const switches = rules.length > 0 && this.#switches.element;
    const panel = html("div", { class: "panel" }, switches, weather, this.#guarantees.element);
    fill(this.element, html("div", { class: "board" }, this.#stage, panel), this.#facts.element);
    parent.append(this.element, this.#written.element, html("div", { class: "live" }, this.#found.element));
    // Otherwise the arrow keys would turn the book's page.
    this.element.addEventListener("keydown", (event) => event.stopPropagation());
    new IntersectionObserver((entries) => {
      this.#isInSight = entries[entries.length - 1].isIntersecting;
      this.#wake();
    }).observe(this.element);
    document.addEventListener("visibilitychange", () => this.#wake());
    addEventListener("hashchange", () => this.element.isConnected && this.#openLinked());
    this.#say(this.#isPaused ? `Press Play to start the clock. ${INVITATION}` : INVITATION);
    this.#playback.begin({ seed: 1, actions: [] });
    this.#openLinked();
  }

  #openLinked() {
    const id = linkedFigure();
    const story = id && isFoundStory(id) ? storyOfFound(id) : id;
    const rule = this.#setting.rules?.find((it) => it.story === story);
    if (rule && rule !== this.#missingRule) {
      // The cluster waits, because a failure of its own would replace the run of the link.
      this.#setMissingRule(rule);
      this.#endSearch();
      this.#found.hide();
      this.#isPaused = true;
      this.#say("The link has turned a rule off. Press “Play” or “Bad weather” for a new run without it.");
      this.#begin(false);
    }
    void this.#found.openLinked();
    void this.#written.openLinked();
  }

  /** @type {(text: string, isProblem?: boolean) => void} */
  #say(text, isProblem = false) {
    this.#showsHints = false;
    const parts = prose(text);
    if (this.#status.textContent !== text.replaceAll("`", "")) fill(this.#status, ...parts);
    this.#caption.classList.toggle("failed", isProblem);
  }

  /** @param {unknown} error */
  #handleFrameError(error) {
    const isSideEffect = this.#missingRule && error instanceof WebAssembly.RuntimeError;
    if (!isSideEffect) this.#fail(error);
    // The playback takes a new run only after it has finished with the failed request.
    else if (this.#search) queueMicrotask(() => this.#begin(true));
    else this.#fail(`${reasonOf(error)}\n${SIDE_EFFECT}`);
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#endSearch();
    this.#isPaused = true;
    this.#weather.setAttribute("aria-pressed", "false");
    this.#say(`${reasonOf(error)}\nThe cluster has stopped. You can go back in time, or start over.`, true);
    this.#drawMotion();
  }

  /** @param {Frame} frame */
  #show(frame) {
    if (!this.#drawing) {
      this.#drawing = new Drawing({
        onNode: (node) => this.#toggleNode(node),
        onLink: (low, high) => this.#toggleLink(low, high),
        nodeLabel: (node) => `${node.is_down ? "Revive" : "Kill"} ${node.name}`,
        kinds: frame.kinds,
      });
      this.#stage.prepend(this.#drawing.element);
    }
    this.#drawing.show(stillOfFrame(frame));
    this.#guarantees.show(frame, Boolean(this.#missingRule));
    this.#facts.show(frame);
    this.#news.show(frame);
    if (this.#playback.isCurrent) this.#follow(frame);
    // While the cluster runs, the next tick draws the motion.
    if (!this.#isRunning()) this.#drawMotion();
    this.#wake();
  }

  /** @param {Frame} frame */
  #follow(frame) {
    this.#weather.setAttribute("aria-pressed", String(frame.is_weather_bad && !frame.failure));
    if (frame.failure) {
      this.#showFailure(frame);
    } else if (frame.is_over && frame.now === 0) {
      this.#fail("Time does not pass: a timer of length 0 fires again and again.");
    } else if (frame.is_over) {
      if (!this.#search) this.#say(`The cluster has started again, to keep its history short. ${INVITATION}`);
      this.#begin(frame.is_weather_bad);
    } else if (this.#showsHints || this.#caption.matches(".failed")) {
      this.#say(hintFor(frame));
      this.#showsHints = true;
    }
  }

  /** @param {Frame} frame */
  #showFailure({ failure, verdict }) {
    const expected = this.#missingRule?.guarantee;
    if (!expected || failure?.guarantee === expected) {
      const { run } = this.#playback;
      const script = run === this.#counterexample?.run ? this.#counterexample.script : undefined;
      this.#endSearch();
      this.#say(`✗ ${verdict}`, true);
      void this.#found.explain(run, this.#missingRule?.story, script);
    } else if (this.#search) {
      this.#begin(true);
    } else {
      this.#say(`✗ ${verdict}\n${SIDE_EFFECT}`, true);
    }
  }

  #isRunning() {
    return this.#isInSight && !this.#isPaused && !this.#playback.frame?.failure;
  }

  /** Resumes the animation and the search if they should be running. Both stop by themselves. */
  #wake() {
    if (this.#isRunning() && !this.#animation) {
      this.#lastTick = performance.now();
      this.#animation = requestAnimationFrame(() => this.#tick());
    }
    void this.#continueSearch();
  }

  #tick() {
    this.#animation = 0;
    if (!this.#isRunning()) return;
    const time = performance.now();
    this.#playback.advance((time - this.#lastTick) / 1000);
    this.#lastTick = time;
    this.#drawMotion();
    this.#animation = requestAnimationFrame(() => this.#tick());
  }

  #drawMotion() {
    const { frame, now, isCurrent } = this.#playback;
    if (frame) this.#drawing?.move(motionOfFrame(frame, isCurrent ? now : frame.now));
    this.#transport.show(this.#isPaused || Boolean(frame?.failure));
  }

  /** @param {boolean} isWeatherBad */
  #begin(isWeatherBad) {
    const seed = (this.#playback.run.seed + 1) >>> 0;
    this.#playback.begin({
      nodes: this.#missingRule?.nodes,
      seed,
      actions: isWeatherBad ? [[0, { bad_weather: true }]] : [],
    });
  }

  /** @param {string} notice */
  #startOver(notice) {
    this.#endSearch();
    this.#found.clear();
    this.#isPaused &&= prefersReducedMotion();
    setText(this.#tally, SEARCH_SUMMARY);
    this.#say(notice);
    this.#begin(false);
  }

  #togglePause() {
    const hasFailed = Boolean(this.#playback.frame?.failure);
    this.#isPaused = !this.#isPaused && !hasFailed;
    if (hasFailed) this.#startOver(INVITATION);
    // After an error, this asks again.
    else if (!this.#playback.isCurrent) this.#playback.seek(this.#playback.now);
    this.#drawMotion();
    this.#wake();
  }

  /** @type {(action: Action, notice?: string) => void} */
  #act(action, notice) {
    // Nothing follows a failure, so the action comes just before it.
    if (this.#playback.frame?.failure) this.#playback.now = Math.max(0, this.#playback.now - 1);
    this.#found.clear();
    if (notice) this.#say(notice);
    else this.#showsHints = true;
    this.#playback.act(action);
  }

  /** @param {number} node */
  #toggleNode(node) {
    const { frame } = this.#playback;
    if (!frame) return;
    this.#act(frame.nodes[node].down_since === null ? { kill: node } : { revive: node });
  }

  /** @type {(low: number, high: number) => void} */
  #toggleLink(low, high) {
    const { frame } = this.#playback;
    if (!frame) return;
    const isCut = frame.cut_links.some(([one, other]) => one === low && other === high);
    this.#act(isCut ? { heal: [low, high] } : { cut: [low, high] });
  }

  /** @param {Rule | undefined} rule */
  #setMissingRule(rule) {
    this.#missingRule = rule;
    this.#switches.show(rule);
    const href = rule && this.#setting.readings?.[rule.story]?.story;
    fill(this.#storyLink, href && html("a", { href }, "See the written story about this rule"));
  }

  /** @param {Rule | undefined} rule */
  #switchOff(rule) {
    const { frame, now } = this.#playback;
    const isRepair = !rule && frame?.failure;
    this.#setMissingRule(rule);
    if (isRepair) {
      this.#found.clear();
      this.#say("The rule is back. The same run continues, with the same faults.");
      this.#playback.seek(now);
    } else if (rule) {
      const cluster = rule.nodes ? ", in a cluster that shows its effect" : "";
      this.#startOver(`The nodes now run without that rule${cluster}. Press “Bad weather” to see why it is there.`);
    } else {
      this.#startOver(`Every rule is on again. ${INVITATION}`);
    }
  }

  #toggleWeather() {
    const { frame } = this.#playback;
    if (this.#weather.getAttribute("aria-pressed") === "true") {
      this.#endSearch();
      this.#act({ bad_weather: false });
      return;
    }
    const notice =
      "The network loses and delays messages, and splits. Meanwhile, the page tries other runs, much faster.";
    if (frame?.failure || !this.#playback.isCurrent) {
      this.#found.clear();
      this.#say(notice);
      this.#begin(true);
    } else {
      this.#act({ bad_weather: true }, notice);
    }
    this.#isPaused &&= prefersReducedMotion();
    this.#playback.speed = Math.max(this.#playback.speed, WEATHER_SPEED);
    const [seed] = crypto.getRandomValues(new Uint32Array(1));
    this.#search = new FaultSearch(this.#setting.ask, this.#missingRule, seed);
    this.#stage.scrollIntoView({ block: "nearest" });
    this.#wake();
  }

  #endSearch() {
    if (!this.#search) return;
    if (this.#playback.speed === WEATHER_SPEED) this.#playback.speed = 1;
    setText(this.#tally, SEARCH_SUMMARY);
    this.#search = undefined;
  }

  async #continueSearch() {
    const search = this.#search;
    if (!search || search.isBusy || search.hasGivenUp || !this.#isInSight || document.hidden) return;
    try {
      const found = await search.advance();
      if (search === this.#search) this.#report(search, found);
    } catch (error) {
      if (search === this.#search) this.#fail(error);
    }
  }

  /** @type {(search: FaultSearch, found?: Counterexample) => void} */
  #report({ runs, hasGivenUp }, found) {
    const count = runs.toLocaleString("en");
    if (found) {
      this.#endSearch();
      this.#counterexample = found;
      setText(this.#tally, `Found in run ${count}.`);
      this.#say(`Run ${count} fails. Here it is, in fast motion.`);
      this.#playback.begin(found.run, found.failsAt);
      if (this.#isPaused) this.#playback.seek(found.failsAt);
    } else if (this.#missingRule && hasGivenUp) {
      const reason = `The code is still wrong, but this bug is too rare for random faults: ${count} runs missed it.`;
      this.#startOver(`${reason} Press “Bad weather” to search again.`);
      void this.#written.open(this.#missingRule, reason);
    } else if (this.#missingRule) {
      setText(this.#tally, `Runs so far: ${count}. Still looking for the bug.`);
    } else {
      setText(this.#tally, `Runs so far: ${count}. Every guarantee has held.`);
      const advice = this.#setting.rules?.length ? " Now turn a rule off." : "";
      if (hasGivenUp) this.#say(`✓ No guarantee has broken in ${count} runs with random faults.${advice}`);
    }
    this.#wake();
  }
}
