// What a figure says in words: the story's text, what has gone wrong, and what a screen reader hears of a move.

/** @import { Board, Caption, Plot, Run, Stop, View } from "./types.js" */
import { html, paragraph, prose } from "./dom.js";
import { spokenEntry } from "./timeline.js";

const MAX_SPOKEN_EVENTS = 6;

/**
 * Sums up a step by what began it and its most important event. If more has happened, the full account follows, folded.
 * @param {Caption} caption
 * @param {string} label
 * @returns {import("./dom.js").Child[]}
 */
export function stepText({ sentence, opening, headline, meaning, mark }, label = "") {
  const summary = headline ? `${opening} ${headline.text}` : opening || sentence;
  const account = [sentence, ...meaning].join(" ");
  return [
    paragraph("move", label, summary),
    account !== summary && disclosure("more", "Details", account),
    mark && paragraph("fork", "⚑", mark),
  ];
}

/** @type {(kind: string, label: string, text: string) => HTMLElement} */
export const disclosure = (kind, label, text) =>
  html("details", { class: kind }, html("summary", { "data-key": kind }, label), html("div", {}, ...prose(text)));

/**
 * Whether a step can be left out. One in which the rule prevents something stays, even though nothing happens in it.
 * @type {(caption: Caption) => boolean}
 */
export const isSkippable = ({ is_idle: isIdle = false, mark }) => isIdle && !mark;

/**
 * Returns the steps of one version of the code, with a mark on the first step that differs in the other version.
 * @template {Caption} T
 * @param {T[]} steps
 * @param {Caption[]} others
 * @param {boolean} isWithoutRule Whether `steps` come from the code without the rule.
 * @returns {T[]}
 */
export function withMark(steps, others, isWithoutRule) {
  const content = (/** @type {Caption | undefined} */ step) => step && [step.sentence, ...step.statements].join();
  const fork = steps.findIndex((step, index) => content(step) !== content(others[index]));
  if (fork < 0) return steps;

  // The first difference shows what the rule does, and the others follow from it.
  let { headline } = steps[fork];
  const ours = [...(headline?.statements ?? []), ...steps[fork].statements];
  const theirs = others[fork]?.statements ?? [];
  const onlyOurs = ours.find((it) => !theirs.includes(it));
  const onlyTheirs = theirs.find((it) => !ours.includes(it));
  const [opening, version] = isWithoutRule
    ? ["Here the missing rule would have acted.", "With the rule"]
    : ["Here the rule acts.", "Without the rule"];
  let mark = opening;
  if (onlyTheirs) mark += ` ${version}, this would happen ${onlyOurs ? "instead" : "too"}: “${onlyTheirs}”`;
  else if (onlyOurs) mark += ` ${version}, this part of the step would not happen: “${onlyOurs}”`;

  // The mark refers to the summary, so that must show an event that differs.
  if (onlyOurs && headline?.statements.every((it) => theirs.includes(it)))
    headline = { text: onlyOurs, statements: [onlyOurs] };
  return steps.map((step, index) => (index === fork ? { ...step, headline, mark } : step));
}

/**
 * What has just happened, its scene, and the question before the next scene.
 * @param {Plot} plot
 * @param {Stop[]} stops
 * @param {number} index Of the last stop.
 * @param {boolean} hasMistake Questions and answers are about the run without the rule.
 */
export function sceneText({ narration: { scenes } }, stops, index, hasMistake) {
  const [last, next] = [stops[index], stops[index + 1]];
  const number = (last ?? next)?.scene;
  const [scene, nextScene] = [scenes[number], next && scenes[next.scene]];
  const isSceneOver = last?.scene !== next?.scene;
  const isAsking = hasMistake && isSceneOver && nextScene?.question;
  // The scene of a single move may have that move's sentence as its text.
  const hasText = scene?.text && scene.text !== last?.sentence;
  return [
    ...(last ? stepText(last, `Step ${index + 1} of ${stops.length}:`) : []),
    scene?.text &&
      paragraph("scene", `Scene ${number + 1} of ${scenes.length}${hasText ? ":" : "."}`, hasText ? scene.text : ""),
    hasMistake && last && isSceneOver && scene?.answer && paragraph("answer", "", `${scene.question} ${scene.answer}`),
    isAsking && paragraph("question", "Before you go on:", `${last ? `${nextScene.text} ` : ""}${nextScene.question}`),
  ];
}

/** @type {(view: View, run: Run) => import("./dom.js").Child[]} */
export const ownMoveText = (view, { own }) => [
  ...stepText({ ...view, sentence: view.sentence || `\`${own.at(-1)}\` changes nothing.` }, `Your move ${own.length}:`),
  ...view.notes.map((note) => paragraph("note", "", note)),
];

/**
 * A broken guarantee stays in sight. An unmet `expect` is shown only as long as nothing worse has happened.
 * @param {View} view
 * @param {boolean} isAtEnd
 * @returns {import("./dom.js").Child[]}
 */
export function findingText({ findings }, isAtEnd) {
  const finding = findings.find((it) => it.is_broken_guarantee) ?? findings[0];
  return [
    finding && paragraph(finding.is_broken_guarantee ? "finding broken" : "finding", "✗", finding.verdict),
    isAtEnd && !finding && paragraph("finding holds", "✓", "Every guarantee holds."),
  ];
}

/** @param {Board} board */
export function spokenStep({ view, names, firstNew }) {
  const entries = view.timeline.slice(firstNew);
  const sentences = entries.slice(0, MAX_SPOKEN_EVENTS).map((entry) => spokenEntry(entry, names));
  if (entries.length > MAX_SPOKEN_EVENTS) sentences.push(`${entries.length - MAX_SPOKEN_EVENTS} more events follow.`);
  return `${sentences.join(" ")} Messages in flight: ${view.in_flight.length}.`;
}
