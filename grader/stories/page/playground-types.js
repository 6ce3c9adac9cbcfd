// The types that `src/playground` exchanges with the page. Times are simulated milliseconds since the start of the run.

/** @import { Picture } from "./picture-types.js" */

/**
 * @typedef {{kill: number} | {revive: number} | {cut: number[]} | {heal: number[]} | {bad_weather: boolean}} Action
 * @typedef {{nodes?: string, seed: number, actions: [at: number, action: Action][]}} TimedRun
 * @typedef {[name: string, set: number, due: number]} TimerSpan
 * @typedef {{name: string, down_since: number | null, facts: [string, string][], timers: TimerSpan[]}} FrameNode
 * @typedef {{from: number, to: number, kind: string, is_reply: boolean, departs: number, arrives: number}} Flight
 */

/**
 * @typedef {object} Frame
 * @property {number} now
 * @property {number} next_event
 * @property {FrameNode[]} nodes
 * @property {Picture[]} pictures
 * @property {Flight[]} messages
 * @property {[number, number][]} cut_links
 * @property {boolean} is_weather_bad
 * @property {string[]} guarantees
 * @property {{guarantee: string | null, text: string} | null} failure
 * @property {string | null} verdict The failure as the page shows it.
 * @property {[at: number, text: string][]} news The latest main events, the oldest first.
 * @property {number | null} last_actor
 * @property {boolean} is_over
 * @property {number} pace
 * @property {boolean} suspends
 * @property {string[]} kinds
 */

/**
 * Sends a request to the code with the mistake of a story, or else to the code as it is.
 * @typedef {(request: object, story?: string) => Promise<any>} Ask
 */

/**
 * The switch for one rule. `nodes` replaces the playground's own with a cluster in which the rule matters.
 * `guarantee` is the one that breaks in the rule's story.
 * @typedef {{story: string, label: string, nodes?: string, guarantee?: string}} Rule
 */

/** @typedef {{start: string, moves: string[]}} Script A failing run, shrunk to the moves that it needs. */

/**
 * @typedef {object} PlaygroundSetting
 * @property {Ask} ask
 * @property {Ask} askForFrame Asks a process that keeps running between requests.
 * @property {[name: string, text: string][]} [stories]
 * @property {Rule[]} [rules]
 * @property {(story: string, reason: string) => Promise<void>} [showStory] Lets a slide show the written story in its own way.
 * @property {Record<string, {lesson: [address: string, heading: string] | null, story: string}>} [readings] Where the book explains the rule of each story.
 */

export {};
