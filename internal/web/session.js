// A session is a scenario. The engine runs it from the start and returns a frame for each step.
import { sentenceOf } from "./sentences.js";

/** @typedef {import("./sentences.js").Sentence} Sentence */
/** @typedef {{request: number, view: number, evidence?: string}} Carried */
/**
 * @typedef {{id: number, kind: string, from: number, to: number, view: number, op: number,
 *   request?: number, commit?: number, logView?: number, untrusted?: boolean, granted?: boolean,
 *   seal?: string, base?: number, log?: Carried[]}} Message See internal/sim/scenario/content.go.
 */
/**
 * @typedef {object} Replica
 * @property {boolean} up
 * @property {boolean} paused
 * @property {string} status
 * @property {number} view
 * @property {number} logView
 * @property {number} executed
 * @property {number} committed
 * @property {string} stop
 * @property {number} base
 * @property {{request: number, body: string}[]} log
 */
/**
 * @typedef {object} Frame See internal/sim/scenario/play.go.
 * @property {string} kind
 * @property {number} replica
 * @property {Message} [message]
 * @property {import("./sentences.js").Action[]} [events]
 * @property {Message[]} [replies]
 * @property {string} command
 * @property {string} note
 * @property {string[]} [output]
 * @property {Replica[]} replicas
 * @property {Message[]} flight
 * @property {Message[]} [votes]
 * @property {Message[]} [drops]
 * @property {string[]} requests
 * @property {Record<string, string>} broken
 * @property {boolean} judged
 * @property {string} [refused]
 */
/** @typedef {{frames?: Frame[], file?: string, error?: string}} Answer */
/** @typedef {(request: {text: string, from?: number, save?: boolean}) => Promise<Answer>} Engine */

/** @type {(kind: string) => Promise<Engine>} */
export async function startEngine(kind) {
  if (kind === "server") {
    return async (request) => {
      const response = await fetch("play", { method: "POST", body: JSON.stringify(request) }).catch(
        () => {
          throw new Error("The server does not answer. Start 'viewstamp play' again.");
        },
      );
      return response.ok ? response.json() : { error: await response.text() };
    };
  }
  const global = /** @type {any} */ (globalThis),
    runtime = "./wasm_exec.js";
  const [response] = await Promise.all([fetch("engine.wasm"), import(runtime)]);
  const go = new global.Go(); // Not streamed, because a static host may not know the type of .wasm.
  go.run((await WebAssembly.instantiate(await response.arrayBuffer(), go.importObject)).instance);
  return async (request) => JSON.parse(global.viewstampPlay(JSON.stringify(request)));
}

/**
 * The commands that repeat these frames, with runs of single steps joined.
 * @type {(frames: {command: string}[]) => string[]}
 */
export function commandsOf(frames) {
  /** @type {string[]} */
  const commands = [];
  let run = 0;
  for (const { command } of frames) {
    run = command === "step" ? run + 1 : 0;
    if (run > 1) commands.pop();
    commands.push(run > 1 ? `step n=${run}` : command);
  }
  return commands;
}

/** @type {(commands: string[]) => string} */
export const scenarioOf = (commands) => `${commands.join("\n")}\n----\n`;

/** The requests are called a to z. @type {(request: number) => string} */
export const letter = (request) => (request > 0 ? String.fromCharCode(96 + request) : "·");

/** "prepare_ok" as "PrepareOK". @type {(kind: string) => string} */
export const nameOf = (kind) =>
  kind.replace(/_ok$/, "OK").replace(/(?:^|_)(.)/g, (_, first) => first.toUpperCase());

/** @type {(m: Message) => string} */
export const subjectOf = (m) =>
  m.kind === "commit" ? `up to op ${m.op}` : m.op > 0 ? `op ${m.op}` : `view ${m.view}`;

/** @type {(f: Frame, a: number, b: number) => boolean} */
export const isCut = (f, a, b) =>
  [
    [a, b],
    [b, a],
  ].every(([from, to]) =>
    f.drops?.some((d) => d.kind === "any" && d.from === from && d.to === to && d.op === 0),
  );

/** @type {(f: Frame, r: number) => string} */
export function roleOf(f, r) {
  const { up, status, view } = f.replicas[r];
  if (f.broken.Assertions?.startsWith(`vsr: replica ${r} `)) return "stopped";
  if (!up) return "down";
  if (status !== "normal") return status.replace("_", " ");
  return view % f.replicas.length === r ? "primary" : "backup";
}

/** Each request sets one variable to its letter. @type {(s: Replica) => string} */
export const valueOf = (s) =>
  s.executed === 0 ? "x = –" : `x = ${letter(s.log[s.executed - s.base - 1]?.request ?? 0)}`;

/**
 * Whether a step only delivers or loses a StartViewChange, without any further effect.
 * @type {(f?: Frame) => boolean}
 */
const isRoutine = (f) =>
  f?.command === "step" &&
  f.message?.kind === "start_view_change" &&
  (f.events ?? []).every((e) => e.action === "Refuse");

/**
 * Whether Step passes over a frame: it is routine, and another StartViewChange comes next.
 * @type {(frames: Frame[], i: number) => boolean}
 */
export function isFolded(frames, i) {
  const f = frames[i],
    next = frames.at(i + 1);
  if (!isRoutine(f)) return false;
  if (!next) return f.flight[0]?.kind === "start_view_change";
  return next.message?.kind === "start_view_change" && next.note === f.note;
}

/** @type {(text: string, topic?: string) => Sentence} */
const say = (text, topic = "Network") => ({ text, topic });

/** What a timer did that caused no action. @type {(r: string, sent: Message) => Sentence} */
function timerSentence(r, sent) {
  switch (sent.kind) {
    case "commit":
      return say(`Time passes, and ${r} sends a heartbeat with its commit number.`, "Heartbeat");
    case "prepare":
    case "repair_prepare":
      return say(
        `Op ${sent.op} still has no quorum, so ${r} sends its Prepare again.`,
        "Retransmit",
      );
    case "request_prepares":
      return say(`${r} lacks ops, and asks r${sent.to} for them.`, "RepairPrepare");
    case "pre_vote":
      return say(
        `${r} times out. It stays in its view, and asks the others with PreVote.`,
        "PreVote",
      );
    case "request_start_view":
      return say(`${r} sends a probe that asks the primary for its log.`, "Probe");
    case "start_view_change":
    case "do_view_change":
      return say(
        `View ${sent.view} has not started, so ${r} repeats its messages.`,
        "StartViewChange",
      );
    default:
      return say(`A timer of ${r} fires, and it sends ${nameOf(sent.kind)}.`);
  }
}

/** What a replica does with each part of a seal. @type {Record<string, string>} */
const SEAL_RECEIPTS = {
  question: "tells FROM that it is still in the new view, on the same disk.",
  answer: "counts the answer of FROM. Once a quorum has answered, the view is sealed.",
  sealed: "hears from FROM that the view is sealed, so it may vote.",
};

/** What a message did that caused no action. @type {(m: Message, sent?: Message) => Sentence} */
function receiptSentence(m, sent) {
  const r = `r${m.to}`,
    from = `r${m.from}`;
  if (sent?.kind === "start_view") {
    return say(
      `${from} missed the start of view ${sent.view}, so ${r} sends it the StartView.`,
      "ReceiveStartView",
    );
  }
  switch (m.kind) {
    case "prepare_ok":
      return say(
        `${r} counts the PrepareOK of ${from}, but cannot commit op ${m.op} yet.`,
        "PrimaryCommit",
      );
    case "commit":
      return say(`${r} hears the heartbeat of ${from}, and restarts its timeout.`, "ReceiveCommit");
    case "start_view_change":
      if (m.seal === "question" && !sent)
        return say(`${r} does not answer the question of ${from} about view ${m.view}.`, "Seal");
      if (m.seal) return say(`${r} ${SEAL_RECEIPTS[m.seal].replace("FROM", from)}`, "Seal");
      return say(`${r} notes that ${from} wants view ${m.view} too.`, "ReceiveStartViewChange");
    case "pre_vote":
      if (!m.granted && !sent) return say(`${r} does not grant the PreVote of ${from}.`, "PreVote");
      return say(
        m.granted
          ? `${r} counts the grant of ${from}, but has no quorum for a view change yet.`
          : `${r} has timed out too, so it grants the PreVote of ${from}.`,
        "PreVote",
      );
    case "do_view_change":
      return say(`${r} receives the vote of ${from} for view ${m.view}.`, "ReceiveVote");
    case "request_prepares":
      return say(
        sent
          ? `${r} sends ${from} the ops that it asked for.`
          : `${r} sends none of the ops that ${from} asked for.`,
        "ServeRepair",
      );
    default:
      return say(`${r} receives ${nameOf(m.kind)} from ${from}.`);
  }
}

/** @type {(f: Frame) => Sentence} */
function checkSentence(f) {
  const [broken] = Object.keys(f.broken),
    last = f.output?.at(-1) ?? "";
  if (broken) return say(`✕ The run ends badly: ${violationOf(f, broken)}.`, broken);
  return last.startsWith("ok")
    ? say("✓ The run ends as expected, and every invariant holds.", "CommitAgree")
    : say(`✕ The run ends badly: ${last.replace("FAILED: ", "")}.`);
}

/** @type {(f: Frame, invariant: string) => string} */
export const violationOf = (f, invariant) =>
  f.broken[invariant].replace(
    /^vsr: replica (\d+) violates (".*?").*/,
    "r$1 stops on its assertion $2",
  );

/** What the user or the lesson did. @type {(f: Frame) => Sentence | undefined} */
function commandSentence(f) {
  const [name, a, b] = f.command.split(" "),
    n = f.replicas.length;
  switch (name) {
    case "cluster":
      return say(
        `${n === 3 ? "Three" : "Five"} replicas start in view 0 with empty logs, and r0 is the primary.`,
        "",
      );
    case "crash":
      return say(`${a} crashes, and keeps only what is on its disk.`, "Restart");
    case "cut":
      return say(`The link between ${a} and ${b} now loses every message.`);
    case "mend":
      return say(`The link between ${a} and ${b} works again.`);
    case "rot":
      return say(`The disk of ${a} corrupts the body of ${b.replace("=", " ")}.`, "Corruption");
    case "drop":
      if (a === "any" && f.command.split(" ").length === 3 && b.startsWith("to="))
        return say(`The network now loses every message to ${b.slice(3)}.`);
      return say("The network starts to lose some messages.");
    case "heal":
      return say("The network stops losing messages.");
    case "hold":
      return say(
        `The ${b && b !== "machine" ? "disk" : "state machine"} of ${a} pauses.`,
        "WalkExecute",
      );
    case "release":
      return say(`${a} is no longer paused.`, "WalkExecute");
    case "check":
      return checkSentence(f);
    case "step":
    case "timeout":
    case "receive":
    case "lose":
    case "request":
    case "restart":
      return undefined;
    default:
      return say(`The scenario runs "${f.command}".`);
  }
}

/**
 * A new primary replies for each op that it executes, which can look like a second execution.
 * @type {(f: Frame, e: import("./sentences.js").Action, before?: Frame) => Sentence | undefined}
 */
function repeatedReply(f, e, before) {
  const reply = f.replies?.find((m) => m.from === e.replica && `${m.op}` === e.args.op);
  if (!reply || !e.action.endsWith("Execute") || before?.requests[reply.id - 1] !== "answered")
    return undefined;
  return say(
    `r${e.replica} executes op ${reply.op} on its own copy of the state and repeats the reply: ` +
      `request ${letter(reply.id)} takes effect once in each copy.`,
    e.action,
  );
}

/** The messages that a step has put in flight. @type {(f: Frame, before?: Frame) => Message[]} */
const freshIn = (f, before) =>
  f.flight.filter((p) => !before?.flight.some((old) => old.id === p.id));

/** @type {(s: Replica, op: string) => {request: number, body: string} | undefined} */
const entryAt = (s, op) => s.log[Number(op) - s.base - 1];

/** @type {(f: Frame, replica: number, before?: Frame) => import("./sentences.js").Facts} */
function factsOf(f, replica, before) {
  const own = f.replicas[replica],
    n = f.replicas.length;
  const sent = [...freshIn(f, before), ...(f.replies ?? [])].filter((m) => m.from === replica);
  // A command such as "settle" also delivers what it sends.
  const isOneStep = /^(step|receive|request|timeout|restart)\b/.test(f.command);
  return {
    view: own.view,
    primary: own.view % n,
    quorum: Math.floor(n / 2) + 1,
    status: own.status,
    sent: (kind, op) =>
      sent.some((m) => nameOf(m.kind) === kind && (!op || `${m.op}` === op)) ||
      (isOneStep ? false : undefined),
    shows: (op) => entryAt(own, op)?.body === "stored",
    holders(op) {
      const holds = (/** @type {Replica} */ s) =>
        entryAt(s, op)?.body === "stored" && entryAt(s, op)?.request === entryAt(own, op)?.request;
      const all = f.replicas.flatMap((s, r) => (holds(s) ? [r] : []));
      return all.length > n / 2 ? all : undefined; // A replica may have lost the op since.
    },
    entered: () => f.replicas.filter((s) => s.view >= own.view).length,
  };
}

/**
 * Says why a backup has not acknowledged the op that it has just stored.
 * @type {(f: Frame, before?: Frame) => Sentence[]}
 */
function withholding(f, before) {
  const e = f.events?.find((e) => e.action === "ReceivePrepare");
  if (!e || factsOf(f, e.replica, before).sent("PrepareOK", e.args.op) !== false) return [];
  const { base, log } = f.replicas[e.replica],
    gap = log.findIndex((entry) => entry.body !== "stored"),
    op = base + gap + 1;
  if (gap < 0 || op >= Number(e.args.op)) return [];
  return [say(`It withholds its PrepareOK, because op ${op} is ${log[gap].body}.`, e.action)];
}

/**
 * The sentence of a step, followed by those of any further actions in it.
 * @param {Frame} f
 * @param {Frame} [before]
 * @returns {Sentence[]}
 */
export function sentencesOf(f, before) {
  const m = f.message,
    events = f.events ?? [];
  const what = m ? `the ${nameOf(m.kind)} of r${m.from}` : "the request";
  const told = events.map(
    (e) =>
      repeatedReply(f, e, before) ??
      sentenceOf(e, {
        ...factsOf(f, e.replica, before),
        message: e.args.request ? `request ${letter(Number(e.args.request))}` : what,
      }),
  );
  const actions = [
    ...told.filter((s) => s.topic !== "Admit" && s.topic !== "Refuse"),
    ...withholding(f, before),
  ];
  const own = commandSentence(f);
  if (own) return [own, ...actions];
  if (isRoutine(f) && isRoutine(before)) {
    if (m?.seal)
      return [say("The remaining messages of the view's seal arrive or are lost.", "Seal")];
    const text =
      "The remaining StartViewChange messages arrive or are lost. Each replica counts who has left.";
    return [say(text, "ReceiveStartViewChange")];
  }
  const fresh = freshIn(f, before),
    sent = fresh.at(0);
  const asks = fresh.find((p) => p.kind === "request_prepares");
  if (actions.length > 0)
    return asks ? [...actions, say(`It asks r${asks.to} for the ops that it lacks.`)] : actions;
  if (m && (f.kind !== "receive" || !f.replicas[m.to].up)) {
    const fate = { lose: "is lost", blocked: "is lost on a broken link", delayed: "is held back" }[
      f.kind
    ];
    return [
      say(
        `The ${nameOf(m.kind)} from r${m.from} to r${m.to} ` +
          `${fate ?? `is lost, because r${m.to} is down`}.`,
      ),
    ];
  }
  if (m?.kind === "pre_vote" && events[0]?.args.reason === "status")
    return [
      say(`r${m.to} is content with its view, and ignores the PreVote of r${m.from}.`, "PreVote"),
    ];
  if (told.length > 0) {
    /** @type {Record<string, string>} */
    const handlers = {
      prepare_ok: "PrimaryCommit",
      commit: "ReceiveCommit",
      start_view_change: "ReceiveStartViewChange",
      do_view_change: "ReceiveVote",
      start_view: "ReceiveStartView",
      request_start_view: "AnswerProbe",
    };
    return [say(told[0].text, m ? (handlers[m.kind] ?? "Admit") : "ClientRequest")];
  }
  if (m) return [receiptSentence(m, sent)];
  if (f.kind === "request") {
    return [
      say(
        `The client sends request ${letter(f.requests.length)} to r${f.replica}` +
          `${f.replicas[f.replica].up ? "" : ", which is down, so the request is lost"}.`,
        "ClientRequest",
      ),
    ];
  }
  if (f.kind === "execute") {
    return [
      say(
        `The state machine of r${f.replica} finishes an op, which counts once its status is normal.`,
        "WalkExecute",
      ),
    ];
  }
  const timers = new Map(
    fresh.map((p) => timerSentence(`r${f.replica}`, p)).map((s) => [s.topic, s]),
  );
  return sent ? [...timers.values()] : [say("Time passes, and nothing happens.")];
}
