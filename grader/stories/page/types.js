// The answers of a simulation, as `src/page` writes them, and what the page keeps beside them.

/**
 * @typedef {{text: string, question?: string, answer?: string, with_rule?: string, shows?: string[]}} Scene
 * @typedef {{name: string, title: string, sections: string[], mistake: string, rule: string, scenes: Scene[]}} Narration
 * @typedef {{scene: number, lines: string[], plot_lines: string[], sentence: string}} Step
 * @typedef {{narration: Narration, start: string, steps: Step[], hasWholeSteps?: boolean}} Plot
 * @typedef {{text: string, statements: string[]}} Headline The most important event of a step.
 * @typedef {{sentence: string, opening: string, headline?: Headline | null, meaning: string[], statements: string[], is_idle?: boolean, mark?: string}} Caption
 * @typedef {Caption & {scene: number, step: number, last_step: number, lines: string[], first_entry?: number | null, leadUp?: Stop[]}} Stop If it plays a whole scene, `leadUp` has the stops that it passes.
 * @typedef {{background: string, size: string | null, steps: Caption[], story: string, verdict: string | null}} Narrated
 * @typedef {{legend: string, start: string, commands: [string, string][], notation: string, waits: string[], has_messages: boolean, no_restart: string | null, plots: Plot[]}} Outline
 * @typedef {{par: number, hints: string[], section_hint: number, rules: string[], shortest: string[], sentences: string[]}} HuntSheet
 * @typedef {{page: string, sections: Record<string, string>, guarantees: Record<string, string[]>}} Handout
 *
 * @typedef {[from: number, to: number, text: string]} Transmission
 * @typedef {{delivered?: Transmission, lost?: Transmission, local?: [number, string], waited?: number}} RunEvent
 * @typedef {{node: number, fact: string, value: string}} Change
 * @typedef {{event: RunEvent, sent_in: number | null, changes: Change[], broken: string | null}} Entry
 * @typedef {{number: number, from: number, to: number, kind: string, text: string, sent_in: number | null, selector: string}} Message
 * @typedef {{label: string, options: string[], is_multiple: boolean}} Choice
 * @typedef {{label: string, key: string, line: string, choices: Choice[], is_enabled: boolean}} NodeButton
 * @typedef {{state: {name: string, is_down?: boolean, facts: [string, string][]}, title: string, buttons: NodeButton[]}} ClusterNode
 * @typedef {{after: number, text: string, verdict: string, is_broken_guarantee: boolean, guarantee: string | null}} Finding
 */

/**
 * @typedef {object} View
 * @property {ClusterNode[]} nodes
 * @property {import("./picture-types.js").Picture[]} pictures One for each node.
 * @property {ClusterNode["state"][]} outsiders Parties that the reader cannot steer. Highlights number them after the nodes.
 * @property {Message[]} in_flight
 * @property {{name: string, messages: Message[], is_released: boolean}[]} kept
 * @property {[number, number][]} cut_links
 * @property {import("./picture-types.js").Highlight[]} [highlights] Only in a scene that has `show:` lines.
 * @property {Entry[]} timeline
 * @property {number[]} first_entries
 * @property {Finding[]} findings
 * @property {string[]} guarantees
 * @property {string} sentence What the last move has done.
 * @property {string[]} meaning What the last move means.
 * @property {string} opening
 * @property {Headline | null} headline
 * @property {string[]} statements
 * @property {string[]} notes
 * @property {number} move_count
 * @property {string[]} [printed] The last lines that a learner's code has printed in this run.
 */

/**
 * All that a link has to restore.
 * @typedef {object} Run
 * @property {number} step How many steps of the story have been played.
 * @property {number} part How many moves of the next step have been played.
 * @property {string[]} own The reader's moves after them.
 * @property {boolean} skipsLinks Whether the story is played without its `links:`.
 * @property {boolean} isWithoutRule
 */

/**
 * Sends a request to the code with its rule or without it. It rejects with an error that the reader can understand.
 * @typedef {(request: object, isWithoutRule?: boolean) => Promise<any>} Engine
 */

/**
 * What the reader has clicked in the picture of the cluster: a node, the messages from one node to another, or with `{}` all messages.
 * `button` is the key of the node's button whose choices are open.
 * @typedef {{node?: number, button?: string, from?: number, to?: number} | null} Chosen
 */

/**
 * What a part of the figure is drawn from, and how it acts.
 * @typedef {object} Board
 * @property {View} view
 * @property {string[]} names
 * @property {number} firstNew The index in the timeline at which the last step begins.
 * @property {boolean} followsStory Until the reader takes over, the messages are listed only on request.
 * @property {Chosen} chosen
 * @property {(chosen: Chosen) => void} choose
 * @property {Map<string, string[]>} picks The options that the reader has picked, by the label of their choice.
 * @property {(label: string, options: string[]) => void} pick
 * @property {(line: string) => void} play
 */

export {};
