// What a figure says in words: the story's text, what has gone wrong, and what a screen reader hears of a move.

/** @import { Board, Caption, Finding, Run, Scene, Stop, View } from "./types.js" */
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
 * Merges each idle step into the next one, and drops those at the end. If the rule makes a difference in an idle step,
 * its opening and its mark stay in sight. At least one step remains.
 * @template {Caption} T
 * @param {T[]} steps
 * @returns {T[]}
 */
export function withoutIdleSteps(steps) {
  const last = steps.findLastIndex((step, index) => index === 0 || !step.is_idle || step.mark);
  const kept = [];
  /** @type {T[]} */
  let idle = [];
  for (const [index, step] of steps.slice(0, last + 1).entries()) {
    if (step.is_idle && index < last) {
      idle.push(step);
      continue;
    }
    const marked = idle.find((it) => it.mark);
    kept.push({
      ...step,
      sentence: [...idle, step].map((it) => it.sentence).join(" "),
      ...(marked && { opening: `${marked.opening} ${step.opening}`, mark: marked.mark }),
    });
    idle = [];
  }
  return kept;
}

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

/** @type {(scenes: Scene[], index: number) => HTMLElement} */
export const sceneParagraph = (scenes, index) =>
  paragraph("scene", `Scene ${index + 1} of ${scenes.length}:`, scenes[index].text);

/**
 * The author's text for the scene that has just been played, how it turns out, and the question before the next scene.
 * @param {Scene[]} scenes
 * @param {number} index It is -1 before the first scene.
 * @param {boolean} hasMistake Questions and answers are about the run without the rule.
 */
export function sceneText(scenes, index, hasMistake) {
  const scene = scenes[index];
  const next = scenes[index + 1];
  return [
    scene ? sceneParagraph(scenes, index) : paragraph("note", "", "Press “Next” to play the first scene."),
    hasMistake && scene?.answer && paragraph("answer", "", [scene.question, scene.answer].join(" ").trim()),
    !hasMistake && scene?.with_rule && paragraph("outcome", "With the rule:", scene.with_rule),
    hasMistake && next?.question && paragraph("question", "Before you go on:", `${next.text} ${next.question}`),
  ];
}

/**
 * The generated caption of the stop with this index, and the text of its scene if it has one.
 * @type {(scenes: Scene[], stops: Stop[], index: number) => import("./dom.js").Child[]}
 */
export function stopText(scenes, stops, index) {
  const stop = stops[index];
  const scene = (stop ?? stops[0])?.scene;
  return [
    ...(stop ? stepText(stop, `Step ${index + 1} of ${stops.length}:`) : []),
    scenes[scene]?.text && sceneParagraph(scenes, scene),
  ];
}

/** @type {(view: View, run: Run) => import("./dom.js").Child[]} */
export const ownMoveText = (view, { own }) => [
  ...stepText({ ...view, sentence: view.sentence || `\`${own.at(-1)}\` changes nothing.` }, `Your move ${own.length}:`),
  ...view.notes.map((note) => paragraph("note", "", note)),
  view.timeline.slice(0, view.first_entries.at(-1)).some((entry) => entry.broken) &&
    paragraph("note", "", "The run has gone on since the guarantee broke, so the picture shows a later moment."),
];

/**
 * The findings that a written story shows after the scene with this index. It shows none while its question is open,
 * and since an answer already describes the harm, the finding beside it only names the guarantee.
 * @type {(scenes: Scene[], index: number, findings: Finding[]) => Finding[]}
 */
export function findingsOfScene(scenes, index, findings) {
  if (isQuestionOpen(scenes, index)) return [];
  const broken = findings.find((it) => it.guarantee);
  if (!broken) return index === scenes.length - 1 ? findings : [];
  return [scenes[index]?.answer ? { ...broken, verdict: `Broken guarantee: ${broken.guarantee}.` } : broken];
}

/** @type {(scenes: Scene[], index: number) => boolean} */
export const isQuestionOpen = (scenes, index) => scenes.slice(index + 1).some((it) => it.question);

/**
 * A broken guarantee stays in sight. An unmet `expect` is shown only as long as nothing worse has happened.
 * @param {Finding[]} findings
 */
export function findingText(findings) {
  const finding = findings.find((it) => it.is_broken_guarantee) ?? findings[0];
  return finding && paragraph(finding.is_broken_guarantee ? "finding broken" : "finding", "✗", finding.verdict);
}

/** Ends a run in which nothing has gone wrong. Only the course's own solution gets a tick. @param {boolean} isKnownToBeRight */
export const allClear = (isKnownToBeRight) =>
  isKnownToBeRight
    ? paragraph("finding holds", "✓", "Every guarantee holds.")
    : paragraph(
        "finding",
        "No guarantee has broken in this one run.",
        "The same harm can come about in other ways, so the code may still be wrong. “Bad weather” in the playground tries many more runs.",
      );

/** @param {Board} board */
export function spokenStep({ view, names, firstNew }) {
  const entries = view.timeline.slice(firstNew);
  const sentences = entries.slice(0, MAX_SPOKEN_EVENTS).map((entry) => spokenEntry(entry, names));
  if (entries.length > MAX_SPOKEN_EVENTS) sentences.push(`${entries.length - MAX_SPOKEN_EVENTS} more events follow.`);
  return `${sentences.join(" ")} Messages in flight: ${view.in_flight.length}.`;
}
