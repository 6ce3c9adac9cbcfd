// The page of `play --web`. Its engine is the server, which runs the code on this machine.

/** @import { Engine, Outline, Plot } from "./types.js" */
import { fill, html, paragraph, reasonOf } from "./dom.js";
import { isFoundStory } from "./found.js";
import { linkedFigure } from "./link.js";
import { Player, emptyPlot } from "./player.js";
import { Playground } from "./playground.js";

const PLAYGROUND = "playground";
const FREE_PLAY = "free play";
const SEED = "seed-";

/** @type {(path: string, request: object) => Promise<any>} */
async function post(path, request) {
  const response = await fetch(path, { method: "POST", body: JSON.stringify(request) }).catch(() => undefined);
  // The server gives its reasons as plain text. Any other failure is a forwarder's, whose server has gone.
  if (response && response.status < 500 && response.headers.get("Content-Type")?.startsWith("text/plain"))
    throw new Error(await response.text());
  if (!response?.ok)
    throw new Error("The server does not answer. Run `cargo xtask play --web` again, and open its new address.");
  const answer = await response.json();
  if (answer.error) throw new Error(answer.error);
  return answer;
}

/** @type {Engine} */
const engine = (request) => post("ask", request);

/** @type {(outline: Outline, id: string) => Promise<Plot>} */
async function plotOf({ plots, start }, id) {
  const story = plots.find((it) => it.narration.name === id);
  if (story || !id.startsWith(SEED)) return story ?? emptyPlot(start);
  return engine({ ask: "failure", seed: id.slice(SEED.length) });
}

/** @type {(parent: HTMLElement, outline: Outline, id: string) => Promise<void>} */
async function showRun(parent, outline, id) {
  // A run that is still loading must not appear beside the one that was chosen after it.
  const figure = html("div");
  fill(parent, figure);
  if (id === PLAYGROUND) {
    void new Playground(figure, {
      ask: (request) => engine(request),
      askForFrame: (request) => post("frame", request),
    });
    return;
  }
  try {
    const plot = await plotOf(outline, id);
    const { name, rule } = plot.narration;
    fill(figure, rule && paragraph("rule", "The rule of this story:", rule));
    await Player.open(figure, { id, engine, outline, plot, firstStep: name ? 0 : Math.max(0, plot.steps.length - 1) });
  } catch (error) {
    fill(figure, html("pre", { role: "alert" }, `This run does not begin: ${reasonOf(error)}`));
  }
}

/** @param {HTMLElement} main */
async function showPage(main) {
  const { exercise } = await post("build", {});
  document.title = `Play ${exercise}`;
  /** @type {Outline} */
  const outline = await engine({ ask: "outline" });
  const titles = new Map([
    [PLAYGROUND, "Playground: the cluster runs by itself"],
    [FREE_PLAY, "Free play: you make every move"],
  ]);
  for (const { narration } of outline.plots) titles.set(narration.name, narration.title || narration.name);
  const linked = isFoundStory(linkedFigure()) ? PLAYGROUND : (linkedFigure() ?? PLAYGROUND);
  if (linked.startsWith(SEED) && !titles.has(linked))
    titles.set(linked, `The failed run of seed ${linked.slice(SEED.length)}`);
  const options = [...titles].map(([value, title]) => html("option", { value, selected: value === linked }, title));
  const [choice, run] = [html("select", {}, ...options), html("div")];
  choice.addEventListener("change", () => {
    // The playground writes no address of its own, and a reload would return to the last story.
    if (choice.value === PLAYGROUND) history.replaceState(null, "", location.pathname);
    void showRun(run, outline, choice.value);
  });
  const advice = paragraph(
    "",
    "",
    "These nodes run the code in your folder. After you change it, reload the page. A story or a free play keeps its moves.",
  );
  fill(main, html("h1", {}, exercise), advice, html("label", {}, "Run: ", choice), run);
  await showRun(run, outline, choice.value);
}

const main = document.querySelector("main") ?? document.body;
await showPage(main).catch((error) => {
  fill(
    main,
    html("h1", {}, "The simulation does not start"),
    html("p", {}, "Correct this, and reload the page."),
    html("pre", {}, reasonOf(error)),
  );
});
