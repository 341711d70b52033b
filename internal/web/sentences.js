// Turns the facts of a step into sentences. Both pages get every sentence about a step from tell,
// which has no input but facts, and facts_test.go compares each fact with the states before and
// after its step. So the words of a fact must say nothing that its test does not check: no cause,
// no purpose, and no rule of the protocol, which a mutant may break.

/** @typedef {{replica: number, action: string, args: Record<string, string>}} Action */
/**
 * @typedef {object} Named What a sentence says of a message.
 * @property {string} name such as PrepareOK
 * @property {number} [view]
 * @property {number} [op]
 * @property {number[]} [ops] those that it asks for
 * @property {string} [part] what tells it from others of its name, such as "seal question"
 */
/**
 * @typedef {object} Fact Each kind uses only some of the fields.
 * @property {string} kind a key of ACTIONS, DEEDS or STATEMENTS
 * @property {string} [topic] selects the links beside the sentence
 * @property {number} [replica] the subject of an action or a deed
 * @property {number} [peer] the other replica
 * @property {number[]} [replicas] the receivers, the holders or the voters
 * @property {string} [op] as text, because a trace may use all 64 bits
 * @property {number[]} [ops]
 * @property {number} [view]
 * @property {number} [count]
 * @property {number} [total] that of which count is a part
 * @property {string} [request] its letter
 * @property {string[]} [entries] the names of the log entries from op on
 * @property {string} [word] a role, a reason, a timer, or the text of a command or of a failure
 * @property {string} [detail] a key of DETAILS, or "stored" for a prepare that its receiver has
 * @property {Named} [message]
 */
/** @typedef {{text: string, topic: string, facts: Fact[]}} Sentence */
/** @typedef {Record<string, (fact: Fact) => string>} Words */

/** [0, 2] as "r0 and r2". @type {(replicas?: number[]) => string} */
const listed = (replicas = []) => new Intl.ListFormat("en").format(replicas.map((r) => `r${r}`));
/** @type {(fact: Fact, one: string, several: string) => string} */
const byNumber = ({ replicas }, one, several) => (replicas?.length === 1 ? one : several);
/** @type {(fact: Fact) => string} */
const opOf = ({ op }) => (op ? `op ${op}` : "an op");
/** @type {(fact: Fact) => string} */
const toPeer = ({ peer }) => (peer === undefined ? "" : ` to r${peer}`);

/** [1, 2, 3, 5] as "ops 1 to 3 and 5". @type {(ops?: number[]) => string} */
export function opsText(ops = []) {
  const firsts = ops.filter((op) => !ops.includes(op - 1)),
    lasts = ops.filter((op) => !ops.includes(op + 1));
  const ranges = firsts.map((op, i) => (op === lasts[i] ? `${op}` : `${op} to ${lasts[i]}`));
  return `${ops.length === 1 ? "op" : "ops"} ${new Intl.ListFormat("en").format(ranges)}`;
}

/** @type {(fact: Fact) => string} */
function messageOf({ message: m }) {
  const name = m?.part ? `${m.name} (${m.part})` : `${m?.name}`;
  if (m?.ops) return `${name} for ${opsText(m.ops)}`;
  if (m?.op !== undefined) return `${name} ${m.name === "Commit" ? "up to" : "for"} op ${m.op}`;
  return m?.view === undefined ? name : `${name} for view ${m.view}`;
}

/** @type {(fact: Fact) => string} */
function sharedLogOf(fact) {
  const voters = listed(fact.replicas);
  return byNumber(fact, `the log of ${voters}`, `the log that ${voters} share`);
}

/**
 * What the reasons of impl/vsr/refusal.go say. The role that follows a refusal says all of those
 * that are empty here.
 * @type {Record<string, string>}
 */
const REASONS = {
  cluster: "it is of another cluster",
  group: "it is of another group",
  sender: "its sender is not the one that may send it",
  command: "the protocol has no handler for it",
  in_transition: "a change of view or log is not on disk yet",
  not_primary: "it is meant for the primary of its view",
  queue_full: "the queue of requests is full",
  too_large: "it is too large",
  operation: "its operation is not for the log",
  under_way: "that request is already under way",
  stale: "it is out of date",
  newer: "it is of a later view",
  status: "",
  unknown_op: "nothing waits for the op that it names",
  prepare: "",
  unsolicited: "no open request matches it",
  repeated: "it has arrived before",
  broken_log: "its log is not well formed",
  divergence: "its log lacks a committed op",
  too_long: "it has too many uncommitted ops",
  too_many_reads: "too many reads are waiting",
  view_changed: "its view has ended",
  other_round: "it answers another question",
  wiped: "the replica has lost its disk",
};

/** What a replica's state adds to a reason that covers several cases. @type {Words} */
const DETAILS = {
  earlier: () => "it is of an earlier view",
  unstarted: (f) => `view ${f.view} has not started`,
  recovering: () => "a recovering replica does not act as the primary",
  known: (f) => `it adds nothing to the log that r${f.replica} has in view ${f.view}`,
};

/** What a replica does with a prepare, by its class in impl/vsr/classify.go. @type {Words} */
const CLASSES = {
  next: (f) => `accepts ${opOf(f)} as the next of its log`,
  fill: (f) => `accepts the missing body of ${opOf(f)}`,
  gap: (f) => `does not store ${opOf(f)} now`,
  duplicate: (f) => `already stores ${opOf(f)}`,
  storing: (f) => `is already writing ${opOf(f)}`,
  conflict: (f) => `does not store ${opOf(f)}, which does not fit its log`,
  old_view: (f) => `does not store ${opOf(f)}, which is of an earlier view`,
  newer_view: (f) => `does not store ${opOf(f)}, which is of a later view`,
  not_normal: (f) => `does not store ${opOf(f)} outside normal operation`,
  is_primary: (f) => `does not store ${opOf(f)}, being the primary`,
  transferring: (f) => `does not store ${opOf(f)} while it installs a checkpoint`,
  released: (f) => `has already committed and discarded ${opOf(f)}`,
};

/** What has set off a step in which time has passed. @type {Record<string, string>} */
const TIMERS = {
  heartbeat: "acts on its heartbeat timer",
  retransmit: "acts on its retransmission timer",
  repair: "acts on its repair timer",
  probe: "acts on its probe timer",
  repeat: "acts on the timer that repeats a view change",
  timeout: "times out",
  tick: "goes on with the view change at its next tick",
};

/** A trace may have any text as a key. @type {<T>(table: Record<string, T>, key?: string) => T | undefined} */
const lookUp = (table, key = "") => (Object.hasOwn(table, key) ? table[key] : undefined);

/** @type {(fact: Fact) => string} */
function refusalOf(fact) {
  const what = fact.message || fact.request ? "it" : "an input",
    recorded = fact.word && `the recorded reason is "${fact.word}"`;
  const reason = fact.op
    ? `op ${fact.op} is already committed`
    : (lookUp(DETAILS, fact.detail)?.(fact) ?? lookUp(REASONS, fact.word) ?? recorded);
  return reason ? `refuses ${what}: ${reason}` : `refuses ${what}`;
}

/** @type {(fact: Fact) => string} */
function lostOpsOf({ op, entries = [] }) {
  const ops = entries.length === 1 ? `op ${op}` : `ops ${op} to ${Number(op) + entries.length - 1}`;
  return `${ops} (${new Intl.ListFormat("en").format(entries)})`;
}

/** The actions that a replica records, by their names in a trace. @type {Words} */
const ACTIONS = {
  ClientRequest: (f) => `numbers ${f.request ? `request ${f.request}` : "a request"} as ${opOf(f)}`,
  BeginAppend: (f) => `begins to write ${opOf(f)}`,
  PrimaryStore: (f) => `stores its own copy of ${opOf(f)}`,
  ReceivePrepare: (f) =>
    f.word === "header" ? `takes only the header of ${opOf(f)}` : `stores ${opOf(f)}`,
  DropAppends: () => "gives up the ops that it was writing",
  Acknowledge: (f) => `acknowledges ${opOf(f)}`,
  PrimaryCommit: (f) => `commits ${opOf(f)}`,
  ReceiveCommit: (f) => `learns that the log is committed up to op ${f.op ?? 0}`,
  BeginExecute: (f) => `gives ${opOf(f)} to its state machine`,
  WalkExecute: (f) => `executes ${opOf(f)}`,
  PipelineExecute: (f) => `executes ${opOf(f)} from its pipeline`,
  StallTruncate: (f) => `deletes ${opOf(f)} from its log`,
  BeginFill: (f) => `begins to write the body of ${opOf(f)}`,
  RepairPrepare: (f) =>
    `stores the body of ${opOf(f)}` +
    (f.word === "chosen" ? " for the log that it has chosen, which is not its own yet" : ""),
  RefuseFill: (f) => `gives up writing the body of ${opOf(f)}`,
  RepairHeader: (f) => `receives the header of ${opOf(f)}`,
  RepairHeaders: () => "receives earlier headers of its log",
  RaiseHead: (f) => `extends its log to ${opOf(f)}`,
  Admit: (f) =>
    lookUp(CLASSES, f.detail === "stored" ? "duplicate" : f.word)?.(f) ??
    `classifies ${opOf(f)} as "${f.word}"`,
  Refuse: refusalOf,
  ReceiveRead: () => "receives a read",
  ConfirmReads: (f) => `confirms for a read that it is in view ${f.view}`,
  Read: () => "answers a read",
  BeginViewChange: (f) => `begins to write view ${f.view} to its disk`,
  StartViewChange: (f) => `leaves its view for view ${f.view}`,
  ReceiveStartViewChange: (f) => `follows another replica into view ${f.view}`,
  BeginSeal: (f) => `begins a question for the seal of view ${f.view}`,
  ConfirmSeal: (f) => `confirms${toPeer(f)} that it is still in view ${f.view}`,
  Seal: (f) => `seals view ${f.view}`,
  SendDoViewChange: (f) => `votes in view ${f.view}`,
  Abstain: (f) => `sends a blank vote for view ${f.view}`,
  MergeVotes: (f) =>
    `chooses the log of view ${f.view}` +
    (f.replicas ? ` from the ${byNumber(f, "vote", "votes")} of ${listed(f.replicas)}` : ""),
  BeginAdoptMerged: (f) => `begins to write the headers that it has chosen for view ${f.view}`,
  AdoptMerged: (f) => `takes the log that it has chosen for view ${f.view} as its own`,
  BeginLead: (f) => `begins to write the log that it has chosen for view ${f.view}`,
  BecomePrimary: (f) => `starts view ${f.view}`,
  BeginAdopt: (f) => `begins to write the log of view ${f.view}`,
  ReceiveStartView: (f) => `adopts the log of view ${f.view}`,
  BeginEpoch: (f) => `begins to write view ${f.view}, which follows a change of voters`,
  EnterEpoch: (f) => `enters view ${f.view}, which follows a change of voters`,
  TakeCheckpoint: (f) => `takes a checkpoint at ${opOf(f)}`,
  StartTransfer: (f) => `begins to fetch the checkpoint at ${opOf(f)}`,
  ResumeTransfer: (f) => `continues to fetch the checkpoint at ${opOf(f)}`,
  AbandonTransfer: () => "stops fetching a checkpoint",
  BeginInstall: (f) => `begins to install the checkpoint at ${opOf(f)}`,
  Install: (f) => `installs the checkpoint at ${opOf(f)}`,
  Create: () => "boots from a newly formatted disk",
  Restart: () => "restarts",
  AnswerProbe: (f) => `answers a probe${f.peer === undefined ? "" : ` of r${f.peer}`}`,
  Recover: (f) => `recovers with the log of view ${f.view}`,
  ConfirmToWiped: (f) => `confirms${toPeer(f)} that it is still in view ${f.view}`,
  Damage: () => "suffers a fault of its disk",
  LoseBody: (f) => `can no longer read the body of ${opOf(f)}`,
  Wipe: () => "gets an empty disk",
  State: (f) => `reports its state in view ${f.view}`,
};

/** What else a replica does in a step, or is after it. @type {Words} */
const DEEDS = {
  receives: (f) => `receives a ${f.word ? `${f.word} of a ` : ""}${messageOf(f)} from r${f.peer}`,
  sends: (f) => `sends a ${messageOf(f)}${f.replicas ? ` to ${listed(f.replicas)}` : ""}`,
  sendsEach: (f) => `sends ${listed(f.replicas)} a ${f.message?.name} for each of ${opsText(f.ops)}`,
  silent: () => "sends no message",
  withholds: () => "sends no PrepareOK",
  cannotServe: (f) => `sends no answer, because its copy of ${opsText(f.ops)} is corrupt`,
  lacks: (f) => `lacks the body of ${opOf(f)}`,
  replies: (f) => `replies to request ${f.request}`,
  repliesAgain: (f) => `replies to request ${f.request}, which was answered before`,
  rejects: (f) => `tells the client that request ${f.request} is refused`,
  timer: (f) => lookUp(TIMERS, f.word) ?? "acts on a timer",
  loses: (f) => `no longer has ${lostOpsOf(f)} in its log`,
  awaits: (f) => `does not have ${opOf(f)} yet`,
  finishes: () => "hears that its state machine has finished an op",
  unreadable: (f) => `cannot read the body of ${opOf(f)}, and does not execute it`,
  sealed: (f) => `now knows that view ${f.view} is sealed`,
  leads: (f) => `is the primary of view ${f.view}`,
  follows: (f) => `is a ${f.word} of r${f.peer} in view ${f.view}`,
  serves: (f) => `is a ${f.word} in view ${f.view}`,
  changes: (f) => `is changing to view ${f.view}`,
  recovers: (f) => `is recovering in view ${f.view}`,
  crashes: () => "crashes",
  pauses: () => "pauses its state machine",
  resumes: () => "lets its state machine run",
  records: (f) => `records ${f.word}`,
};

/** Facts that are a sentence of their own. @type {Words} */
const STATEMENTS = {
  starts: (f) => `All ${f.count} replicas start in view 0 with empty logs, and r0 is the primary`,
  runs: (f) => `The scenario runs "${f.word}"`,
  requests: (f) => `The client sends request ${f.request} to r${f.peer}`,
  down: (f) => `r${f.peer} is down`,
  lost: (f) => `A ${messageOf(f)} from r${f.replicas?.[0]} to r${f.peer} is lost`,
  blocked: (f) => `${STATEMENTS.lost(f)} on a broken link`,
  delayed: (f) => `A ${messageOf(f)} from r${f.replicas?.[0]} to r${f.peer} is held back`,
  cut: (f) => `The link between ${listed(f.replicas)} now loses every message`,
  mended: (f) => `The link between ${listed(f.replicas)} is no longer cut`,
  deaf: (f) => `The network now loses every message to r${f.peer}`,
  healed: () => "The network stops losing messages",
  idle: () => "Time passes, and no message is sent",
  folded: (f) =>
    `The ${f.count === 1 ? "step" : `${f.count} steps`} before this one delivered or lost ` +
    `${f.count === 1 ? "a StartViewChange" : "StartViewChange messages"} too`,
  passes: () => "✓ The check passes, and no invariant is violated",
  fails: (f) => `✕ The check fails: ${f.word}`,
  violated: (f) => `✕ The run has violated the invariant ${f.word}`,
  // Other logs may have another entry with the same op number.
  holders: (f) =>
    f.replicas?.length
      ? `That entry is stored in the ${byNumber(f, "log", "logs")} of ${listed(f.replicas)} only`
      : "That entry is stored in no log",
  formerHolders: (f) => `${listed(f.replicas)} had it earlier`,
  learners: (f) =>
    `${listed(f.replicas)} ${byNumber(f, "is no voter", "are no voters")} in view ${f.view}`,
  quorum: (f) => `The protocol's ${f.word} quorum is ${f.count} of the ${f.total} voters`,
  acknowledged: (f) =>
    `Op ${f.op} needs ${f.count} acknowledgements, and has ${f.replicas?.length}: ` +
    `from ${listed(f.replicas)}`,
  uncommitted: (f) => `r${f.peer} has not committed op ${f.op} yet`,
  behind: (f) => `That view belongs to r${f.peer}, which is in view ${f.view}`,
  tie: (f) => `These ${f.count} votes have the same log view and length, so they tie`,
  longestWins: (f) =>
    `These ${f.count} votes have log view ${f.view}, and the longest log wins: ${sharedLogOf(f)}`,
  latestWins: (f) =>
    `The winner is ${sharedLogOf(f)}: of these ${f.count} votes it has the latest log view, ${f.view}`,
  olderWins: (f) =>
    `The winner is ${sharedLogOf(f)}: of these ${f.count} votes it is the longest, of log view ${f.view}`,
  unused: (f) =>
    `The ${byNumber(f, "vote", "votes")} of ${listed(f.replicas)} had arrived too, and ` +
    `${byNumber(f, "is", "are")} not used`,
  longer: (f) => `The log of r${f.peer} is longer`,
  later: (f) => `The log of r${f.peer} has a later log view, ${f.view}`,
  dropped: (f) => `Op ${f.op} is dropped`,
  kept: (f) => `The chosen log keeps every op of that log, up to op ${f.op}`,
  bodiless: (f) => `None of these votes has the body of op ${f.op}`,
  nacks: (f) =>
    f.replicas?.length
      ? `${listed(f.replicas)} ${byNumber(f, "nacks", "nack")} op ${f.op}`
      : `None of them nacks op ${f.op}`,
};

/**
 * The fact of an action that a replica has recorded. after is that replica's state after the step.
 * hasChosen says that it is the primary of a view whose log it has not taken as its own yet.
 * @type {(e: Action, after: {view: number, hasChosen: boolean, lacksBody: boolean}) => Fact}
 */
export function actionFact({ replica, action, args }, { view, hasChosen, lacksBody }) {
  if (!Object.hasOwn(ACTIONS, action)) return { kind: "records", replica, word: action };
  /** @type {Record<string, string | undefined>} */
  const words = {
    Admit: args.class,
    Refuse: args.reason,
    ReceivePrepare: lacksBody ? "header" : undefined,
    RepairPrepare: hasChosen ? "chosen" : undefined,
  };
  const isOfAnotherView = /^(Begin(ViewChange|Adopt|Epoch)|Abstain)$/.test(action);
  return {
    kind: action,
    topic: action,
    replica,
    op: action === "ReceiveCommit" ? args.commit : args.op,
    view: isOfAnotherView ? Number(args.view ?? 0) : view,
    peer: args.to ? Number(args.to) : undefined,
    replicas: args.quorum?.match(/\d+/g)?.map(Number),
    word: words[action],
  };
}

/**
 * The ops that a log has lost. Both logs name their entries from op 1 on; an unknown name is empty.
 * @type {(replica: number, before: string[], after: string[]) => Fact[]}
 */
export function lossFacts(replica, before, after) {
  const first = before.findIndex((name, i) => name && after[i] !== "" && after[i] !== name);
  return first < 0 ? [] : [{ kind: "loses", replica, op: `${first + 1}`, entries: before.slice(first) }];
}

/** Whether an action leaves the reader asking what its replica now is. @type {(action: string) => boolean} */
export const needsRole = (action) =>
  /^(BecomePrimary|ReceiveStartView|Recover|Restart|Refuse)$/.test(action);

/**
 * The role of a replica, unless its status is unknown or its view has no primary.
 * @param {number} replica
 * @param {{status: string, view: number, primary: number, isVoter: boolean}} state
 * @param {number} [viewOfPrimary] the view in which that primary is, if it is known
 * @returns {Fact[]}
 */
export function roleFacts(replica, { status, view, primary, isVoter }, viewOfPrimary = view) {
  if (status === "view_change") return [{ kind: "changes", replica, view }];
  if (status === "recovering") return [{ kind: "recovers", replica, view }];
  if (status !== "normal" || primary < 0) return [];
  if (replica === primary) return [{ kind: "leads", replica, view }];
  const word = isVoter ? "backup" : "learner";
  if (viewOfPrimary >= view) return [{ kind: "follows", replica, view, peer: primary, word }];
  return [
    { kind: "serves", replica, view, word },
    { kind: "behind", peer: primary, view: viewOfPrimary },
  ];
}

/** Two successive facts about one replica share a sentence. @type {(facts: Fact[]) => Sentence[]} */
export function tell(facts) {
  /** @type {Fact[][]} */
  const groups = [];
  for (const fact of facts) {
    const last = groups.at(-1);
    // The reason of a refusal ends its sentence.
    const hasRoom = last?.length === 1 && last[0].kind !== "Refuse";
    if (hasRoom && fact.replica !== undefined && fact.replica === last[0].replica) last.push(fact);
    else groups.push([fact]);
  }
  return groups.map((group, i) => {
    const { replica, kind } = group[0],
      topic = group.findLast((f) => f.topic)?.topic ?? "";
    if (replica === undefined) return { text: `${STATEMENTS[kind](group[0])}.`, topic, facts: group };
    const before = groups[i - 1]?.at(-1);
    const subject = before?.replica === replica && before.kind !== "Refuse" ? "It" : `r${replica}`,
      deeds = group.map((f) => (ACTIONS[f.kind] ?? DEEDS[f.kind])(f));
    const and = deeds[0].includes(",") ? ", and " : " and ";
    return { text: `${subject} ${deeds.join(and)}.`, topic, facts: group };
  });
}

/** @type {(sentences: Sentence[]) => string} */
export const textOf = (sentences) => sentences.map((s) => s.text).join(" ");
