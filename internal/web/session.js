// A session is a scenario. The engine runs it from the start and returns a frame for each step.

/** @typedef {{request: number, view: number, evidence?: string}} Carried */
/**
 * @typedef {{id: number, kind: string, from: number, to: number, view: number, op: number,
 *   request?: number, commit?: number, logView?: number, untrusted?: boolean, granted?: boolean,
 *   seal?: string, probe?: string, ops?: number[], base?: number, log?: Carried[]}} Message
 *   See internal/sim/scenario/content.go.
 */
/**
 * @typedef {object} Replica
 * @property {boolean} up
 * @property {boolean} paused
 * @property {boolean} sealed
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
 * @property {number[]} [unused]
 * @property {Message[]} [drops]
 * @property {string[]} requests
 * @property {Record<string, string>} broken
 * @property {boolean} judged
 * @property {string} [refused]
 */
/** @typedef {{frames?: Frame[], file?: string, error?: string, differs?: string}} Answer */
/**
 * @typedef {(request: {text: string, from?: number, save?: boolean, compare?: boolean}) =>
 *   Promise<Answer>} Engine
 */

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

/** What tells a message from others of its kind. @type {(m: Message) => string | undefined} */
export function partOf(m) {
  if (m.granted) return "grant";
  return m.seal === "sealed" ? m.seal : m.seal && `seal ${m.seal}`;
}

/** @type {(m: Message) => string} */
export function subjectOf(m) {
  if (m.kind === "commit") return `up to op ${m.op}`;
  return m.op > 0 ? `op ${m.op}` : [`view ${m.view}`, partOf(m)].filter(Boolean).join(", ");
}

/** @type {(f: Frame, a: number, b: number) => boolean} */
export const isCut = (f, a, b) =>
  [
    [a, b],
    [b, a],
  ].every(([from, to]) =>
    f.drops?.some((d) => d.kind === "any" && d.from === from && d.to === to && d.op === 0),
  );

/** Whether the network loses every message to a replica. @type {(f: Frame, r: number) => boolean} */
export const isDeaf = (f, r) =>
  !!f.drops?.some((d) => d.kind === "any" && d.from < 0 && d.to === r && d.op === 0);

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
 * Whether a step delivers or loses a StartViewChange, and its receiver takes no action.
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

/** @type {(f: Frame, invariant: string) => string} */
export const violationOf = (f, invariant) =>
  f.broken[invariant].replace(
    /^vsr: replica (\d+) violates (".*?").*/,
    "r$1 stops on its assertion $2",
  );
