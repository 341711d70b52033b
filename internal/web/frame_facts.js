// Reads the facts of a step of the playground from its frame and the frame before it.
import { actionFact, lossFacts, needsRole, roleFacts, tell } from "./sentences.js";
import { isFolded, letter, nameOf, partOf } from "./session.js";

/** @typedef {import("./sentences.js").Fact} Fact */
/** @typedef {import("./session.js").Frame} Frame */
/** @typedef {import("./session.js").Message} Message */

/** The topics of receiving a message, and of sending it on a timer. @type {Record<string, string[]>} */
const TOPICS = {
  prepare: ["Admit", "Retransmit"],
  prepare_ok: ["PrimaryCommit", "Retransmit"],
  commit: ["ReceiveCommit", "Heartbeat"],
  pre_vote: ["PreVote", "PreVote"],
  start_view_change: ["ReceiveStartViewChange", "StartViewChange"],
  do_view_change: ["ReceiveVote", "StartViewChange"],
  start_view: ["ReceiveStartView", "Retransmit"],
  request_start_view: ["AnswerProbe", "Probe"],
  request_prepares: ["ServeRepair", "RepairPrepare"],
  repair_prepare: ["Admit", "Retransmit"],
};

/** These commands take one step. Any other may take thousands, so only its text is a fact. */
const ONE_STEP = /^(step|receive|lose|request|timeout|restart)\b/;

/** @type {(m: Message) => import("./sentences.js").Named} */
function named(m) {
  const hasOp = m.op > 0 || m.kind === "commit",
    hasView = !hasOp && !m.kind.startsWith("request_");
  return {
    name: nameOf(m.kind),
    part: partOf(m),
    op: hasOp ? m.op : undefined,
    ops: m.ops,
    view: hasView ? m.view : undefined,
  };
}

/** @type {(f: Frame) => Fact} */
function checkFact(f) {
  const [broken] = Object.keys(f.broken),
    last = f.output?.at(-1) ?? "";
  if (broken) return { kind: "violated", word: broken, topic: broken };
  if (last.startsWith("ok")) return { kind: "passes", topic: "CommitAgree" };
  return { kind: "fails", word: last.replace("FAILED: ", "") };
}

/** What a command has done that takes no step of a replica. @type {(f: Frame) => Fact} */
function commandFact(f) {
  const { command } = f,
    replicas = command.match(/(?<=\br)\d/g)?.map(Number) ?? [],
    [replica] = replicas;
  if (f.kind === "cluster") return { kind: "starts", count: f.replicas.length };
  if (f.kind === "check") return checkFact(f);
  if (f.kind === "crash") return { kind: "crashes", replica };
  if (f.kind === "cut") return { kind: "cut", replicas };
  if (f.kind === "mend") return { kind: "mended", replicas };
  if (f.kind === "heal") return { kind: "healed" };
  if (f.kind === "release") return { kind: "resumes", replica, topic: "WalkExecute" };
  if (/^hold r\d( machine)?$/.test(command)) return { kind: "pauses", replica, topic: "WalkExecute" };
  if (/^drop any to=r\d$/.test(command)) return { kind: "deaf", peer: replica };
  if (f.kind === "rot")
    return { kind: "LoseBody", replica, op: /op=(\d+)/.exec(command)?.[1], topic: "Corruption" };
  return { kind: "runs", word: command };
}

/** The timer on which a replica sends a message first, if it records no action. @type {Record<string, string>} */
const TIMER_OF_MESSAGE = {
  commit: "heartbeat",
  prepare: "retransmit",
  request_prepares: "repair",
  start_view_change: "repeat",
};

/**
 * The timer that has fired, where the step's events or messages determine it.
 * @type {(f: Frame, before: Frame, sent: Message[]) => string | undefined}
 */
function timerOf(f, before, sent) {
  const actions = (f.events ?? []).map((e) => e.action),
    { status } = before.replicas[f.replica];
  if (actions.includes("StartViewChange")) return "timeout";
  if (actions.some((action) => /^(SendDoViewChange|MergeVotes|BecomePrimary)$/.test(action))) return "tick";
  if (actions.length > 0) return undefined;
  if (sent[0].kind === "pre_vote") return "timeout";
  if (sent[0].kind === "request_start_view") return status === "recovering" ? "probe" : undefined;
  return TIMER_OF_MESSAGE[sent[0].kind];
}

/** A step of a state machine in which its replica records nothing. @type {(before: Frame, replica: number) => Fact} */
function executionFact(before, replica) {
  const { executed, base, log } = before.replicas[replica];
  return log[executed - base]?.body === "corrupt"
    ? { kind: "unreadable", replica, op: `${executed + 1}`, topic: "WalkExecute" }
    : { kind: "finishes", replica, topic: "WalkExecute" };
}

/**
 * What has set a step off: a message, a request, a timer or the state machine.
 * @type {(f: Frame, before: Frame, sent: Message[]) => Fact[]}
 */
function causeFacts(f, before, sent) {
  const { message: m, replica } = f,
    hasEvents = !!f.events?.length;
  /** @type {Fact[]} */
  const down = f.replicas[replica]?.up === false ? [{ kind: "down", peer: replica }] : [];
  if (m && f.kind === "receive" && down.length === 0) {
    const word = /\bcopy\b/.test(f.command) ? "copy" : undefined,
      topic = m.seal ? "Seal" : TOPICS[m.kind]?.[0];
    return [{ kind: "receives", replica, peer: m.from, message: named(m), word, topic }];
  }
  if (m) {
    const kind = f.kind === "blocked" || f.kind === "delayed" ? f.kind : "lost";
    return [{ kind, replicas: [m.from], peer: m.to, message: named(m) }, ...down];
  }
  if (f.kind === "request") {
    const numbers = [...f.requests.keys()].slice(before.requests.length),
      topic = "ClientRequest";
    const requests = numbers.map((i) => ({ request: letter(i + 1), peer: replica, topic }));
    return [...requests.map((fields) => ({ kind: "requests", ...fields })), ...down];
  }
  if (f.kind === "execute") return hasEvents ? [] : [executionFact(before, replica)];
  if (f.kind === "restart") return [];
  if (f.kind === "idle") return [{ kind: "idle", topic: "Network" }];
  if (!hasEvents && sent.length === 0) return [{ kind: "silent", replica, topic: "Network" }];
  const word = timerOf(f, before, sent);
  return [{ kind: "timer", replica, word, topic: TOPICS[sent[0]?.kind]?.[1] ?? "Network" }];
}

/**
 * Which case of its reason a refusal is, where the reason alone would mislead.
 * @type {(f: Frame, refusal: import("./sentences.js").Action) => string | undefined}
 */
function refusalDetail(f, { replica, args: { reason } }) {
  const { status, view } = f.replicas[replica],
    m = f.message,
    isEarlier = m !== undefined && m.view < view;
  if (reason === "stale" && isEarlier) return "earlier";
  if (reason === "stale" && m?.kind === "start_view") return "known";
  if (reason !== "not_primary" || m?.kind === "do_view_change") return undefined;
  if (m?.kind === "prepare_ok" && isEarlier) return "earlier";
  if (view % f.replicas.length !== replica || status === "normal") return undefined;
  return status === "recovering" ? "recovering" : "unstarted";
}

/** What the replicas have recorded. @type {(f: Frame) => Fact[]} */
function eventFacts(f) {
  // The actions that follow show that a prepare was admitted, and its class why it was refused.
  // Only the refusal of a prepare of a later view has a reason of its own.
  const told = (f.events ?? []).filter(
    ({ action, args }) =>
      !(action === "Admit" && /^(next|fill|newer_view)$/.test(args.class)) && args.reason !== "prepare",
  );
  return told.flatMap((e) => {
    const { status, view, logView, committed, base, log } = f.replicas[e.replica],
      primary = view % f.replicas.length,
      hasChosen = status === "view_change" && primary === e.replica && logView < view;
    const fact = actionFact(e, { view, hasChosen, lacksBody: false });
    const acknowledged = f.message?.kind === "prepare_ok" ? f.message.op : Infinity;
    if (e.args.reason === "unknown_op" && acknowledged <= committed) fact.op = `${acknowledged}`;
    if (e.action === "ClientRequest") fact.request = letter(Number(e.args.request));
    if (e.action === "Refuse") fact.detail = refusalDetail(f, e);
    const entry = log[Number(e.args.op) - base - 1],
      isStored = entry?.body === "stored" && entry.request === f.message?.request;
    // These classes depend on the replica's role alone, so they also cover a body that it has.
    if (isStored && /^(is_primary|not_normal|transferring)$/.test(e.args.class)) fact.detail = "stored";
    if (e.action === "Refuse" && f.message) fact.message = named(f.message);
    if (e.action === "Refuse" && f.kind === "request") fact.request = letter(f.requests.length);
    if (e.action === "Refuse" || e.action === "Admit") fact.topic = undefined;
    const next = base + log.length + 1;
    if (e.args.class === "gap" && next < Number(e.args.op))
      return [fact, { kind: "awaits", replica: e.replica, op: `${next}` }];
    const role = { status, view, primary, isVoter: true };
    return needsRole(e.action) && !(e.action === "Refuse" && fact.op)
      ? [fact, ...roleFacts(e.replica, role, f.replicas[primary].view)]
      : [fact];
  });
}

/** Whether a step gives a primary an acknowledgement that it counts. @type {(f: Frame) => boolean} */
const isAcknowledgement = (f) =>
  f.kind === "receive" &&
  f.message?.kind === "prepare_ok" &&
  f.replicas[f.message.to].up &&
  !f.events?.some((e) => e.action === "Refuse");

/**
 * Who has acknowledged the op of a PrepareOK so far. A primary counts itself once it has stored the
 * op, even if its copy becomes corrupt later.
 * @type {(frames: Frame[], at: number) => Fact[]}
 */
function acknowledgementFacts(frames, at) {
  const f = frames[at],
    m = f.message;
  if (!m || !isAcknowledgement(f)) return [];
  const past = frames.slice(0, at + 1);
  // A command of many steps may have delivered further ones.
  if (past.some((p) => !ONE_STEP.test(p.command) && commandFact(p).kind === "runs")) return [];
  const senders = past
    .filter((p) => isAcknowledgement(p) && p.message?.view === m.view && p.message.op === m.op)
    .map((p) => p.message?.from ?? m.from);
  const hasStored = past.some((p) => {
    const s = p.replicas[m.to];
    return s?.logView === m.view && s.log[m.op - s.base - 1]?.body === "stored";
  });
  const own = hasStored ? [m.to] : [];
  const replicas = [...new Set([...own, ...senders])].sort();
  const count = Math.ceil(f.replicas.length / 2),
    next = f.replicas[m.to].committed + 1,
    waits = replicas.length >= count && next < m.op;
  return [
    { kind: "acknowledged", op: `${m.op}`, replicas, count },
    ...(waits ? [{ kind: "uncommitted", op: `${next}`, peer: m.to }] : []),
  ];
}

/** @type {(s: import("./session.js").Replica) => string[]} */
const namesOf = ({ base, log }) => [...Array(base).fill(""), ...log.map((e) => letter(e.request))];

/** @type {(f: Frame, before: Frame) => Fact[]} */
const lostOpFacts = (f, before) =>
  f.events?.some((e) => e.action === "StallTruncate") // That action's own words name the op.
    ? []
    : f.replicas.flatMap((s, r) => lossFacts(r, namesOf(before.replicas[r]), namesOf(s)));

/** Equal messages to several replicas make one fact. @type {(sent: Message[]) => Fact[]} */
function sendFacts(sent) {
  /** @type {Map<string, Fact>} */
  const facts = new Map();
  for (const m of sent) {
    const message = named(m),
      key = JSON.stringify([m.from, message]),
      replicas = [...new Set([...(facts.get(key)?.replicas ?? []), m.to])];
    facts.set(key, { kind: "sends", replica: m.from, message, replicas });
  }
  return joinOps([...facts.values()]);
}

/** Messages that differ only in their op make one fact. @type {(sends: Fact[]) => Fact[]} */
function joinOps(sends) {
  /** @type {Map<string | Fact, Fact[]>} */
  const groups = new Map();
  for (const fact of sends) {
    const { replica, replicas, message: m } = fact,
      key = m?.op && m.name !== "Commit" ? `${replica} ${m.name} ${replicas}` : fact;
    groups.set(key, [...(groups.get(key) ?? []), fact]);
  }
  return [...groups.values()].map((group) => {
    const ops = group.map((fact) => fact.message?.op ?? 0).sort((a, b) => a - b);
    return ops.length === 1 ? group[0] : { ...group[0], kind: "sendsEach", ops };
  });
}

/** @type {(f: Frame, before: Frame) => Fact[]} */
const replyFacts = (f, before) =>
  (f.replies ?? []).map(({ id, from }) => {
    const kind = before.requests[id - 1] === "answered" ? "repliesAgain" : "replies",
      isRefused = f.requests[id - 1] === "refused";
    return { kind: isRefused ? "rejects" : kind, replica: from, request: letter(id) };
  });

/** A backup has stored an op, and has not acknowledged it. @type {(f: Frame, sent: Message[]) => Fact[]} */
function withholdingFacts(f, sent) {
  const replica = f.events?.find((e) => e.action === "ReceivePrepare")?.replica;
  if (replica === undefined || sent.some((m) => m.kind === "prepare_ok")) return [];
  const { base, log } = f.replicas[replica],
    gap = log.findIndex((entry) => entry.body !== "stored");
  const lacks = gap < 0 ? [] : [{ kind: "lacks", replica, op: `${base + gap + 1}` }];
  return [{ kind: "withholds", replica }, ...lacks];
}

/** A replica is asked only for bodies that it cannot read. @type {(f: Frame) => Fact[]} */
function unservedFacts({ kind, message: m, replicas }) {
  if (kind !== "receive" || !m?.ops || !replicas[m.to].up) return [];
  const { base, log } = replicas[m.to];
  const isCorrupt = (/** @type {number} */ op) => log[op - base - 1]?.body === "corrupt";
  return m.ops.every(isCorrupt) ? [{ kind: "cannotServe", replica: m.to, ops: m.ops }] : [];
}

/** @type {(f: Frame, before: Frame) => Fact[]} */
const sealFacts = (f, before) =>
  f.replicas.flatMap(({ sealed, view }, replica) =>
    sealed && !before.replicas[replica].sealed ? [{ kind: "sealed", replica, view, topic: "Seal" }] : [],
  );

/** The steps that Step has passed over on its way to this one. @type {(frames: Frame[], at: number) => Fact[]} */
function foldFacts(frames, at) {
  let count = 0;
  while (isFolded(frames, at - count - 1)) count++;
  return count > 0 ? [{ kind: "folded", count }] : [];
}

/** @type {(frames: Frame[], at: number) => Fact[]} */
function factsAt(frames, at) {
  const f = frames[at],
    before = frames[at - 1];
  if (!ONE_STEP.test(f.command)) return [commandFact(f)];
  const sent = f.flight.filter((m) => !before.flight.some((old) => old.id === m.id));
  const facts = [
    ...causeFacts(f, before, sent),
    ...eventFacts(f),
    ...acknowledgementFacts(frames, at),
    ...lostOpFacts(f, before),
    ...sealFacts(f, before),
    ...sendFacts(sent),
    ...withholdingFacts(f, sent),
    ...unservedFacts(f),
    ...replyFacts(f, before),
    ...foldFacts(frames, at),
  ];
  return facts.length > 0 ? facts : [{ kind: "runs", word: f.command }];
}

/** @type {(frames: Frame[], at: number) => import("./sentences.js").Sentence[]} */
export const sentencesAt = (frames, at) => tell(factsAt(frames, at));
