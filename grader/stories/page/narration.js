// What a figure says in words: the story's text, what has gone wrong, and what a screen reader hears of a move.

/** @import { Board, Plot, Run, View } from "./types.js" */
import { paragraph } from "./dom.js";
import { spokenEntry } from "./timeline.js";

const MOST_SPOKEN_EVENTS = 6;

/**
 * The scene of the last step, and the question before the next one.
 * @param {Plot} plot
 * @param {Run} run
 * @param {boolean} hasMistake Questions and answers are about the run without the rule.
 */
export function sceneText({ narration: { scenes }, steps }, { step, own }, hasMistake) {
  if (own.length > 0) {
    const back = steps.length > 0 ? " Back returns to the story." : "";
    return [paragraph("move", `Your move ${own.length}:`, `\`${own.at(-1)}\`.${back}`)];
  }
  const [last, next] = [steps[step - 1], steps[step]];
  const index = (last ?? next)?.scene;
  const [scene, nextScene] = [scenes[index], next && scenes[next.scene]];
  const isSceneOver = last?.scene !== next?.scene;
  const line = last?.lines.find((it) => !/^(expect|given) /.test(it)) ?? last?.lines[0];
  const isAsking = hasMistake && isSceneOver && nextScene?.question;
  return [
    scene?.text && paragraph("scene", `Scene ${index + 1} of ${scenes.length}:`, scene.text),
    last && paragraph("move", `Step ${step} of ${steps.length}:`, `\`${line}\``),
    hasMistake && last && isSceneOver && scene?.answer && paragraph("answer", "", `${scene.question} ${scene.answer}`),
    isAsking && paragraph("question", "Before you go on:", `${last ? `${nextScene.text} ` : ""}${nextScene.question}`),
  ];
}

/**
 * A broken guarantee stays in sight. An unmet `expect` is shown only as long as nothing worse has happened.
 * @param {View} view
 * @param {boolean} isAtEnd
 * @returns {import("./dom.js").Child[]}
 */
export function findingText({ findings, notes }, isAtEnd) {
  const finding = findings.find((it) => it.is_broken_guarantee) ?? findings[0];
  return [
    finding && paragraph(finding.is_broken_guarantee ? "finding broken" : "finding", "✗", finding.text),
    isAtEnd && !finding && paragraph("finding holds", "✓", "Every guarantee holds."),
    ...notes.map((note) => paragraph("note", "", note)),
  ];
}

/** @param {Board} board */
export function spokenStep({ view, names, firstNew }) {
  const entries = view.timeline.slice(firstNew);
  const sentences = entries.slice(0, MOST_SPOKEN_EVENTS).map((entry) => spokenEntry(entry, names));
  if (entries.length > MOST_SPOKEN_EVENTS) sentences.push(`${entries.length - MOST_SPOKEN_EVENTS} more events follow.`);
  return `${sentences.join(" ")} Messages in flight: ${view.in_flight.length}.`;
}
