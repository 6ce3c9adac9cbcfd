// The page of `play --web`. Its engine is the server, which runs the code on this machine.

/** @import { Engine, Outline, Plot } from "./types.js" */
import { button, fill, html, paragraph, reasonOf } from "./dom.js";
import { linkToStart, linkedFigure, setAddress } from "./link.js";
import { Player, emptyPlot } from "./player.js";
import { Playground } from "./playground.js";

const PLAYGROUND = "playground";
const FREE_PLAY = "free play";
const SEED = "seed-";
const CHECK_MS = 300;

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

const oldCodeWarning = html("div", { class: "live old-code", role: "alert" });
/** @type {ReturnType<typeof setTimeout> | undefined} */
let pendingCheck;

/** Warns if the code has been saved since this page built it. Calls that follow each other closely share one request. */
function checkForChanges() {
  pendingCheck ??= setTimeout(async () => {
    pendingCheck = undefined;
    // If the server has gone, the next move says so.
    const { has_changed: hasChanged } = await post("changes", {}).catch(() => ({}));
    if (!hasChanged || oldCodeWarning.hasChildNodes()) return;
    const reload = button("reload", "Run the new code", () => location.reload());
    fill(oldCodeWarning, paragraph("", "Your code has changed.", "This page still runs the old code."), reload);
  }, CHECK_MS);
}

/** @type {(path: string, request: object) => Promise<any>} */
function runCode(path, request) {
  checkForChanges();
  return post(path, request);
}

/** @type {Engine} */
const engine = (request) => runCode("ask", request);

/** Shows the end of what the code has printed in a run. */
function printedLines() {
  const text = html("samp");
  const element = html("details", { hidden: true }, html("summary", {}, "What your code printed last"), text);
  /** @param {import("./types.js").View} view */
  const show = ({ printed = [] }) => {
    element.hidden = printed.length === 0;
    text.textContent = printed.join("\n");
  };
  return { element, show };
}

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
      askForFrame: (request) => runCode("frame", request),
    });
    return;
  }
  try {
    const plot = await plotOf(outline, id);
    const { name, rule } = plot.narration;
    fill(figure, rule && paragraph("rule", "The rule of this story:", rule));
    const firstStep = name ? 0 : Math.max(0, plot.steps.length - 1);
    const { element: belowText, show: onView } = printedLines();
    await Player.open(figure, { id, engine, outline, plot, firstStep, onView, additions: { belowText } });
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
  const choice = html("select");
  const run = html("div");
  /** The link to where the reader has left each story or free play. @type {Map<string, string>} */
  const links = new Map();
  let shown = "";

  const followAddress = () => {
    const linked = linkedFigure() ?? PLAYGROUND;
    if (linked.startsWith(SEED)) titles.set(linked, `The failed run of seed ${linked.slice(SEED.length)}`);
    const id = titles.has(linked) ? linked : PLAYGROUND;
    // The playground follows its own links.
    if (id === PLAYGROUND && shown === PLAYGROUND) return;
    const link = run.querySelector(".permalink")?.getAttribute("href");
    if (link && shown !== PLAYGROUND) links.set(shown, link);
    shown = id;
    if (choice.length !== titles.size)
      fill(choice, ...[...titles].map(([value, title]) => html("option", { value }, title)));
    choice.value = id;
    return showRun(run, outline, id);
  };
  choice.addEventListener("change", () => {
    setAddress(choice.value === PLAYGROUND ? "" : (links.get(choice.value) ?? linkToStart(choice.value)));
    void followAddress();
  });
  addEventListener("hashchange", followAddress);
  addEventListener("focus", checkForChanges);
  const advice = paragraph(
    "",
    "",
    "These nodes run the code in your folder. After you change it, reload the page. A story or a free play keeps its moves.",
  );
  fill(main, html("h1", {}, exercise), advice, html("label", {}, "Run: ", choice), run, oldCodeWarning);
  await followAddress();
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
