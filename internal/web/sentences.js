// Says in one sentence what a replica did. The topic selects the links beside the sentence.

/** @typedef {{replica: number, action: string, args: Record<string, string>}} Action */
/** @typedef {{text: string, topic: string}} Sentence */

/**
 * A mutant breaks the very rule that an action's name suggests, and a correct replica may hold a
 * message back. So a sentence names a message or a quorum only if these facts show it.
 * @typedef {object} Facts What a page knows of a step, and of the cluster after it.
 * @property {number} view the replica's
 * @property {number} primary that of the view
 * @property {number} quorum the size of a majority
 * @property {string} status the replica's
 * @property {(kind: string, op?: string) => boolean | undefined} sent whether the replica has sent
 *   such a message in this step, or undefined if the page cannot tell
 * @property {(op: string) => boolean} shows whether the page draws that op as stored at the replica
 * @property {(op: string) => number[] | undefined} holders the replicas that have stored that op,
 *   or undefined if the page may not know them all
 * @property {(replica: number, op: string) => string | undefined} [since] what has become of a
 *   holder's copy, unless it is still there
 * @property {() => number} entered how many replicas are known to have reached the view
 * @property {string} [message] what the replica received, if that is known
 */

/** @type {Record<string, string>} */
const ADMISSIONS = {
  next: "accepts OP as the next op of its log",
  fill: "accepts the missing body of OP",
  gap: "does not store OP, because it believes that earlier ops are missing",
  duplicate: "already has OP",
  storing: "is already storing OP",
  conflict: "refuses OP, because its log has another request there",
  old_view: "ignores OP, which comes from an older view",
  newer_view: "does not store OP, which comes from a view that it has not joined",
  not_normal: "ignores OP, because it is changing views or recovering",
  is_primary: "ignores OP, because it is the primary itself",
};

/** @type {Record<string, string>} */
const REFUSALS = {
  not_primary: "it is not the primary of that view",
  unknown_op: "that op no longer waits for a quorum",
  stale: "the message is out of date",
  newer: "the message is from a view that it has not joined",
  status: "its status has no use for the message",
  unsolicited: "the message answers no probe that it is waiting on",
  repeated: "it already has that vote",
  in_transition: "it is storing a new view",
  divergence: "that log lacks a committed op",
  prepare: "it cannot store that op now",
  queue_full: "too many requests are waiting",
};

/** @type {(table: Record<string, string>, key: string) => string | undefined} */
const lookUp = (table, key) => (Object.hasOwn(table, key) ? table[key] : undefined);

/** [0, 2] as "r0 and r2". @type {(replicas: (number | string)[]) => string} */
const listed = (replicas) => new Intl.ListFormat("en").format(replicas.map((r) => `r${r}`));

/**
 * Chooses words by whether a step has sent a message. It has none if that is unknown.
 * @type {(sent: boolean | undefined, yes: string, no?: string) => string}
 */
const ifSent = (sent, yes, no = "") => (sent === undefined ? "" : sent ? yes : no);

/** @type {(r: string, op: string, facts: Facts) => string} */
function commitText(r, op, { holders, quorum, since }) {
  const stored = holders(op);
  if (!stored) return `${r} commits op ${op}.`;
  const gone = stored.filter((holder) => since?.(holder, op));
  if (stored.length - gone.length >= quorum)
    return `A quorum has stored op ${op}, so ${r} commits it.`;
  if (stored.length >= quorum) {
    const fates = gone.map((holder) => `r${holder} ${since?.(holder, op)}`).join(", and ");
    return `${r} commits op ${op}, which ${listed(stored)} had stored. Since then, ${fates}.`;
  }
  const who =
    stored.length === 0 ? "no replica has" : `only ${listed(stored)} ${stored.length > 1 ? "have" : "has"}`;
  return `${r} commits op ${op}, although ${who} stored it, which is fewer than a majority.`;
}

/** @type {(e: Action, facts: Facts) => Record<string, string>} */
function normalTexts({ replica, args }, facts) {
  const { sent, shows, message } = facts;
  const r = `r${replica}`,
    op = args.op ? `op ${args.op}` : "an op";
  const acknowledged = sent("PrepareOK", args.op),
    reply = ifSent(sent("Reply", args.op), " and replies to the client");
  const admission = (lookUp(ADMISSIONS, args.class) ?? "classifies OP").replace("OP", () => op);
  return {
    ClientRequest:
      `${r} numbers ${message ?? "a request"} as ${op}` +
      `${ifSent(sent("Prepare", args.op), " and sends it to the backups in a Prepare")}.`,
    PrimaryStore: shows(args.op)
      ? `${r} has stored its own copy of ${op}.`
      : `${r} finishes a write of ${op}.`,
    ReceivePrepare:
      `${r} ${shows(args.op) ? "stores" : "receives"} ${op}` +
      `${ifSent(acknowledged, " and acknowledges it with PrepareOK", ", but does not acknowledge it yet")}.`,
    PrimaryCommit: args.op ? commitText(r, args.op, facts) : `${r} commits an op.`,
    ReceiveCommit: `${r} learns that the log is committed up to op ${args.commit ?? 0}.`,
    WalkExecute: `${r} executes ${op}${reply}.`,
    PipelineExecute: `${r} executes ${op} from its pipeline${reply}.`,
    StallTruncate: `${r} takes its waiting commit walk for a fault, and deletes ${op} from its log.`,
    RepairPrepare:
      facts.status === "view_change" && replica === facts.primary
        ? `${r} receives the body of ${op} for the log that it has chosen. That log is not its own yet.`
        : shows(args.op)
          ? `${r} receives the missing body of ${op} and stores it.`
          : `${r} receives a body for ${op}, which its present log does not show.`,
    Admit: `${r} ${admission}${ifSent(args.class === "duplicate" && acknowledged, ", and acknowledges it again")}.`,
    Acknowledge: `${r} sends a PrepareOK for ${op}.`,
  };
}

/** @type {(e: Action, facts: Facts) => Record<string, string>} */
function viewTexts({ replica, args }, { view, primary, quorum, status, sent, entered }) {
  const r = `r${replica}`,
    announced = sent("StartViewChange");
  const cause = Number(args.epoch) > 0 ? `enters epoch ${args.epoch} or times out,` : "times out";
  const role = args.voters && !args.voters.includes(`${replica}`) ? "learner" : "backup";
  const voters = listed(args.quorum?.match(/\d+/g) ?? []);
  const vote =
    replica === primary
      ? ": it counts its own log"
      : ifSent(sent("DoViewChange"), `: it sends its log to r${primary} in a DoViewChange`);
  return {
    StartViewChange:
      `${r} ${cause} and ` +
      (announced ? `asks for view ${view} with StartViewChange.` : `enters view ${view}.`),
    ReceiveStartViewChange:
      `${r} hears of view ${view} and leaves its old view.` +
      ifSent(announced, " It tells the others.", " It tells no other replica."),
    SendDoViewChange:
      `${entered() >= quorum ? "A quorum has left the old view, so " : ""}` +
      `${r} votes in view ${view}${vote}.`,
    MergeVotes: `${r} chooses the log of view ${view}${voters && ` from the votes of ${voters}`}.`,
    BecomePrimary:
      `${r} becomes the primary of view ${view}` +
      `${ifSent(sent("StartView"), " and sends its log in a StartView")}.`,
    ReceiveStartView: `${r} adopts the log of view ${view} and becomes a ${role} of r${primary}.`,
    Restart:
      `${r} restarts in view ${view} with the log on its disk` +
      `${status === "recovering" ? ", and must recover" : ""}.`,
    AnswerProbe: `${r} answers the probe${args.to ? ` of r${args.to}` : ""} with its log.`,
    Recover: `${r} adopts the log that answers its probe, and is a ${role} of view ${view} again.`,
  };
}

/** @type {(e: Action, facts: Facts) => Sentence} */
export function sentenceOf(e, facts) {
  const { args } = e,
    { view, message } = facts;
  const r = `r${e.replica}`,
    op = args.op ? `op ${args.op}` : "an op";
  /** @type {Record<string, string>} */
  const texts = {
    ...normalTexts(e, facts),
    ...viewTexts(e, facts),
    Refuse: `${r} ignores ${message ?? "a message"}: ${lookUp(REFUSALS, args.reason) ?? args.reason ?? "no reason"}.`,
    Read: `${r} answers a read.`,
    TakeCheckpoint: `${r} takes a checkpoint at ${op}.`,
    StartTransfer: `${r} begins to fetch the checkpoint at ${op} from a peer.`,
    ResumeTransfer: `${r} continues to fetch the checkpoint at ${op}.`,
    AbandonTransfer: `${r} stops fetching the checkpoint at ${op}.`,
    Install: `${r} installs the checkpoint at ${op}.`,
    RaiseHead: `${r} extends its log to ${op} with the headers of a StartView.`,
    RepairHeader: `${r} receives the missing header of ${op}.`,
    Create: `${r} boots for the first time, with an empty log.`,
    BeginAppend: `${r} begins to write ${op}.`,
    DropAppends: `${r} has no space, and gives up the ops that it was writing.`,
    BeginExecute: `${r} gives ${op} to its state machine.`,
    BeginFill: `${r} begins to write the missing body of ${op}.`,
    RefuseFill: `${r} has no space for the body of ${op}.`,
    BeginViewChange: `${r} begins to write view ${args.view} to its disk.`,
    BeginSeal: `${r} asks those that have announced view ${view} whether they are still in it.`,
    ConfirmSeal: `${r} answers that it is still in view ${view}.`,
    Seal: `${r} seals view ${view}. The replicas may now vote.`,
    Abstain: `${r} has lost its disk, and sends a blank vote for view ${args.view}.`,
    BeginLead: `${r} begins to write the log that it has chosen for view ${view}.`,
    BeginAdopt: `${r} accepts a StartView of view ${args.view ?? 0}, and begins to write its log.`,
    ConfirmToWiped: `${r} tells r${args.to}, which has a new disk, that it is still in view ${view}.`,
    ReceiveRead: `${r} receives a read, and asks the others to confirm its view.`,
    ConfirmReads: `${r} confirms that it is still in view ${view}.`,
    Damage: `A fault strikes the disk of ${r}.`,
    LoseBody: `${r} finds that it can no longer read the body of ${op}.`,
    Wipe: `${r} gets a new, empty disk.`,
    State: `${r} reports its state in view ${view}.`,
  };
  return { text: lookUp(texts, e.action) ?? `${r} records ${e.action}.`, topic: e.action };
}
