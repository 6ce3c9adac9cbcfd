// Starts a figure of the book. The book's own script loads this one when a reader first uses a figure.

/** @import { Ask, Frame } from "./playground-types.js" */
/** @import { Engine, Outline } from "./types.js" */
import { button, fill, html, paragraph } from "./dom.js";
import { drawGallery } from "./gallery.js";
import { openHunt } from "./hunt.js";
import { Player } from "./player.js";
import { Playground } from "./playground.js";
import { SlidePlayground, stillOfPlayground } from "./slide-playground.js";
import { SlideStory } from "./slide-story.js";
import { wasmEngine } from "./wasm.js";

/**
 * What `authoring/book/src/live.rs` writes for an exercise. A mistake is a number in a module; `modules[0]` has the reference.
 * @typedef {object} Cluster
 * @property {[name: string, text: string][]} stories
 * @property {Record<string, [module: number, mutant: number]>} mistakes By the name of the story.
 * @property {string[]} hunts The name of each hunt's story.
 * @property {string[]} modules
 * @property {import("./playground-types.js").Rule[]} rules A switch for each story.
 * @property {import("./playground-types.js").PlaygroundSetting["readings"]} readings
 */

/** @type {WeakMap<Cluster, ReturnType<typeof wasmEngine>[]>} */
const enginesOfCluster = new WeakMap();

/**
 * @param {Cluster} cluster
 * @param {string} story
 */
async function loadStory(cluster, story) {
  const engines = enginesOfCluster.get(cluster) ?? cluster.modules.map((module) => wasmEngine(module));
  enginesOfCluster.set(cluster, engines);
  const [module, mutant] = cluster.mistakes[story];
  /** @type {Engine} */
  const engine = (request, isWithoutRule) =>
    isWithoutRule ? engines[module](request, mutant) : engines[0](request, 0);
  /** @type {Outline} */
  const outline = await engine({ ask: "outline", stories: cluster.stories });
  const plot = outline.plots.find((it) => it.narration.name === story);
  if (!plot) throw new Error(`there is no story \`${story}\``);
  return { engine, outline, plot };
}

/**
 * @param {HTMLElement} figure
 * @param {Cluster} cluster
 * @param {string} id The name of a story, or `hunt-NUMBER`.
 */
async function startFigure(figure, cluster, id) {
  const isHunt = figure.classList.contains("hunt");
  const story = isHunt ? cluster.hunts[Number(id.slice("hunt-".length)) - 1] : id;
  const { engine, outline, plot } = await loadStory(cluster, story);
  if (isHunt) {
    const sheet = await engine({ ask: "hunt", story, stories: cluster.stories }, true);
    const handout = JSON.parse(figure.dataset.handout ?? "");
    await openHunt(figure, { id, engine, outline, plot, sheet, handout });
  } else {
    await Player.open(figure, { id, engine, outline, plot, hasSwitch: true });
  }
}

/** @type {(cluster: Cluster, livesOn: boolean) => Ask} */
function askerOf({ modules, mistakes }, livesOn) {
  const engines = modules.map((module) => wasmEngine(module, livesOn));
  return async (request, story) => {
    if (story && !Object.hasOwn(mistakes, story)) throw new Error(`there is no story \`${story}\``);
    const [module, mutant] = story ? mistakes[story] : [0, 0];
    return engines[module](request, mutant);
  };
}

/**
 * @param {HTMLElement} place It names the exercise in `data-playground`. A template in it replaces the stories' switches.
 * @param {import("./playground-types.js").PlaygroundSetting["showStory"]} [showStory]
 */
function startPlayground(place, showStory) {
  /** @type {Cluster} */
  const cluster = /** @type {any} */ (globalThis).liveClusters[place.dataset.playground ?? ""];
  const items = place.querySelector("template")?.content.querySelectorAll("li") ?? [];
  const rules = [...items].map(({ dataset: { story = "", nodes }, textContent: label }) => {
    const guarantee = cluster.rules.find((rule) => rule.story === story)?.guarantee;
    return { story, nodes, label, guarantee };
  });
  const setting = {
    ask: askerOf(cluster, false),
    askForFrame: askerOf(cluster, true),
    stories: cluster.stories,
    rules: rules.length > 0 ? rules : cluster.rules,
    readings: cluster.readings,
    showStory,
  };
  return new Playground(place, setting);
}

/**
 * What a deck's keys do to a live figure. `forward` and `back` return whether there was a step to take. A story
 * also has a `place`, to which `resume` returns after a reload.
 * @typedef {{hasRule: boolean, index: number}} StoryPlace
 * @typedef {{forward: () => boolean, back: () => boolean, rewind: () => void, toggleRule: () => void, place?: StoryPlace, resume?: (place: StoryPlace) => void}} SlideFigure
 */

/**
 * Starts the story or playground of a slide, and draws its pictures into the key frames that are printed in its place.
 * @param {HTMLElement} figure
 * @param {HTMLElement[]} keyFrames
 * @param {() => void} onChange
 * @returns {Promise<SlideFigure>}
 */
async function startSlide(figure, keyFrames, onChange) {
  const { cluster: exercise = "", run, shows = "both" } = figure.dataset;
  /** @type {Cluster} */
  const cluster = /** @type {any} */ (globalThis).liveClusters[exercise];
  const framed = (/** @type {Element} */ picture) =>
    html("div", { class: "still" }, html("div", { class: "live" }, picture));
  const startStory = async (/** @type {string} */ name) => {
    const { engine, plot } = await loadStory(cluster, name);
    const story = new SlideStory(engine, plot, onChange);
    await story.start(shows);
    return story;
  };

  if (!run) {
    const [first, ...others] = keyFrames;
    fill(first, framed(await stillOfPlayground(askerOf(cluster, false))));
    others.forEach((it) => it.closest(".page")?.remove());
    const { element } = startPlayground(figure, async (name, reason) => {
      const story = await startStory(name);
      story.announce(`${reason} This story shows what goes wrong.`);
      playground.setStory(story);
    });
    const playground = new SlidePlayground(element, onChange);
    return playground;
  }

  const story = await startStory(run);
  figure.append(story.element);
  for (const frame of keyFrames) {
    const picture = await story.stillOf(Number(frame.dataset.scene), frame.matches(".with"));
    frame.querySelector(".still")?.replaceWith(framed(picture));
  }
  return story;
}

/** @param {Record<string, Frame>} frames */
function startFrontPage(frames) {
  drawGallery(frames);
  const place = /** @type {HTMLElement} */ (document.querySelector("[data-playground]"));
  if ("liveClusters" in globalThis) return void startPlayground(place);
  const problem = paragraph("problem", "", "The cluster cannot run here, because its code did not load.");
  const retry = button("retry", "Try again", () => location.reload());
  place.append(html("div", { class: "live", role: "alert" }, problem, retry));
}

// Tests and the recorder of the gallery ask a simulation directly.
Object.assign(globalThis, { startFigure, startPlayground, startSlide, startFrontPage, askerOf });
