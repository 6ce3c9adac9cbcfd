// Stores a run in the fragment of an address: #run=two-leaders&step=2&part=1&rule=on&move=crash+1&links=on
// If a link has moves but no `links=on`, its story is played without the lines that cut links.

/** @import { Run } from "./types.js" */

/** Browsers limit how often a page may change its address. */
const SETTLE_MS = 200;

/** The limits of a request, as in `src/lines.rs`. */
const MAX_LINK_MIB = 1;
const MAX_MOVES = 10_000;

/** @type {ReturnType<typeof setTimeout> | undefined} */
let pendingChange;

const linkFields = () => new URLSearchParams(location.hash.slice(1));

/** The figure that the address names, if any. */
export const linkedFigure = () => linkFields().get("run");

/**
 * Returns the run in the address, or undefined if the address names another figure. Missing fields
 * are taken from `defaults`. It throws if the link is too large.
 * @param {string} figure
 * @param {Run} defaults
 * @returns {Run | undefined}
 */
export function linkedRun(figure, defaults) {
  const fields = linkFields();
  if (fields.get("run") !== figure) return undefined;
  const own = fields.getAll("move");
  if (own.length > MAX_MOVES || location.hash.length > MAX_LINK_MIB * 2 ** 20) {
    throw new Error(
      `the link is above the limit of ${MAX_MOVES} moves and ${MAX_LINK_MIB} MiB; shorten it, and reload the page`,
    );
  }
  const step = Number.parseInt(fields.get("step") ?? "", 10);
  const part = Number.parseInt(fields.get("part") ?? "", 10);
  return {
    step: step >= 0 ? step : defaults.step,
    part: part >= 0 ? part : 0,
    own,
    skipsLinks: own.length > 0 && fields.get("links") !== "on" && step > 0,
    isWithoutRule: fields.get("rule") !== "on",
  };
}

/**
 * Returns the fragment that names a run.
 * @param {string} figure
 * @param {Run} run
 */
export function linkTo(figure, { step, part, own, skipsLinks, isWithoutRule }) {
  const fields = new URLSearchParams({ run: figure, step: String(step) });
  if (part > 0) fields.set("part", String(part));
  if (!isWithoutRule) fields.set("rule", "on");
  for (const line of own) fields.append("move", line);
  if (own.length > 0 && step + part > 0 && !skipsLinks) fields.set("links", "on");
  return `#${fields}`;
}

/** The address of a deck holds the number of its slide. */
const isDeck = () => document.body.matches(".presenting");

/** Whether the book is returning the reader to where they were, in which case no figure may scroll to itself. */
export const isReturning = () => document.documentElement.matches(".returning");

/** Returns the fragment that names the start of a figure. @param {string} figure */
export const linkToStart = (figure) => `#${new URLSearchParams({ run: figure })}`;

/** Replaces the fragment of the address at once. @param {string} fragment */
export function setAddress(fragment) {
  clearTimeout(pendingChange);
  if (!isDeck()) history.replaceState(null, "", location.pathname + location.search + fragment);
}

/** Takes the run out of the address, but leaves a link to a heading in it. */
export const forgetRun = () => (linkedFigure() ? setAddress("") : clearTimeout(pendingChange));

/**
 * Puts the run into the address.
 * @param {string} figure
 * @param {Run} run
 */
export function rememberRun(figure, run) {
  clearTimeout(pendingChange);
  // Do not overwrite a link that the reader follows in the meantime.
  const before = location.hash;
  const link = linkTo(figure, run);
  pendingChange = setTimeout(() => location.hash === before && setAddress(link), SETTLE_MS);
}
