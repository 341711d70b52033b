// Says in one sentence what a replica did. The topic selects the links beside the sentence.

/** @typedef {{replica: number, action: string, args: Record<string, string>}} Action */
/** @typedef {{text: string, topic: string}} Sentence */

/** @type {Record<string, string>} */
const ADMISSIONS = {
  next: "accepts OP as the next op of its log",
  fill: "accepts the missing body of OP",
  gap: "does not store OP, because it believes that earlier ops are missing",
  duplicate: "already has OP, so it only acknowledges it again",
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

/** "{0,2}" as "r0 and r2". @type {(set: string) => string} */
const members = (set) =>
  new Intl.ListFormat("en").format((set.match(/\d+/g) ?? []).map((r) => `r${r}`));

/**
 * @param {Action} e
 * @param {number} view the replica's view after the action
 * @param {number} leader the primary of that view
 * @param {string} [message] what the replica received, if that is known
 * @returns {Sentence}
 */
export function sentenceOf(e, view, leader, message) {
  const { args } = e,
    r = `r${e.replica}`,
    op = args.op ? `op ${args.op}` : "an op";
  const primary = `r${leader}`,
    leads = r === primary;
  const cause = Number(args.epoch) > 0 ? `enters epoch ${args.epoch} or times out,` : "times out";
  const role = args.voters && !args.voters.includes(`${e.replica}`) ? "learner" : "backup";
  /** @type {Record<string, string>} */
  const texts = {
    ClientRequest: `${r} numbers ${message ?? "a request"} as ${op} and sends it to the backups in a Prepare.`,
    PrimaryStore: `${r} has stored its own copy of ${op}, which it sent earlier.`,
    ReceivePrepare: `${r} stores ${op} and acknowledges it with PrepareOK.`,
    PrimaryCommit: `A quorum has stored ${op}, so ${r} commits it.`,
    ReceiveCommit: `${r} learns that the log is committed up to op ${args.commit ?? 0}.`,
    WalkExecute: `${r} executes ${op}${leads ? " and replies to the client" : ""}.`,
    PipelineExecute: `${r} executes ${op} from its pipeline and replies to the client.`,
    StallTruncate: `${r} takes its waiting commit walk for a fault, and deletes ${op} from its log.`,
    RepairPrepare: `${r} receives the missing body of ${op} and stores it.`,
    StartViewChange: `${r} ${cause} and asks for view ${view} with StartViewChange.`,
    ReceiveStartViewChange: `${r} hears of view ${view}, leaves its old view and tells the others.`,
    SendDoViewChange:
      `A quorum has left the old view, so ${r} votes in view ${view}: it ` +
      (leads ? "counts its own log." : `sends its log to ${primary} in a DoViewChange.`),
    MergeVotes:
      `${r} chooses the log of view ${view} from the votes of ` +
      `${members(args.quorum ?? "") || "a quorum"}.`,
    BecomePrimary: `${r} becomes the primary of view ${view} and sends its log in a StartView.`,
    ReceiveStartView: `${r} adopts the log of view ${view} and becomes a ${role} of ${primary}.`,
    Restart: `${r} restarts in view ${view} with the log on its disk, and must recover.`,
    AnswerProbe: `${r} answers the probe${args.to ? ` of r${args.to}` : ""} with its log.`,
    Recover: `${r} adopts the log that answers its probe, and is a ${role} of view ${view} again.`,
    Admit: `${r} ${(lookUp(ADMISSIONS, args.class) ?? "classifies OP").replace("OP", () => op)}.`,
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
    Acknowledge: `${r} sends a PrepareOK for ${op}.`,
    BeginExecute: `${r} gives ${op} to its state machine.`,
    BeginFill: `${r} begins to write the missing body of ${op}.`,
    RefuseFill: `${r} has no space for the body of ${op}.`,
    BeginViewChange: `${r} begins to write view ${args.view} to its disk.`,
    BeginSeal: `${r} asks those that have announced view ${view} whether they are still in it.`,
    ConfirmSeal: `${r} answers that it is still in view ${view}.`,
    Seal: `A quorum has answered, so ${r} seals view ${view}. The replicas may now vote.`,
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
