// Adds the messages that a trace implies but does not record. A trace lists steps, so it shows that
// a backup acknowledged an op, but not whether the acknowledgement arrived.

/**
 * @typedef {object} Step
 * @property {number} number from 1
 * @property {number} group
 * @property {number} replica
 * @property {string} action
 * @property {Record<string, string>} args
 * @property {number} view
 * @property {number[]} voters those of the view
 * @property {number} primary that of the view, or -1 if it has none
 * @property {string} status
 * @property {(op: string) => boolean} holds whether the replica has that body after the step
 * @property {(op: string) => boolean} acknowledges whether storing that op has sent a PrepareOK
 */
/**
 * @typedef {object} Arrow
 * @property {number} from a replica, or -1 for a client
 * @property {number} to
 * @property {number} sent a step, or 0 for a client's request
 * @property {number} received a step, or 0 if none received it
 * @property {string} text
 * @property {string} [fate] "inferred", "unused", "lost" or "spare"
 * @property {boolean} [blamed] whether it has a part in the failure of a counterexample
 */

/**
 * The Prepare or StartView on which a step acts, or "". A replica that has begun to write what a
 * message says has received it, even if that write never ends.
 * @type {(s: Step) => string}
 */
function usedBy({ action, args, view }) {
  if (action === "BeginAppend" || action === "ReceivePrepare") return `Prepare ${view} ${args.op}`;
  if (action === "BeginAdopt") return `StartView ${args.view ?? 0}`;
  return action === "ReceiveStartView" ? `StartView ${view}` : "";
}

/**
 * Reads the messages that a page's data records. A primary's own vote never travels, so it ends at
 * the merge that uses it.
 * @param {[number, number, number, number, string, boolean?, boolean?][]} messages
 * @param {Step[]} steps
 * @returns {Arrow[]}
 */
export const recordedArrows = (messages, steps) =>
  messages.map(([from, to, sent, received, text, blamed, spare]) => {
    const fate = spare ? "spare" : received > 0 || from === to || to < 0 ? undefined : "unused",
      arrow = { from, to, sent, received, text, blamed, fate };
    if (from !== to || !text.startsWith("DoViewChange")) return arrow;
    const merge = steps
      .slice(sent)
      .find((s) => s.action === "MergeVotes" && s.replica === to && s.view === steps[sent - 1].view);
    return { ...arrow, received: merge?.number ?? 0, text: text.replace("DoViewChange", "own vote") };
  });

/**
 * @param {Step[]} steps
 * @param {Arrow[]} recorded
 * @returns {Arrow[]} replies, acknowledgements, and the broadcasts that a replica never acted on
 */
export function impliedArrows(steps, recorded) {
  /** @type {Arrow[]} */
  const arrows = [];
  /** Acknowledgements that wait for their op's commit. @type {Map<string, Arrow[]>} */
  const waiting = new Map();
  /** The steps at which backups entered each view, and acknowledged its log. @type {Map<string, Step[]>} */
  const adopted = new Map();
  const known = new Set(recorded.map((m) => `${m.sent} ${m.to} ${m.text.split(" ")[0]}`));
  const opKey = (/** @type {Step} */ s) => `${s.group} ${s.view} ${s.args.op}`;
  /** The last step at which each replica acted on each message of a primary. */
  const last = new Map(steps.map((s) => [`${s.replica} ${s.group} ${usedBy(s)}`, s.number]));
  for (const s of steps) {
    const { primary } = s;
    if (primary < 0) continue;
    /** @type {(to: number, text: string, fate?: string) => Arrow} */
    const send = (to, text, fate) => {
      arrows.push({ from: s.replica, to, sent: s.number, received: 0, text, fate });
      return arrows[arrows.length - 1];
    };
    /** @type {(text: string, message: string) => void} */
    const broadcast = (text, message) => {
      for (const r of s.voters) {
        const acted = (last.get(`${r} ${s.group} ${message}`) ?? 0) > s.number,
          isRecorded = known.has(`${s.number} ${r} ${text.split(" ")[0]}`);
        if (r !== s.replica && !acted && !isRecorded) send(r, text, "lost");
      }
    };
    if (s.action === "ClientRequest") broadcast(`Prepare op=${s.args.op}`, `Prepare ${s.view} ${s.args.op}`);
    if (s.action === "BecomePrimary") broadcast(`StartView view=${s.view}`, `StartView ${s.view}`);
    if (
      s.action === "SendDoViewChange" &&
      s.replica !== primary &&
      !known.has(`${s.number} ${primary} DoViewChange`)
    ) {
      send(primary, `DoViewChange view=${s.view}`, "unused");
    }
    if (s.status !== "normal" || !s.voters.includes(s.replica)) continue; // No learner counts.
    if (/^(Walk|Pipeline)Execute$/.test(s.action) && s.replica === primary)
      send(-1, `Reply op=${s.args.op}`);
    if (
      /^(Receive|Repair)Prepare$/.test(s.action) &&
      s.replica !== primary &&
      s.acknowledges(s.args.op) &&
      !known.has(`${s.number} ${primary} PrepareOK`)
    ) {
      waiting.set(opKey(s), [
        ...(waiting.get(opKey(s)) ?? []),
        send(primary, `PrepareOK op=${s.args.op}`, "unused"),
      ]);
    }
    const view = `${s.group} ${s.view}`;
    if (s.action === "ReceiveStartView" || s.action === "Recover") {
      adopted.set(view, [...(adopted.get(view)?.filter((a) => a.replica !== s.replica) ?? []), s]);
    }
    if (s.action === "PrimaryCommit" && !s.args.quorum) {
      for (const a of adopted.get(view)?.filter((a) => a.holds(s.args.op)) ?? []) {
        Object.assign(send(s.replica, `PrepareOK op=${s.args.op}`, "inferred"), {
          from: a.replica,
          sent: a.number,
          received: s.number,
        });
      }
      for (const m of waiting.get(opKey(s)) ?? [])
        Object.assign(m, { received: s.number, fate: "inferred" });
      waiting.delete(opKey(s));
    }
  }
  return arrows;
}
