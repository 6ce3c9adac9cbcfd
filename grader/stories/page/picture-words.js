// A picture in words, for screen readers.

/** @import { Chart, Content, DrawnNode, Highlight, Item, Mark, Still } from "./picture-types.js" */
import { ballotRounds, hasRival, logConflicts } from "./picture-meaning.js";

/** From the end of a log. */
const SPOKEN_ENTRIES = 8;

/** @type {Record<Mark, string>} */
const MARK_WORDS = {
  firm: "",
  tentative: "tentative",
  good: "succeeded",
  refused: "refused",
  gone: "gone",
  locked: "locked",
  leaving: "being handed over",
  arriving: "expected",
  wrong: "wrong",
  missing: "missing",
};

/** @type {Record<Highlight["fate"], string>} */
export const FATE_WORDS = {
  local: "",
  delivered: "",
  late: "arrives late",
  lost: "lost",
  refused: "refused",
  slow: "slow",
  in_flight: "on its way",
};

/** @type {[number, string][]} */
const TIME_UNITS = [
  [3_600_000, "h"],
  [60_000, "min"],
  [1000, "s"],
];

/** @param {number} ms */
export function timeInWords(ms) {
  const fits = (/** @type {number} */ size) => Math.abs(ms) >= size && (size === 1000 || ms % size === 0);
  const [size, unit] = TIME_UNITS.find(([it]) => fits(it)) ?? [1, "ms"];
  return `${ms / size} ${unit}`.replace("-", "−");
}

/** @type {(item: Item) => string} */
function itemInWords({ text, note, mark }) {
  return [text, note, MARK_WORDS[mark] && `(${MARK_WORDS[mark]})`].filter(Boolean).join(" ");
}

/** @type {(part: Content, names: string[]) => string[]} */
function partInWords(part, names) {
  const placed = (/** @type {[number, Item]} */ [place, item]) => `${itemInWords(item)} at ${Math.round(100 * place)}%`;
  switch (part.kind) {
    case "log":
      return [
        ...(part.snapshot > 0 ? [`a snapshot up to index ${part.snapshot}`] : []),
        ...part.entries
          .map((it, offset) => `${itemInWords(it)} at index ${part.first + offset}`)
          .slice(-SPOKEN_ENTRIES),
      ];
    case "items":
      return [...(part.omitted > 0 ? [`${part.omitted} earlier ones`] : []), ...part.items.map(itemInWords)];
    case "slots":
      return part.slots.flatMap((it) => (it ? itemInWords(it) : []));
    case "bars":
      return part.bars.map(([name, count]) => `${count} for ${name}`);
    case "opinions":
      return part.opinions.flatMap((it, node) => (it ? `${names[node]} is ${itemInWords(it[1])}` : []));
    case "ballots":
      return part.ballots.map(({ number, vote }) => `${vote ? itemInWords(vote) : "a promise"} in (${number})`);
    case "ring":
      return [...part.positions.map(placed), ...part.keys.map((it) => `the key ${placed(it)}`)];
    case "axis":
      return [
        `${part.line[0]} is at ${timeInWords(part.line[1])}`,
        ...part.lanes.flatMap(({ name, spans }) =>
          spans.map(({ from, to, item }) => {
            const when = from === to ? `at ${timeInWords(from)}` : `from ${timeInWords(from)} to ${timeInWords(to)}`;
            return `${name} ${itemInWords(item)} ${when}`;
          }),
        ),
      ];
  }
}

/** @type {(chart: Chart<any>, names: string[]) => string} */
function chartInWords(chart, names) {
  const sentences = chart.rows.map(({ node, part }) => {
    const content = partInWords(part, names).join(", ") || "nothing";
    return node ? `At ${node.name}: ${content}.` : `${content}.`;
  });
  const { kind } = chart.rows[0].part;
  if (kind === "log") {
    sentences.push(...[...logConflicts(chart).keys()].map((it) => `The logs contradict each other at index ${it}.`));
  }
  if (kind === "ballots") {
    sentences.push(...ballotRounds(chart).flatMap((it) => (it.chosen ? `${it.chosen} is chosen in ${it.name}.` : [])));
  }
  return `${chart.title}. ${sentences.join(" ")}`;
}

/** @type {(node: DrawnNode, nodes: DrawnNode[]) => string} */
function nodeInWords(node, nodes) {
  const { role, term, votes, holds, group, site } = node.picture;
  const traits = [
    node.is_down && "down",
    site,
    group,
    role,
    term?.join(" "),
    hasRival(node, nodes) && "not the only leader",
    votes && `${votes.from.length} of ${votes.of} votes`,
    holds && itemInWords(holds),
  ];
  return `${node.name}: ${traits.filter(Boolean).join(", ") || "up"}.`;
}

/** @type {(highlight: Highlight, names: string[]) => string} */
function highlightInWords({ from, to, label, fate }, names) {
  const place = fate === "local" ? `At ${names[from]}` : `From ${names[from]} to ${names[to]}`;
  return `${place}: ${[label, FATE_WORDS[fate]].filter(Boolean).join(", ")}.`;
}

/** @type {(still: Still, charts: Chart[]) => string} */
export function pictureInWords({ nodes, cutLinks, highlights = [] }, charts) {
  const names = nodes.map((it) => it.name);
  return [
    ...nodes.map((it) => nodeInWords(it, nodes)),
    ...cutLinks.map(([one, other]) => `The link between ${names[one]} and ${names[other]} is cut.`),
    ...highlights.map((it) => highlightInWords(it, names)),
    ...charts.map((it) => chartInWords(it, names)),
  ].join(" ");
}
