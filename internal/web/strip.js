// Draws a log as a strip of ops. Fill and border tell the kinds apart without colour.
import { html } from "./dom.js";

/**
 * @typedef {object} Log Op numbers are bigints, because a trace may use all 64 bits.
 * @property {bigint} head
 * @property {bigint} executed
 * @property {bigint} committed
 * @property {(op: bigint) => string} body stored, hollow or corrupt
 * @property {(op: bigint) => string} [request] the name of the op's request
 */

/** @type {Record<string, string>} */
const OP_KINDS = {
  uncommitted: "stored here, but not known here to be committed",
  committed: "known here to be committed, and not yet executed",
  executed: "committed, and applied to the state machine",
  hollow: "the header is here, but the body has not arrived",
  missing: "known to be committed, but not in this log",
  corrupt: "the stored body can no longer be read",
};

/** @type {(log: Log, op: bigint) => string} */
function kindOf(log, op) {
  if (op > log.head) return "missing";
  if (log.body(op) !== "stored") return log.body(op);
  return op <= log.executed ? "executed" : op <= log.committed ? "committed" : "uncommitted";
}

/**
 * @param {Log} log
 * @param {number} length the number of ops shown at most
 * @param {bigint} [first] the first op shown; by default the strip shows the end of the log
 * @returns {HTMLElement}
 */
export function strip(log, length, first) {
  const last = log.head > log.committed ? log.head : log.committed;
  first ??= last > length ? last - BigInt(length) + 1n : 1n;
  const cells = first > 1n ? [html("li", { class: "more" }, "…")] : [];
  let op = first;
  for (; op <= last && op - first < length; op++) {
    const kind = kindOf(log, op),
      request = kind === "missing" ? "?" : log.request?.(op);
    cells.push(
      html(
        "li",
        {
          class: `op ${kind}`,
          title: `op ${op}, ${kind}: ${OP_KINDS[kind]}`,
          "aria-label": `op ${op}${request ? `, request ${request}` : ""}, ${kind}`,
        },
        ...(log.request
          ? [html("small", {}, `${op}`), request ?? ""]
          : [op > 9999n ? `…${`${op}`.slice(-3)}` : `${op}`]),
      ),
    );
  }
  if (op <= last) cells.push(html("li", { class: "more" }, "…"));
  if (cells.length === 0) cells.push(html("li", { class: "more" }, "empty log"));
  return html("ol", { class: "strip", "aria-label": "log" }, ...cells);
}

/** @type {(corrupt: boolean) => HTMLElement} */
export const legend = (corrupt) =>
  html(
    "ul",
    { class: "legend" },
    ...Object.entries(OP_KINDS)
      .filter(([kind]) => corrupt || kind !== "corrupt")
      .map(([kind, meaning]) =>
        html("li", { title: meaning }, html("span", { class: `op ${kind}` }), kind),
      ),
  );
