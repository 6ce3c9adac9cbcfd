// The answers of a simulation, as `src/page` writes them, and what the page keeps beside them.

/**
 * @typedef {{text: string, question?: string, answer?: string}} Scene
 * @typedef {{name: string, title: string, sections: string[], mistake: string, rule: string, scenes: Scene[]}} Narration
 * @typedef {{narration: Narration, start: string, steps: {scene: number, lines: string[]}[]}} Plot
 * @typedef {{legend: string, start: string, commands: [string, string][], notation: string, waits: string[], plots: Plot[]}} Outline
 * @typedef {{par: number, hints: string[], rules: string[], shortest: string[]}} HuntSheet
 *
 * @typedef {[from: number, to: number, text: string]} Transmission
 * @typedef {{delivered?: Transmission, lost?: Transmission, local?: [number, string], waited?: number}} RunEvent
 * @typedef {{node: number, fact: string, value: string}} Change
 * @typedef {{event: RunEvent, sent_in: number | null, changes: Change[], broken: string | null}} Entry
 * @typedef {{number: number, from: number, to: number, kind: string, text: string, sent_in: number | null, selector: string}} Message
 * @typedef {{state: {name: string, is_down?: boolean, facts: [string, string][]}, moves: [string, string][]}} ClusterNode
 * @typedef {{after: number, text: string, is_broken_guarantee: boolean}} Finding
 */

/**
 * @typedef {object} View
 * @property {ClusterNode[]} nodes
 * @property {import("./picture-types.js").Picture[]} pictures One for each node.
 * @property {Message[]} in_flight
 * @property {{name: string, messages: Message[], is_released: boolean}[]} kept
 * @property {[number, number][]} cut_links
 * @property {Entry[]} timeline
 * @property {number[]} first_entries
 * @property {Finding[]} findings
 * @property {string[]} notes
 * @property {number} move_count
 */

/**
 * All that a link has to restore.
 * @typedef {object} Run
 * @property {number} step How many steps of the story have been played.
 * @property {string[]} own The reader's moves after them.
 * @property {boolean} isWithoutRule
 */

/**
 * Sends a request to the code with its rule or without it. It rejects with an error that the reader can understand.
 * @typedef {(request: object, isWithoutRule?: boolean) => Promise<any>} Engine
 */

/**
 * What the reader has clicked in the picture of the cluster: a node, the messages from one node to another, or with `{}` all messages.
 * @typedef {{node?: number, from?: number, to?: number} | null} Chosen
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
 * @property {(line: string) => void} play
 */

export {};
