// The clock of a playground. It keeps the run, and asks for a new frame whenever the next event is due.

/** @import { Motion, Still } from "./picture-types.js" */
/** @import { Action, Frame, TimedRun } from "./playground-types.js" */

/** In real seconds. The clock waits for code that is slower, and does not leap after a hiccup of the browser. */
const MAX_LEAD = 0.25;
/** In real seconds, before the first event of a run. */
const MAX_OPENING = 0.5;
/** In real seconds. A rush slows down as it nears its end, at the pace that would reach it in this time. */
const RUSH_TIME = 0.7;

export class Playback {
  /** @type {TimedRun} */
  run = { seed: 1, actions: [] };
  /** @type {Frame | undefined} */
  frame;
  now = 0;
  /** The latest moment that has been shown. */
  reached = 0;
  speed = 1;
  #rushesTo = 0;
  #isAsking = false;
  /** Whether the visitor has changed the run or the time since the last request. */
  #isEdited = false;
  /** Whether the frame is from before such a change. */
  #isStale = true;
  #ask;
  #onFrame;
  #onError;

  /**
   * @param {(request: object) => Promise<Frame>} ask
   * @param {(frame: Frame) => void} onFrame
   * @param {(error: unknown) => void} onError
   */
  constructor(ask, onFrame, onError) {
    this.#ask = ask;
    this.#onFrame = onFrame;
    this.#onError = onError;
  }

  /** Whether `frame` belongs to the present run and time. */
  get isCurrent() {
    return !this.#isStale;
  }

  /**
   * @param {TimedRun} run
   * @param {number} rushesTo The clock runs fast until this moment.
   */
  begin(run, rushesTo = 0) {
    this.run = run;
    this.reached = 0;
    this.seek(0);
    this.#rushesTo = rushesTo;
  }

  /** @param {number} time */
  seek(time) {
    this.now = time;
    this.#rushesTo = 0;
    this.#isEdited = this.#isStale = true;
    void this.#request();
  }

  /**
   * An action in the past replaces all that came after it.
   * @param {Action} action
   */
  act(action) {
    const earlier = this.run.actions.filter(([at]) => at <= this.now);
    this.run = { ...this.run, actions: [...earlier, [Math.floor(this.now), action]] };
    this.reached = this.now;
    this.seek(this.now);
  }

  /** @param {number} seconds Real ones. */
  advance(seconds) {
    const { frame } = this;
    if (!frame || this.#isStale || frame.failure) return;
    const rate = Math.max(frame.pace * this.speed, (this.#rushesTo - this.now) / RUSH_TIME);
    const nextAction = this.run.actions.find(([at]) => at > frame.now)?.[0] ?? Infinity;
    const due = Math.min(frame.next_event, nextAction);
    const wanted = this.now + Math.min(seconds, MAX_LEAD) * rate;
    this.now = Math.max(this.now, Math.min(wanted, due + MAX_LEAD * rate));
    this.reached = Math.max(this.reached, this.now);
    if (this.now >= due) void this.#request();
  }

  async #request() {
    if (this.#isAsking) return;
    this.#isAsking = true;
    try {
      do {
        this.#isEdited = false;
        const frame = await this.#ask({ ask: "frame", run: this.run, at: Math.floor(this.now) }).catch((error) => {
          // A panic in a run that has been replaced in the meantime must not stop the new run.
          if (!this.#isEdited) throw error;
        });
        if (frame) this.#take(frame);
      } while (this.#isEdited);
    } catch (error) {
      this.#isStale = true;
      this.#onError(error);
    }
    this.#isAsking = false;
  }

  /** @param {Frame} frame */
  #take(frame) {
    this.frame = frame;
    this.#isStale = this.#isEdited;
    if (this.isCurrent && frame.failure) {
      this.reached = this.now = frame.now;
    } else if (this.isCurrent && this.reached === 0) {
      this.reached = this.now = Math.max(0, frame.next_event - MAX_OPENING * frame.pace);
    }
    this.#onFrame(frame);
  }
}

/** @type {(frame: Frame) => Still} */
export const stillOfFrame = ({ nodes, pictures, cut_links: cutLinks, failure, last_actor: actor }) => ({
  nodes: nodes.map(({ name, down_since: since }, node) => ({ name, is_down: since !== null, picture: pictures[node] })),
  cutLinks,
  culprit: failure ? (actor ?? undefined) : undefined,
});

/**
 * Where timers and messages stand at a moment between this frame and the next.
 * @type {(frame: Frame, now: number) => Motion}
 */
export const motionOfFrame = ({ nodes, pictures, messages }, now) => ({
  timers: nodes.map(({ timers }, node) => {
    const named = timers.filter(([name]) => name === pictures[node].timer);
    const earliest = named.sort((one, other) => one[2] - other[2])[0];
    return earliest && (earliest[2] - now) / Math.max(1, earliest[2] - earliest[1]);
  }),
  messages: messages.map(({ from, to, kind, is_reply: isReply, departs, arrives }) => {
    return { from, to, kind, isReply, progress: (now - departs) / (arrives - departs) };
  }),
});
