// The part of the trace page for a run of "viewstamp test". Its replicas report their states in the
// node protocol, and name their own messages, so the page infers nothing.

/**
 * @typedef {object} TestedStep See vsrtest/html.go.
 * @property {number} number that of the terminal
 * @property {boolean} isLater whether it follows the faults; only some such steps are drawn
 * @property {string} sentence
 * @property {number} head the log's last op
 * @property {number[] | null} hollow
 * @property {Record<string, string>} entries those that the step has changed, by op
 */
/** @typedef {{number: number, state: string[], before?: TestedRow}} TestedRow */

/**
 * The log after a step, or undefined if the replica has crashed in it.
 * @type {(tested: TestedStep[], row: TestedRow, field: Record<string, number>) =>
 *   import("./strip.js").Log | undefined}
 */
export function testedLog(tested, row, field) {
  const { head, hollow } = tested[row.number - 1];
  if (!row.state[field.commit]) return undefined;
  return {
    head: BigInt(head),
    executed: BigInt(row.state[field.executed]),
    committed: BigInt(row.state[field.commit]),
    body: (op) => (hollow?.includes(Number(op)) ? "hollow" : "stored"),
    request(op) {
      for (let s = /** @type {TestedRow | undefined} */ (row); s; s = s.before) {
        const entry = tested[s.number - 1].entries[`${op}`];
        if (entry !== undefined) return entry;
      }
      return "";
    },
  };
}
