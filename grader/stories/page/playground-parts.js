// The controls of a playground, and its lists. Each is made once and then updated, so that it keeps the focus.

/** @import { Frame, Rule } from "./playground-types.js" */
import { button, fill, html, prose } from "./dom.js";

/** The speed is 2 to the power of the slider's value. */
const SLOWEST = -2;
const FASTEST = 5;
export const INVITATION = "Click a node to kill it, or a link to cut it.";

/** @type {(element: Element, text: string) => void} */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * @param {string} key
 * @param {string} name
 * @param {import("./dom.js").Attributes} range
 * @param {(value: number) => void} onInput
 */
function labelledSlider(key, name, range, onInput) {
  const input = html("input", { type: "range", "data-key": key, "aria-label": name, ...range });
  const reading = html("span", { class: "reading", "aria-hidden": "true" });
  input.addEventListener("input", () => onInput(input.valueAsNumber));
  return {
    element: html("label", { class: `slider ${key}` }, html("span", {}, name), input, reading),
    /** @type {(value: number, text: string, max?: number) => void} */
    show(value, text, max) {
      if (max !== undefined && input.max !== String(max)) input.max = String(max);
      if (input.valueAsNumber !== value) input.valueAsNumber = value;
      if (reading.textContent !== text) input.setAttribute("aria-valuetext", text);
      setText(reading, text);
    },
  };
}

/**
 * Creates the bar with the pause button and the sliders for time and speed.
 * @param {import("./playback.js").Playback} playback
 * @param {{toggle: () => void, seek: (time: number) => void, restart: () => void}} actions
 */
export function transportBar(playback, { toggle, seek, restart }) {
  // A notch of the slider is a fifth of a real second.
  const notch = () => (playback.frame?.pace ?? 1) / 5;
  const pause = button("pause", "Pause", toggle);
  const time = labelledSlider("time", "Time", { min: 0, max: 0 }, (value) =>
    seek(Math.min(playback.reached, value * notch())),
  );
  const speed = labelledSlider("speed", "Speed", { min: SLOWEST, max: FASTEST, value: 0 }, (value) => {
    playback.speed = 2 ** value;
    showSpeed();
  });
  const showSpeed = () => speed.show(Math.log2(playback.speed), `${playback.speed}×`);
  const parts = [pause, time.element, speed.element, button("afresh", "Start over", restart)];
  return {
    element: html("div", { class: "transport" }, ...parts),
    /** @param {boolean} isPaused */
    show(isPaused) {
      const { now, reached } = playback;
      setText(pause, isPaused ? "Play" : "Pause");
      const last = Math.ceil(reached / notch());
      time.show(now === reached ? last : Math.round(now / notch()), `${(now / 1000).toFixed(2)} s`, last);
      showSpeed();
    },
  };
}

/**
 * Creates the switches. At most one rule can be off, since each mistake is a separate version of the code.
 * @param {Rule[]} rules
 * @param {(rule: Rule) => void} onFlip
 */
export function ruleSwitches(rules, onFlip) {
  const switches = rules.map((rule) =>
    button(`rule ${rule.story}`, rule.label, () => onFlip(rule), { role: "switch", "aria-checked": "true" }),
  );
  const title = "The rules. Turn one off:";
  return {
    element: html("div", { class: "rules", role: "group", "aria-label": title }, html("b", {}, title), ...switches),
    /** @param {Rule | undefined} off */
    show: (off) => switches.forEach((it, index) => it.setAttribute("aria-checked", String(rules[index] !== off))),
  };
}

/** The latest main events up to the moment that is shown. They change too often for a screen reader to announce them. */
export function newsList() {
  const element = html("ol", { class: "news", "aria-label": "The latest events" });
  let shown = "";
  return {
    element,
    /** @param {Frame} frame */
    show({ news }) {
      const state = JSON.stringify(news);
      if (state === shown) return;
      shown = state;
      const time = (/** @type {number} */ at) => html("span", { class: "reading" }, `${(at / 1000).toFixed(2)} s `);
      fill(element, ...news.map(([at, text]) => html("li", {}, time(at), ...prose(text))));
    },
  };
}

const GUARANTEE_MARKS = {
  holds: { kind: "holds", symbol: "✓", label: "Holds:" },
  doubtful: { kind: "doubtful", symbol: "?", label: "Not broken so far:" },
  broken: { kind: "broken", symbol: "✗", label: "Broken:" },
};

export function guaranteeList() {
  const list = html("ul");
  let shown = "";
  return {
    element: html("div", { class: "checked" }, html("b", {}, "Checked after every event:"), list),
    /** @type {(frame: Frame, isRuleOff: boolean) => void} */
    show({ guarantees, failure }, isRuleOff) {
      const state = JSON.stringify([guarantees, failure?.guarantee, isRuleOff]);
      if (state === shown) return;
      shown = state;
      // Code that is known to be wrong never gets a tick.
      const unbroken = isRuleOff || failure ? GUARANTEE_MARKS.doubtful : GUARANTEE_MARKS.holds;
      const items = guarantees.map((name) => {
        const { kind, symbol, label } = name === failure?.guarantee ? GUARANTEE_MARKS.broken : unbroken;
        const sign = html("span", { role: "img", "aria-label": label }, symbol);
        return html("li", { class: kind }, sign, html("span", {}, name));
      });
      fill(list, ...items);
    },
  };
}

/** Describes the nodes and the simulation in words. The text is updated only while it is unfolded. */
export function factSheet() {
  const list = html("ul");
  const note = html("p");
  const element = html("details", {}, html("summary", {}, "The nodes in words, and what is simulated"), list, note);
  /** @type {Frame | undefined} */
  let latest;
  /** @param {Frame | undefined} frame */
  function show(frame) {
    latest = frame;
    if (!frame || !element.open) return;
    const items = frame.nodes.map(({ name, facts, down_since: since }) => {
      const text = facts.map(([fact, value]) => `${fact}: ${value}`).join("; ");
      return html("li", {}, html("b", {}, since === null ? name : `${name} (down)`), ` ${text}`);
    });
    fill(list, ...items);
    setText(
      note,
      `The clock, the network and the clients are simulated: at the speed 1×, a second shows ${frame.pace} ms. ${killNote(frame)} ` +
        "Logs would grow forever, so the cluster starts again now and then. You can go back to any moment since then.",
    );
  }
  element.addEventListener("toggle", () => show(latest));
  return { element, show };
}

/**
 * Says what the visitor can do at the moment that the frame shows.
 * @param {Frame} frame
 */
export function hintFor(frame) {
  if (frame.is_weather_bad) return "The network loses and delays messages, and splits.";
  if (frame.nodes.some((node) => node.down_since !== null))
    return `Click a killed node to revive it. ${killNote(frame)}`;
  return frame.cut_links.length > 0 ? "Click a cut link to heal it." : INVITATION;
}

/** @param {Frame} frame */
const killNote = ({ suspends }) =>
  suspends
    ? "These nodes have no disk, so a kill only suspends one: it keeps its memory, and misses its messages."
    : "A killed node restarts with only what it has stored.";
