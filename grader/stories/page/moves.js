// The moves that a reader can click or type. Each is a line of `play`, and `offers` in `src/buttons.rs` knows them all.

/** @import { Child } from "./dom.js" */
/** @import { Board, Choice, Message, NodeButton, Outline } from "./types.js" */
import { button, html, paragraph, prose } from "./dom.js";

/** Marks the place of a choice in a button's line. */
const CHOICE_GAP = "…";

/**
 * A button that cannot be used now stays in its place.
 * @type {(board: Board, label: string, line: string, more?: {key?: string, spoken?: string, isEnabled?: boolean}) => HTMLElement}
 */
const moveButton = ({ play }, label, line, { key = line, spoken, isEnabled = true } = {}) =>
  button(key, label, () => isEnabled && play(line), {
    title: line,
    "aria-label": spoken,
    "aria-disabled": String(!isEnabled),
  });

/** @type {(...buttons: Child[]) => HTMLElement} */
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
    buttonRow(...moves.map(([label, line]) => moveButton(board, label, line, { spoken: `${label} ${subject}` }))),
  );
}

/** @type {(board: Board, isListed: (message: Message) => boolean) => Child} */
function messageList(board, isListed) {
  const flying = board.view.in_flight.filter(isListed).map((it) => messageRow(board, it));
  const kept = board.view.kept.filter((it) => it.messages.some(isListed));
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
  return flying.length + kept.length > 0 && html("ul", { class: "messages" }, ...flying, ...keptRows);
}

/**
 * What the reader has picked last under this label, so that the next message can go to the same recipients.
 * @type {(board: Board, choice: Choice) => string[]}
 */
function pickedOptions({ picks }, { label, options, is_multiple: isMultiple }) {
  const picked = options.filter((it) => picks.get(label)?.includes(it));
  return isMultiple ? picked : [picked[0] ?? options[0]];
}

/** @type {(board: Board, choice: Choice) => HTMLElement} */
function choiceRow(board, choice) {
  const { label, options, is_multiple: isMultiple } = choice;
  const picked = pickedOptions(board, choice);
  const toggles = options.map((option) => {
    const isPicked = picked.includes(option);
    const others = isMultiple ? picked.filter((it) => it !== option) : [];
    const toggle = () => board.pick(label, isMultiple && isPicked ? others : [...others, option]);
    return button(`pick ${label} ${option}`, option, toggle, { "aria-pressed": String(isPicked) });
  });
  const caption = html("span", {}, `${label[0].toUpperCase()}${label.slice(1)}:`);
  return html("span", { class: "buttons", role: "group", "aria-label": label }, caption, ...toggles);
}

/** @type {(board: Board, offer: NodeButton) => HTMLElement} */
function choiceForm(board, { label, line, choices, is_enabled: isEnabled }) {
  const picked = choices.map((choice) => pickedOptions(board, choice).join(" "));
  const filled = line.split(CHOICE_GAP).reduce((start, rest, index) => start + picked[index - 1] + rest);
  const isComplete = isEnabled && !picked.includes("");
  return html(
    "div",
    { class: "choices", role: "group", "aria-label": label },
    ...choices.map((choice) => choiceRow(board, choice)),
    moveButton(board, label, filled, { key: "confirm", isEnabled: isComplete }),
  );
}

/** @type {(board: Board, outline: Outline, node: number) => HTMLElement} */
function nodeMoves(board, { no_restart: noRestart }, node) {
  const { state, title, buttons } = board.view.nodes[node];
  const opened = buttons.find((it) => it.key === board.chosen?.button);
  const row = buttons.map((offer) => {
    const { label, key, line, choices, is_enabled: isEnabled } = offer;
    if (choices.length === 0) return moveButton(board, label, line, { key, isEnabled });
    const open = () => isEnabled && board.choose({ node, button: offer === opened ? undefined : key });
    return button(key, `${label}…`, open, {
      "aria-expanded": String(offer === opened),
      "aria-disabled": String(!isEnabled),
    });
  });
  return html(
    "div",
    { class: "chosen" },
    buttonRow(html("b", {}, `${title}:`), ...row),
    opened && choiceForm(board, opened),
    state.is_down && noRestart && paragraph("note", "", `${title} cannot restart here: ${noRestart}.`),
  );
}

/** @type {(board: Board, from: number, to: number) => HTMLElement} */
function linkMoves(board, from, to) {
  const isListed = (/** @type {Message} */ it) => it.from === from && it.to === to;
  const count = board.view.in_flight.filter(isListed).length;
  const pair = `${board.names[from]} ${board.names[to]}`;
  return html(
    "div",
    { class: "chosen" },
    buttonRow(
      html("b", {}, `From ${board.names[from]} to ${board.names[to]}:`),
      count > 0 && moveButton(board, "Let these two talk until quiet", `settle ${pair}`),
      count > 1 && moveButton(board, "Deliver these", `deliver ${pair}`),
      count > 1 && moveButton(board, "Drop these", `drop ${pair}`),
    ),
    messageList(board, isListed),
  );
}

/**
 * The buttons right below the picture: those of the whole network, and those of the chosen node or link.
 * @type {(board: Board, outline: Outline) => Child[]}
 */
export function clickableMoves(board, outline) {
  const { view, chosen, followsStory } = board;
  if (followsStory && !chosen) return [];
  const isEnabled = view.in_flight.length > 0;
  const forMessages = [
    moveButton(board, "Deliver all", "deliver", { isEnabled }),
    moveButton(board, "Drop all", "drop", { isEnabled }),
    moveButton(board, "Deliver until quiet", "settle", { isEnabled }),
  ];
  const waits = outline.waits.map((line) => moveButton(board, line.replace("wait", "Wait"), line));
  return [
    buttonRow(...(outline.has_messages && view.nodes.length > 1 ? forMessages : []), ...waits),
    chosen?.node !== undefined && nodeMoves(board, outline, chosen.node),
    chosen?.from !== undefined && chosen.to !== undefined && linkMoves(board, chosen.from, chosen.to),
  ];
}

/**
 * What can be clicked in this figure, and the messages in flight. A story lists them only after a click.
 * @type {(board: Board, outline: Outline) => Child[]}
 */
export function messagesInFlight(board, outline) {
  const { view, chosen, choose, followsStory } = board;
  const hasLinks = view.nodes.length > 1;
  const showsMessages = outline.has_messages && !view.highlights;
  const targets = hasLinks ? `a node${showsMessages ? " or a message" : ""}, or a link to cut it` : "the node";
  const invitation = paragraph(
    "invitation",
    "",
    `${followsStory ? "Take over at any time: click" : "Click"} ${targets}.`,
  );
  if (!outline.has_messages || !hasLinks || (followsStory && !chosen)) return [invitation];
  const isFolded = chosen?.from !== undefined;
  const hasMessages = view.in_flight.length > 0 || view.kept.some((it) => !it.is_released);
  return [
    invitation,
    html(
      "div",
      { class: "heading" },
      html("b", {}, `In flight: ${view.in_flight.length || "nothing"}`),
      isFolded && hasMessages && button("all messages", "List all", () => choose({})),
    ),
    !isFolded && messageList(board, () => true),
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
