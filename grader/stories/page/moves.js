// The moves that a reader can click or type. Each is a line of `play`.

/** @import { Board, Message, Outline } from "./types.js" */
import { button, html, paragraph, prose } from "./dom.js";

/** @type {(board: Board, label: string, line: string, spoken?: string) => HTMLElement} */
const moveButton = ({ play }, label, line, spoken) =>
  button(line, label, () => play(line), { title: line, "aria-label": spoken });

/** @type {(...buttons: import("./dom.js").Child[]) => HTMLElement} */
const buttonRow = (...buttons) => html("span", { class: "buttons" }, ...buttons);

/** @type {(board: Board, message: Message) => HTMLElement} */
const messageText = ({ names }, { from, to, text }) =>
  html("span", { class: "text" }, html("b", {}, `${names[from]} → ${names[to]} `), text);

/** @type {(board: Board, message: Message) => HTMLElement} */
function messageRow(board, message) {
  const { number, from, to, selector } = message;
  const subject = `message ${number} from ${board.names[from]} to ${board.names[to]}`;
  const moves = [
    ["Deliver", `deliver ${selector}`],
    ["Drop", `drop ${selector}`],
    ["Hold", `keep ${selector} as held${number}`],
  ];
  const text = messageText(board, message);
  text.append(html("span", { class: "number" }, ` #${number}`));
  return html(
    "li",
    {},
    text,
    buttonRow(...moves.map(([label, line]) => moveButton(board, label, line, `${label} ${subject}`))),
  );
}

/** @type {(board: Board, node: number) => HTMLElement} */
function nodeMoves(board, node) {
  const { state, moves } = board.view.nodes[node];
  const buttons = moves.map(([label, line]) => moveButton(board, label, line));
  const label = html("b", {}, moves.length ? `At ${state.name}:` : `${state.name} is down, and cannot restart.`);
  return html("div", { class: "chosen" }, buttonRow(label, ...buttons));
}

/**
 * The moves of the chosen node, and the messages in flight: all, or those of the chosen link.
 * @param {Board} board
 * @param {Outline} outline
 */
export function clickableMoves(board, { waits }) {
  const { view, names, chosen, choose } = board;
  const link = chosen?.from === undefined || chosen.to === undefined ? undefined : [chosen.from, chosen.to];
  const isFolded = board.followsStory && (!chosen || chosen.node !== undefined);
  const isListed = (/** @type {Message} */ it) => !link || (it.from === link[0] && it.to === link[1]);
  const flying = view.in_flight.filter(isListed);
  const kept = view.kept.filter((it) => it.messages.some(isListed));
  const [scope, pair] = link
    ? [` from ${names[link[0]]} to ${names[link[1]]}`, ` ${names[link[0]]} ${names[link[1]]}`]
    : ["", ""];
  const keptRows = kept.map(({ name, messages, is_released: isReleased }) => {
    const label = html("span", { class: "number" }, isReleased ? "was held " : "held ");
    const texts = html("span", { class: "text" }, label, ...messages.map((it) => messageText(board, it)));
    return html(
      "li",
      { class: "held" },
      texts,
      buttonRow(moveButton(board, isReleased ? "Duplicate" : "Release", `release ${name}`)),
    );
  });
  const invitation = `${board.followsStory ? "Take over at any step: click" : "Click"} a node or a message, or a link to cut it.`;
  const hasMessages = flying.length > 0 || kept.some((it) => !isFolded || !it.is_released);
  return [
    chosen?.node !== undefined ? nodeMoves(board, chosen.node) : html("p", { class: "invitation" }, invitation),
    html(
      "div",
      { class: "heading" },
      html("b", {}, `In flight${scope}: ${flying.length || "nothing"}`),
      buttonRow(
        (isFolded ? hasMessages : link !== undefined) && button("all messages", "List all", () => choose({})),
        flying.length > 1 && moveButton(board, "Deliver all", `deliver${pair}`),
        flying.length > 1 && moveButton(board, "Drop all", `drop${pair}`),
        flying.length > 0 && moveButton(board, "Deliver until quiet", `settle${pair}`),
        ...waits.map((line) => moveButton(board, line.replace("wait", "Wait"), line)),
      ),
    ),
    hasMessages &&
      !isFolded &&
      html("ul", { class: "messages" }, ...flying.map((it) => messageRow(board, it)), ...keptRows),
  ];
}

/**
 * The legend, and a field for any move of `play`.
 * @param {Outline} outline
 * @param {(line: string) => Promise<boolean>} play Tells whether the move was made.
 */
export function typedMoves({ legend, commands, notation }, play) {
  const field = html("input", {
    "aria-label": "A move",
    autocomplete: "off",
    autocapitalize: "none",
    spellcheck: "false",
    required: true,
  });
  const form = html("form", {}, field, html("button", { tabindex: 0 }, "Play"));
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (await play(field.value.trim())) form.reset();
  });
  const usages = commands.map(([usage, help]) => html("li", {}, html("code", {}, usage), ": ", ...prose(help)));
  return [
    html(
      "details",
      { class: "legend" },
      html("summary", { tabindex: 0 }, "How to read this"),
      paragraph("", "", legend),
    ),
    html(
      "details",
      {},
      html("summary", { tabindex: 0 }, "Type a move"),
      form,
      html("ul", {}, ...usages),
      paragraph("", "", notation),
    ),
  ];
}
