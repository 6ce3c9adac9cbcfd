// The vocabulary of pictures, as `src/picture` writes it. Nodes are counted from 0.

/**
 * @typedef {"firm" | "tentative" | "good" | "refused" | "gone" | "locked" | "leaving" | "arriving" | "wrong" | "missing"} Mark
 * @typedef {{text: string, note?: string, colour?: number, mark: Mark}} Item
 * @typedef {"alive" | "suspect" | "dead"} Opinion
 * @typedef {{name: string, spans: {from: number, to: number, item: Item}[]}} Lane
 *
 * @typedef {{kind: "log", snapshot: number, first: number, entries: Item[], is_complete: boolean}} LogPart
 * @typedef {{kind: "items", omitted: number, items: Item[]}} ItemsPart
 * @typedef {{kind: "slots", slots: (Item | null)[]}} SlotsPart
 * @typedef {{kind: "bars", bars: [string, number][]}} BarsPart
 * @typedef {{kind: "opinions", opinions: ([Opinion, Item] | null)[]}} OpinionsPart
 * @typedef {{kind: "ballots", quorum: number, ballots: {number: [number, number], vote: Item | null}[]}} BallotsPart
 * @typedef {{kind: "ring", positions: [number, Item][], keys: [number, Item][]}} RingPart
 * @typedef {{kind: "axis", is_logarithmic: boolean, line: [string, number], lanes: Lane[]}} AxisPart
 * @typedef {LogPart | ItemsPart | SlotsPart | BarsPart | OpinionsPart | BallotsPart | RingPart | AxisPart} Content
 * @typedef {Content & {title: string, is_common?: boolean}} Part
 */

/**
 * @typedef {object} Picture
 * @property {"server" | "leader" | "candidate" | "liar" | "client" | "store" | "phone" | "clock"} shape
 * @property {string} [role]
 * @property {[word: string, number: number]} [term]
 * @property {{from: number[], of: number}} [votes]
 * @property {string} [timer]
 * @property {Item} [holds]
 * @property {number} [tier]
 * @property {string} [group]
 * @property {string} [site]
 * @property {number[]} [links]
 * @property {Part[]} parts
 *
 * @typedef {{name: string, is_down?: boolean, isOutsider?: boolean, picture: Picture}} DrawnNode
 */

/**
 * What stays the same from one event to the next.
 * @typedef {object} Still
 * @property {DrawnNode[]} nodes
 * @property {[low: number, high: number][]} cutLinks
 * @property {number} [culprit] The node whose step has broken a guarantee.
 * @property {boolean} [hidesConflicts] Whether logs that contradict each other are left unmarked.
 * @property {import("./types.js").Chosen} [chosen]
 * @property {{from: number, to: number, count: number, isHeld: boolean}[]} [waiting] Messages that wait for a click.
 * @property {Highlight[]} [highlights] What the current scene of a story is about.
 */

/**
 * A message, or with the fate `local`, something that happens at the node `from`.
 * @typedef {{from: number, to: number, label: string, fate: "local" | "delivered" | "late" | "lost" | "refused" | "slow" | "in_flight"}} Highlight
 */

/**
 * What changes with every frame.
 * @typedef {object} Motion
 * @property {(number | null | undefined)[]} timers For each node, the fraction that is left of its picture's timer.
 * @property {{from: number, to: number, progress: number, kind?: string, isReply?: boolean}[]} messages
 */

/**
 * The parts that have one title. A common part has no node. Logs get no columns beyond `lastIndex`, if that is set.
 * A list `isLong` if the story will put several items into it. A common list gives up lines to save `excessHeight`.
 * A chart that `isCompact` takes just the room that its contents need.
 * @template {Content} [T=Content]
 * @typedef {{title: string, lastIndex?: number, isLong?: boolean, isCompact?: boolean, excessHeight?: number, hidesConflicts?: boolean, rows: {node?: DrawnNode, part: T}[]}} Chart
 */

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {halfWidth: number, halfHeight: number, weight?: number}} Area A rectangle around its centre. `weight` says how bad it is to cover it.
 * @typedef {{tag: string, attributes: import("./dom.js").Attributes, children: (Sketch | string)[]}} Sketch
 * @typedef {Sketch | string | false | null | undefined} SketchChild
 * @typedef {{height: number, shapes: SketchChild[]}} Block
 */

export {};
