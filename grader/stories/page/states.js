// The facts of each node, as a table.

/** @import { Board } from "./types.js" */
import { button, html } from "./dom.js";

/**
 * A row for each node. The facts that the last step has changed are marked.
 * @param {Board} board
 */
export function states({ view, firstNew, chosen, choose }) {
  const changes = view.timeline.slice(firstNew).flatMap((entry) => entry.changes);
  // A fact is as wide in each row, so that the rows line up.
  const allFacts = view.nodes.flatMap((it) => it.state.facts);
  const longestValue = (/** @type {string} */ fact) =>
    Math.max(...allFacts.map(([name, value]) => (name === fact ? value.length : 0)));
  const rows = view.nodes.map(({ state }, node) => {
    const facts = state.facts.map(([fact, value]) => {
      const isChanged = changes.some((it) => it.node === node && it.fact === fact);
      const cell = html("div", {}, html("dt", {}, fact), html("dd", {}, isChanged ? html("mark", {}, value) : value));
      cell.style.setProperty("--letters", String(longestValue(fact)));
      return cell;
    });
    const isChosen = chosen?.node === node;
    const label = state.is_down ? `${state.name} (down)` : state.name;
    const name = button(`state ${state.name}`, label, () => choose({ node }), { "aria-pressed": String(isChosen) });
    return html("div", { class: state.is_down ? "state down" : "state" }, name, html("dl", {}, ...facts));
  });
  return html("div", { class: "states", role: "group", "aria-label": "The state of each node" }, ...rows);
}
