// Reads the steps of the trace page from its data, and the facts of each step. It draws nothing.
import { actionFact, lossFacts, needsRole, roleFacts, tell } from "./sentences.js";

/** @typedef {import("./sentences.js").Fact} Fact */
/**
 * @typedef {import("./arrows.js").Step & {stutter: boolean, state: string[], words?: string,
 *   arrows: import("./arrows.js").Arrow[], before?: Row, match?: boolean}} Row
 */
/**
 * @typedef {object} Trace The part of the page's data that has the steps. See
 *   internal/judge/export/html.go.
 * @property {number} replicas
 * @property {number} founders
 * @property {string[]} fields
 * @property {[number, number, string, boolean, Record<string, string>, ...string[]][]} events
 * @property {string[]} [lanes] only in a run of a user's spec
 * @property {boolean} [isCore]
 * @property {string[][]} [logs] in a counterexample, the names of the entries after each step
 * @property {string[][]} [sends]
 * @property {Record<string, number>[]} [quorums] in a counterexample, by the number of voters
 */

/** @type {(data: Trace) => Row[]} */
export function readSteps(data) {
  const founders = Array.from({ length: data.founders }, (_, r) => r);
  /** @type {Map<number, Row>} */
  const latest = new Map();
  return data.events.map(([group, replica, action, stutter, args, ...state], i) => {
    const field = (/** @type {string} */ name) => state[data.fields.indexOf(name)];
    const view = data.lanes ? 0 : Number(field("view")),
      lane = group * data.replicas + replica;
    /** @type {Row} */
    const row = {
      number: i + 1,
      group,
      replica,
      action,
      stutter,
      args,
      state,
      arrows: [],
      before: latest.get(lane),
      view,
      voters: args.epoch ? (args.voters?.match(/\d+/g) ?? []).map(Number) : founders,
      primary: args.epoch ? Number(args.primary ?? -1) : view % data.founders,
      status: data.lanes ? "normal" : field("status"),
      holds: (op) =>
        Number(op) <= Number(field("op_head")) && !field("hollow").split(/\D/).includes(op),
      acknowledges: (op) =>
        data.sends?.[i].includes("PrepareOK") ??
        (!data.isCore && !(field("contiguous") && Number(field("contiguous")) < Number(op))),
    };
    latest.set(lane, row);
    return row;
  });
}

/**
 * Who has the entry that a step commits. Only a counterexample names the entries of every replica.
 * @type {(logs: string[][], steps: Row[], commit: Row) => Fact[]}
 */
function holderFacts(logs, steps, { number, args: { op, checksum }, voters, view }) {
  const name = checksum.replaceAll('"', ""); // An argument is quoted if it has a space.
  /** Each replica that has had the entry, and whether it still has it. @type {Map<number, boolean>} */
  const has = new Map();
  for (const s of steps.slice(0, number)) {
    const holds = logs[s.number - 1][Number(op) - 1] === name && s.holds(op);
    if (holds || has.has(s.replica)) has.set(s.replica, holds);
  }
  const ever = [...has.keys()].sort(),
    holders = ever.filter((r) => has.get(r));
  const others = [
    { kind: "learners", view, replicas: holders.filter((r) => !voters.includes(r)) },
    { kind: "formerHolders", op, replicas: ever.filter((r) => !has.get(r)) },
  ];
  return [{ kind: "holders", op, replicas: holders }, ...others.filter((f) => f.replicas.length > 0)];
}

/** @type {Record<string, string>} */
const QUORUM_OF_ACTION = { PrimaryCommit: "replication", MergeVotes: "view-change" };

/** @type {(data: Trace, steps: Row[], s: Row) => import("./sentences.js").Sentence[]} */
export function sentencesOfStep(data, steps, s) {
  const { replica, action, voters, view } = s,
    logView = s.state[data.fields.indexOf("log_view")],
    isElect = s.status === "view_change" && s.primary === replica;
  const hasChosen = isElect && logView !== "" && Number(logView) < view,
    lacksBody = !!data.logs && !s.holds(s.args.op);
  const facts = [actionFact(s, { view, hasChosen, lacksBody })];
  if (data.logs && s.before && action !== "StallTruncate")
    facts.push(...lossFacts(replica, data.logs[s.before.number - 1], data.logs[s.number - 1]));
  if (needsRole(action)) {
    // Only a counterexample has every step of every replica, in the order in which they happened.
    const ofPrimary = data.logs && steps.slice(0, s.number).findLast((o) => o.replica === s.primary);
    facts.push(...roleFacts(replica, { ...s, isVoter: voters.includes(replica) }, ofPrimary?.view));
  }
  for (const name of data.sends?.[s.number - 1] ?? [])
    facts.push({ kind: "sends", replica, message: { name } });
  if (data.logs && action === "PrimaryCommit") facts.push(...holderFacts(data.logs, steps, s));
  const word = QUORUM_OF_ACTION[action],
    count = data.quorums?.[voters.length]?.[word];
  if (count) facts.push({ kind: "quorum", word, count, total: voters.length });
  return tell(facts);
}
