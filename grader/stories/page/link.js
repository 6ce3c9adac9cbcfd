// A run as the fragment of an address: #run=two-leaders&step=2&rule=on&move=crash+1

/** @import { Run } from "./types.js" */

/** Browsers limit how often a page may change its address. */
const SETTLE_MS = 200;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let pendingChange;

const linkFields = () => new URLSearchParams(location.hash.slice(1));

/** The figure that the address names, if any. */
export const linkedFigure = () => linkFields().get("run");

/**
 * The run in the address, with `usual` for all that the address leaves out. None if it names another figure.
 * @param {string} figure
 * @param {Run} usual
 * @returns {Run | undefined}
 */
export function linkedRun(figure, usual) {
  const fields = linkFields();
  if (fields.get("run") !== figure) return undefined;
  const step = Number.parseInt(fields.get("step") ?? "", 10);
  return {
    step: step >= 0 ? step : usual.step,
    own: fields.getAll("move"),
    isWithoutRule: fields.get("rule") !== "on",
  };
}

/**
 * Puts the run into the address, and returns the fragment.
 * @param {string} figure
 * @param {Run} run
 */
export function rememberRun(figure, { step, own, isWithoutRule }) {
  const fields = new URLSearchParams({ run: figure, step: String(step) });
  if (!isWithoutRule) fields.set("rule", "on");
  for (const line of own) fields.append("move", line);
  clearTimeout(pendingChange);
  // A link that the reader follows in the meantime must stay.
  const before = location.hash;
  pendingChange = setTimeout(() => location.hash === before && history.replaceState(null, "", `#${fields}`), SETTLE_MS);
  return `#${fields}`;
}
