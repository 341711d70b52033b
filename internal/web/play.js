// The playground's page. It holds the frames of one session and shows one of them.
import {
  beginEntry,
  leaveEntry,
  onTravel,
  ownEntry,
  presentEntry,
  recordAddress,
  takeEntry,
  writeAddress,
} from "./address.js";
import { byId, control, dataOf, html, update } from "./dom.js";
import { sentencesAt } from "./frame_facts.js";
import { hintOf } from "./hints.js";
import { openMessage } from "./message.js";
import { drawNetwork } from "./network.js";
import { followLinks, linksOf, openDialog } from "./references.js";
import { textOf } from "./sentences.js";
import {
  commandsOf,
  isCut,
  isDeaf,
  isFolded,
  letter,
  nameOf,
  roleOf,
  scenarioOf,
  startEngine,
  subjectOf,
  valueOf,
  violationOf,
} from "./session.js";
import { legend, strip } from "./strip.js";
import { drawMerge, mergeAt } from "./votes.js";

/** @typedef {import("./address.js").Entry} Entry */
/** @typedef {import("./session.js").Frame} Frame */

const BYTES_MAX = 100_000; // The engine enforces it too.
const FREE_NOTE =
  "You are in control. Send a request and press Play, then crash the primary, " +
  "cut a link or drop a message. If you go back and act, the later steps are replaced, " +
  "and your browser's Back returns to them.";
/** Each label says what internal/sim/scenario/invariants.go checks. */
const INVARIANTS = [
  ["CommitAgree", "Replicas agree on committed ops"],
  ["AckedDurable", "A quorum holds each committed op, if each disk that was ever damaged counts"],
  ["PrepareOKBacked", "An undamaged backup keeps what it acknowledged in its log view"],
  ["OneVote", "No replica votes twice in a view"],
  ["Assertions", "The code's own assertions hold"],
];
/** @type {Record<string, string>} */
const STOPS = {
  MissingHeader: "waits for missing ops",
  MissingBody: "waits for a body",
  ChecksumMismatch: "waits for a body",
  Transferring: "fetches a checkpoint",
};

/** @type {{engine: string, lessons: Record<string, string>, references: import("./references.js").References}} */
let site;
/** @type {import("./session.js").Engine} */
let engine;
/** @type {Frame[]} */
let frames = [];
/** The frame on display, and the lesson's file while the session still is that lesson. */
let at = 0,
  lesson = "";
/** The lesson that the user left by acting, and where. */
let left = { lesson: "", at: 0 };
/** That lesson, for each entry of the browser's history. @type {Map<number | undefined, typeof left>} */
const leftOf = new Map();
let playing = false,
  timer = 0;
let pending = Promise.resolve(),
  waiting = 0;
/**
 * The steps from before a change of the defect, which that defect may not allow to their end.
 * @type {{commands: string[], at: number} | undefined}
 */
let script;
/** A lesson shows the controls that change the cluster only on request, and at its end. */
let allControls = false;

const lessonNames = () => Object.keys(site.lessons).filter((name) => !name.startsWith("twin_"));
/** @type {(name: string) => string} */
const titleOf = (name) => site.lessons[name].split("\n", 1)[0].replace("# ", "").trim();
const plainLesson = () => lesson.replace("twin_", "");
const mutantOf = () => /\bmutant=(\S+)/.exec(frames[0].command)?.[1] ?? "";
const speed = () => Number(control("speed").value);
/** A failed assertion ends the session. */
const halted = () => !!frames[at].broken.Assertions;

/** Tells the user something that is not an error. @type {(text: string) => void} */
function notify(text) {
  byId("notice").textContent = text;
  byId("notice").hidden = !text;
}

/** The session as an address. "at" comes last, so a link without it was cut off. */
function hashOf() {
  const query = new URLSearchParams(lesson ? { lesson } : { steps: commandsOf(frames).join(";") });
  return `#${query}&at=${at}`;
}

/** @type {(text: string) => void} */
function complain(text) {
  byId("error").textContent = text;
  byId("error").hidden = !text;
  if (!text || frames.length === 0) return;
  setPlaying(false);
  showLesson(frames[at]); // A list may show a choice that has failed.
}

/** Runs the user's actions one after the other. @type {(task: () => unknown) => void} */
function enqueue(task) {
  waiting++;
  document.body.ariaBusy = "true";
  pending = pending
    .then(async () => {
      complain("");
      notify("");
      const focused = document.activeElement;
      await task();
      // A control that hides or removes itself passes the keyboard's focus on.
      if (focused instanceof HTMLElement && (focused.closest("[hidden]") || !focused.isConnected))
        byId(focused.id === "more" ? "request" : "step").focus({ preventScroll: true });
    })
    .catch((error) => complain(error.message))
    .finally(() => {
      document.body.ariaBusy = `${--waiting > 0}`;
    });
}

/**
 * Replaces the session. The old one stays in the browser's history, so Back returns to it. The new
 * one may come from an entry of that history.
 * @type {(next: Frame[], step: number, name?: string, entry?: Entry) => void}
 */
function replace(next, step, name = "", entry = undefined) {
  const old = frames.length > 0 ? hashOf() : "";
  [frames, lesson, left, script] = [next, name, { lesson: "", at: 0 }, undefined];
  at = Math.min(step, frames.length - 1);
  left = (entry && leftOf.get(entry.id)) ?? left;
  if (entry) takeEntry(entry, hashOf());
  else if (old !== hashOf()) beginEntry(hashOf());
  setPlaying(false);
  show(at);
}

/**
 * @typedef {object} Origin Where a scenario comes from.
 * @property {string} [name] that of a lesson
 * @property {string} [file] the name of a file, which has the output of its commands
 * @property {Entry} [entry] an address, whose step must exist
 * @property {string} [flaw] what is already known to be wrong
 */

/** @type {(answer: import("./session.js").Answer, step: number, origin: Origin) => string} */
function problemOf({ frames, error, differs }, step, { file, entry, flaw }) {
  if (flaw) return flaw;
  if (error) return `The scenario ${frames ? "stops early" : "cannot be run"}: ${error}`;
  if (differs) return `${file} does not play the run that it has recorded: ${differs}.`;
  const last = (frames?.length ?? 0) - 1;
  return entry && step > last ? `This link is damaged: it names step ${step}, but ends at ${last}.` : "";
}

/**
 * Shows a scenario. If it has a problem, what it plays replaces a session only if the user agrees.
 * @type {(text: string, step: number, origin?: Origin) => Promise<void>}
 */
async function load(text, step, origin = {}) {
  const answer = await engine({ text, compare: origin.file !== undefined });
  const problem = problemOf(answer, step, origin);
  const question = `${problem}\n\nReplace this session by what can be played?`;
  if (answer.frames && (!problem || frames.length === 0 || confirm(question)))
    replace(answer.frames, step, origin.name, origin.entry);
  if (problem) throw new Error(problem);
}

/** @type {(name: string, step?: number, origin?: Origin) => Promise<void>} */
async function loadLesson(name, step = 0, origin = {}) {
  if (!Object.hasOwn(site.lessons, name))
    throw new Error("This link is incomplete or names no lesson. Choose one above.");
  await load(site.lessons[name], step, { ...origin, name });
}

/**
 * The engine writes the feature level into each session. A link without one is of release 0.6.0,
 * whose replicas had no seals.
 * @type {(command: string) => string}
 */
const withLevel = (command) =>
  /^cluster\b(?=.* server\b)(?!.* (level=|seals\b))/.test(command) ? `${command} level=4` : command;

/** Opens what an address names, or else the first lesson. @type {(entry: Entry) => Promise<void>} */
async function loadAddress(entry) {
  const { hash } = entry,
    query = new URLSearchParams(hash.slice(1));
  const steps = query.get("steps")?.split(";").map(withLevel),
    end = query.get("at") ?? "",
    step = Math.max(parseInt(end, 10) || 0, 0);
  const flaw = /^\d*$/.test(end) ? "" : "This link is damaged: it must end in a step's number.";
  const old = frames;
  try {
    if (steps && !end) {
      const whole = steps.slice(0, -1).filter(Boolean); // The last command may be cut.
      const cut = "This link is incomplete: its end is cut off. Copy the whole link again.";
      await load(scenarioOf(whole), Infinity, { entry, flaw: cut });
    } else if (steps) await load(scenarioOf(steps.filter(Boolean)), step, { entry, flaw });
    else await loadLesson(query.get("lesson") ?? (hash ? "" : lessonNames()[0]), step, { entry, flaw });
  } finally {
    // An entry that has not opened may hold an earlier session. Only a new link is given up.
    const spare = entry.isNew ? entry : undefined;
    if (frames.length === 0) await loadLesson(lessonNames()[0], 0, { entry: spare });
    else if (frames === old && !(await leaveEntry(entry))) takeEntry(spare, hashOf());
  }
}

/** Adds a step after the frame on display. @type {(command: string) => Promise<void>} */
async function act(command) {
  const past = frames.slice(0, at + 1);
  const answer = await engine({
    text: scenarioOf([...commandsOf(past), command]),
    from: past.length,
  });
  if (answer.error) throw new Error(answer.error.replace(/^line \d+: /, "Not possible: "));
  if (!answer.frames)
    throw new Error("A replica has stopped on a failed assertion. Go back a step.");
  if (lesson) left = { lesson, at };
  const dropsSteps = past.length < frames.length;
  [frames, lesson, script] = [[...past, ...answer.frames], "", undefined];
  if (dropsSteps) beginEntry(hashOf());
  show(at + 1);
}

/** Takes one step, and passes over routine StartViewChange traffic. */
async function forward() {
  for (let before = -1; before < at && (before < 0 || isFolded(frames, at));) {
    before = at;
    await advance();
  }
}

function backward() {
  let step = at - 1;
  while (step > 0 && isFolded(frames, step)) step--;
  show(step);
}

async function advance() {
  if (at < frames.length - 1) show(at + 1);
  else if (!lesson) await act("step");
  else {
    const other = halted() ? "go back" : "act on the cluster to continue on your own";
    notify(`The lesson ends here. Press "${byId("next").textContent}", or ${other}.`);
  }
}

/** @type {(on: boolean) => void} */
function setPlaying(on) {
  playing = on;
  clearTimeout(timer);
  byId("play").textContent = on ? "Pause" : "Play";
  byId("sentence").ariaLive = on ? "off" : "polite";
}

/** Takes one step and schedules the next. Playing stops where there is something to look at. */
async function playOn() {
  if (!playing) return;
  await forward();
  const f = frames[at],
    before = frames[at - 1];
  const breaks = Object.keys(f.broken).length > Object.keys(before.broken).length;
  if (breaks || f.kind === "idle" || (lesson && at === frames.length - 1)) setPlaying(false);
  const reading = f.note === before.note ? 0 : 30 * f.note.length;
  clearTimeout(timer);
  if (playing) timer = setTimeout(() => enqueue(playOn), (1400 + reading) / speed());
}

/** @type {(label: string, command: string, attributes?: import("./dom.js").Attributes) => HTMLElement} */
const button = (label, command, attributes = {}) =>
  html(
    "button",
    {
      type: "button",
      "data-command": command,
      ...attributes,
      disabled: attributes.disabled || halted(),
    },
    label,
  );

/** @type {(f: Frame, r: number) => HTMLElement} */
function replicaRow(f, r) {
  const s = f.replicas[r],
    role = roleOf(f, r),
    name = `r${r}`;
  const entry = (/** @type {bigint} */ op) => s.log[Number(op) - s.base - 1];
  const log = strip(
    {
      head: BigInt(s.base + s.log.length),
      executed: BigInt(s.executed),
      committed: BigInt(s.committed),
      body: (op) => entry(op)?.body ?? "stored",
      request: (op) => letter(entry(op)?.request ?? 0),
    },
    26,
  );
  const next = s.status === "view_change" && s.view % f.replicas.length === r;
  const ended = { down: "as before the crash", stopped: "its assertion failed" }[role];
  const facts = ended
    ? [ended]
    : [
        `view ${s.view}`,
        s.status === "normal" && "normal",
        s.sealed && "sealed",
        next && "next primary",
        s.logView !== s.view && `log view ${s.logView}`,
        s.paused && "paused",
        isDeaf(f, r) && "deaf",
        STOPS[s.stop],
      ];
  /** @type {(label: string, command: string, title: string, disabled?: boolean) => HTMLElement} */
  const action = (label, command, title, disabled) =>
    button(label, command, { title, disabled, "aria-label": `${label} ${name}` });
  return html(
    "li",
    { class: `replica ${role.replace(" ", "-")}${f.replica === r ? " acts" : ""}`, id: name },
    html(
      "div",
      { class: "who" },
      html("b", {}, name),
      html("span", { class: "role" }, role),
      html("span", { class: "value", title: "The replicated value, as executed here" }, valueOf(s)),
      html("span", { class: "hint" }, facts.filter(Boolean).join(" · ")),
    ),
    html(
      "div",
      { class: "actions advanced" },
      s.up
        ? action("Crash", `crash ${name}`, "Stop it; its disk survives")
        : action("Restart", `restart ${name}`, "Start it from its disk"),
      action(
        "Time out",
        `timeout ${name}`,
        role === "primary" || role === "recovering"
          ? "Fire its next timer now"
          : "Give up on this view now",
        !s.up,
      ),
      s.paused
        ? action("Resume", `release ${name}`, "Let it execute again")
        : action("Slow", `hold ${name}`, "Pause its state machine"),
      action(
        "Corrupt",
        `rot ${name} op=${s.base + s.log.length}`,
        "Corrupt the body of its newest op",
        !s.up || s.log.at(-1)?.body !== "stored",
      ),
    ),
    log,
  );
}

/** @type {(f: Frame) => HTMLElement[]} */
const flightRows = (f) =>
  f.flight.length === 0
    ? [html("li", { class: "hint" }, halted() ? "None." : "None. Step or Play lets time pass.")]
    : f.flight.map((m, i) => {
        const nth = f.flight
          .slice(0, i + 1)
          .filter((o) => o.kind === m.kind && o.from === m.from && o.to === m.to).length;
        const address = `${m.kind} from=r${m.from} to=r${m.to}${nth > 1 ? ` nth=${nth}` : ""}`;
        /** @type {(label: string, command: string, title?: string) => HTMLElement} */
        const action = (label, command, title) =>
          button(label, command, {
            title,
            "aria-label": `${label} ${nameOf(m.kind)} from r${m.from} to r${m.to}`,
          });
        return html(
          "li",
          { id: `message-${m.id}` },
          html(
            "span",
            {},
            `r${m.from} → r${m.to} `,
            html(
              "button",
              { type: "button", class: "link", "data-message": m.id, title: "Open this message" },
              nameOf(m.kind),
            ),
            " ",
            html("span", { class: "hint" }, subjectOf(m)),
          ),
          html(
            "span",
            { class: "actions advanced" },
            action("Deliver", `receive ${address}`),
            action("Drop", `lose ${address}`),
            action(
              "Duplicate",
              `receive ${address} copy`,
              "Deliver a copy now, and leave the message in flight",
            ),
          ),
        );
      });

/** @type {(f: Frame) => HTMLElement[]} */
function linkButtons(f) {
  const pairs = f.replicas.flatMap((_, a) => f.replicas.flatMap((_, b) => (b > a ? [[a, b]] : [])));
  const others = (f.drops ?? []).filter((d) => d.kind !== "any" || !isCut(f, d.from, d.to));
  return [
    html("span", { class: "hint" }, "Cut a link:"),
    ...pairs.map(([a, b]) => {
      const cut = isCut(f, a, b);
      return button(`r${a} ${cut ? "✕" : "–"} r${b}`, `${cut ? "mend" : "cut"} r${a} r${b}`, {
        class: cut && "pressed",
        "aria-label": `${cut ? "Mend" : "Cut"} the link between r${a} and r${b}`,
      });
    }),
    ...(others.length > 0
      ? [
          button(
            `Stop losing ${[
              ...new Set(others.map((d) => (d.kind === "any" ? "messages" : nameOf(d.kind)))),
            ].join(", ")}`,
            "heal",
          ),
        ]
      : []),
  ];
}

/** The client tries the primary of the newest view, as it would after a retry. @type {(f: Frame) => string} */
function requestCommand(f) {
  const chosen = control("target").value;
  const primaries = f.replicas.map((_, r) => r).filter((r) => roleOf(f, r) === "primary");
  const newest = Math.max(
    ...(primaries.length > 0 ? primaries.map((r) => f.replicas[r]) : f.replicas).map((s) => s.view),
  );
  return `request to=${chosen || `r${newest % f.replicas.length}`}`;
}

/** Says how to continue when the user has no message left to deliver. @type {(f: Frame) => string} */
const waitHint = (f) =>
  !lesson &&
  !halted() &&
  f.flight.length === 0 &&
  f.replicas.some((s) => s.up && s.status !== "normal")
    ? " No message is in flight: press Step or Play to go on."
    : "";

/** @type {(f: Frame) => void} */
function showLesson(f) {
  const names = lessonNames(),
    name = plainLesson(),
    next = names[names.indexOf(name) + 1];
  const mutant = mutantOf();
  const hint = hintOf(mutant, f.replicas.length) ?? FREE_NOTE;
  const isGuided = !!lesson && !allControls && at < frames.length - 1;
  document.body.classList.toggle("guided", isGuided);
  document.body.classList.toggle("free", !lesson);
  byId("more").hidden = !isGuided;
  control("lesson").value = name;
  byId("note").textContent = f.note || hint;
  byId("switch").hidden = !site.lessons[`twin_${name}`];
  control("defect").checked = lesson !== name;
  byId("next").hidden = !lesson || at < frames.length - 1;
  byId("next").textContent = next ? "Next lesson" : "Free play";
  byId("next").dataset.lesson = next ?? "";
  byId("return").hidden = !left.lesson;
  byId("setup").hidden = !!lesson;
  control("size").value = `${f.replicas.length}`;
  control("mutant").value = mutant;
  if (control("mutant").value !== mutant)
    byId("mutant").append(new Option(mutant, mutant, false, true));
}

/** Shows a frame. @type {(step: number) => void} */
function show(step) {
  const follows = step === at + 1 && !matchMedia("(prefers-reduced-motion)").matches;
  at = Math.max(0, Math.min(step, frames.length - 1));
  const f = frames[at],
    [sentence, ...more] = sentencesAt(frames, at);
  showLesson(f);
  recordAddress(hashOf());
  leftOf.set(ownEntry(), left);
  byId("labels").textContent = drawNetwork(byId("network"), f, follows ? 600 / speed() : 0);
  control("request").disabled = halted();
  byId("retry").hidden = !f.requests.some((outcome) => outcome === "waiting" || outcome === "lost");
  update(byId("links"), linkButtons(f));
  update(
    byId("replicas"),
    f.replicas.map((_, r) => replicaRow(f, r)),
  );
  update(byId("legend"), [legend(f.replicas.some((s) => s.log.some((e) => e.body === "corrupt")))]);
  update(byId("flight"), flightRows(f));
  const merge = mergeAt(frames, at);
  byId("votes").hidden = !merge;
  // Five replicas leave no room for the card above them.
  const isBeside = f.replicas.length > 3 && matchMedia("(min-width: 1151px)").matches;
  byId(isBeside ? "client" : "logs").before(byId("votes"));
  update(byId("votes"), merge ? drawMerge(merge) : []);
  update(byId("target"), [
    html("option", { value: "" }, "to the primary"),
    ...f.replicas.map((_, r) => html("option", { value: `r${r}` }, `to r${r}`)),
  ]);
  update(
    byId("requests"),
    f.requests.map((outcome, i) =>
      html("li", { class: outcome }, html("b", {}, letter(i + 1)), ` ${outcome}`),
    ),
  );
  update(
    byId("invariants"),
    INVARIANTS.map(([name, text]) =>
      html(
        "li",
        { class: f.broken[name] ? "broken" : "holds" },
        html(
          "span",
          { role: "img", "aria-label": f.broken[name] ? "violated" : "holds" },
          f.broken[name] ? "✕" : "✓",
        ),
        html(
          "div",
          {},
          html(
            "button",
            {
              type: "button",
              class: "link",
              "data-passage": `${name} ${{ Assertions: 2, OneVote: 0 }[name] ?? 1}`,
              title: name,
            },
            text,
          ),
          f.broken[name] ? html("p", {}, `${violationOf(f, name)}.`) : "",
        ),
      ),
    ),
  );
  const verdict = f.refused ? `refuses a step: ${f.refused}` : "allows every step so far";
  byId("judge").textContent = f.judged ? `The proved specification, Core, ${verdict}.` : "";
  update(
    byId("history"),
    [...Array(at).keys()]
      .filter((i) => !isFolded(frames, i))
      .slice(-5)
      .reverse()
      .map((i) =>
        html(
          "li",
          {},
          html(
            "button",
            { type: "button", "data-step": i },
            html("b", {}, `${i}`),
            sentencesAt(frames, i)[0].text,
          ),
        ),
      ),
  );
  const fresh = Object.keys(f.broken).filter((name) => !frames[at - 1]?.broken[name]);
  update(byId("sentence"), [
    html("strong", {}, sentence.text),
    html("span", { class: "hint" }, ` ${textOf(more)}${waitHint(f)}`),
    html(
      "span",
      { class: "alarm" },
      fresh.map((name) => ` ✕ Violation: ${violationOf(f, name)}.`).join(""),
      f.refused && !frames[at - 1]?.refused ? " ✕ Core refuses this step." : "",
    ),
  ]);
  update(byId("sources"), linksOf(site.references, sentence.topic));
  byId("delivered").hidden = !f.message;
  Object.assign(control("time"), { max: frames.length - 1, value: at });
  byId("count").textContent = `${at} / ${frames.length - 1}`;
}

/** The first command with the chosen size and defect. @type {(cluster: string) => string} */
function startOf(cluster) {
  const mutant = control("mutant").value;
  const rest = cluster.replace(/ (mutant|replicas)=\S*/g, "");
  return `${rest} replicas=${control("size").value}${mutant && ` mutant=${mutant}`}`;
}

/** Starts free play. */
const loadFree = () => load(scenarioOf([startOf("cluster server stepwise")]), 0);

/** Repeats the session with the chosen defect, as far as that defect allows. */
async function changeDefect() {
  const whole = script ?? { commands: frames.slice(1).map((f) => f.command), at };
  const commands = commandsOf(whole.commands.map((command) => ({ command })));
  const answer = await engine({ text: scenarioOf([startOf(frames[0].command), ...commands]) });
  if (!answer.frames) {
    show(at);
    throw new Error(`The scenario cannot be run: ${answer.error}`);
  }
  replace(answer.frames, whole.at);
  const lacks = whole.commands.length + 1 - frames.length;
  if (lacks > 0) {
    script = whole;
    notify(`The run now ends ${lacks} steps earlier. They return if you change the defect back.`);
  }
}

/** @type {(name: string) => Promise<void>} */
function choose(name) {
  if (name) return loadLesson(name);
  control("mutant").value = "";
  return loadFree();
}

function share() {
  setPlaying(false);
  writeAddress();
  const address = new URL(hashOf(), location.href).href;
  const field = /** @type {HTMLInputElement} */ (
    html("input", { id: "address", readonly: true, value: address, "aria-label": "Link" })
  );
  const hint = html(
    "p",
    { class: "hint" },
    "The part after # holds the whole session, and works in any copy of the playground.",
  );
  openDialog("Link to this session", field, hint);
  field.focus();
  field.select();
  navigator.clipboard?.writeText(address).then(
    () => hint.prepend("Copied. "),
    () => {},
  ); // It is selected anyway.
}

async function save() {
  const text = lesson
    ? site.lessons[lesson]
    : commandsOf(frames)
        .map((command) => scenarioOf([command]))
        .join("\n");
  const { file, error } = await engine({ text, from: frames.length, save: true });
  if (!file) throw new Error(`The session cannot be saved: ${error}`);
  // 'viewstamp sim scenario' expects a failure only of a file that is named twin_*.
  const download = /FAILED: |panic: /.test(file) ? "twin_session.txt" : "session.txt";
  const href = URL.createObjectURL(new Blob([file], { type: "text/plain" }));
  html("a", { href, download }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

async function open() {
  const file = control("file").files?.[0];
  const text = await file?.slice(0, BYTES_MAX + 1).text();
  control("file").value = "";
  if (text === undefined) return;
  const first = text.split("\n").find((line) => !/^\s*(#|$)/.test(line)) ?? "";
  if (text.includes("\0") || !/^\s*cluster(\s|$)/.test(first) || !/^----/m.test(text)) {
    throw new Error(
      `${file?.name} is not a scenario of one cluster. Open a text file such as Save writes.`,
    );
  }
  await load(text, Infinity, { file: file?.name });
}

/** What the controls do, by their ids. @type {Record<string, () => unknown>} */
const clicks = {
  first: () => {
    setPlaying(false);
    show(0);
  },
  back: () => {
    setPlaying(false);
    backward();
  },
  step: () => {
    setPlaying(false);
    return forward();
  },
  last: () => {
    setPlaying(false);
    show(frames.length - 1);
  },
  play: () => {
    setPlaying(!playing);
    return playOn();
  },
  request: () => act(requestCommand(frames[at])),
  next: () => choose(byId("next").dataset.lesson ?? ""),
  return: () => loadLesson(left.lesson, left.at),
  reset: () => loadFree(),
  more: () => {
    allControls = true;
    show(at);
  },
  delivered: () => {
    const { message } = frames[at];
    setPlaying(false);
    if (message) openMessage(message);
  },
  share,
  save,
};

function listen() {
  document.addEventListener("click", (event) => {
    const command = dataOf(event, "command"),
      step = dataOf(event, "step"),
      message = dataOf(event, "message");
    const id = event.target instanceof HTMLButtonElement ? event.target.id : "";
    // The second click of a double click would drop the next message, or undo the first click.
    // Users do click quickly to deliver several messages, or to let several timeouts pass.
    const repeats = /^(receive|timeout|request)\b/.test(command ?? "");
    if (command && (repeats || event.detail < 2)) enqueue(() => act(command));
    if (step || message || dataOf(event, "passage")) setPlaying(false);
    if (step) enqueue(() => show(Number(step)));
    const opened = frames[at].flight.find((m) => `${m.id}` === message);
    if (opened) openMessage(opened);
    if (id === "open") byId("file").click();
    if (Object.hasOwn(clicks, id)) enqueue(clicks[id]);
  });
  // A control keeps its own keys only for a user who reached it with the keyboard.
  let pointed = false;
  document.addEventListener("pointerdown", () => (pointed = true));
  document.addEventListener("keydown", (event) => {
    if (event.key === "Tab") pointed = false;
    const inside = (/** @type {string} */ query) =>
      event.target instanceof Element && event.target.closest(query);
    if (event.ctrlKey || event.metaKey || event.altKey || inside("dialog")) return;
    const steps = event.key === "ArrowLeft" || event.key === "ArrowRight";
    if (!pointed && !steps && inside(event.key === " " ? "button, input, select" : "select"))
      return;
    const id = {
      ArrowLeft: "back",
      ArrowRight: "step",
      Home: "first",
      End: "last",
      " ": "play",
      r: "request",
      R: "request",
    }[event.key];
    if (!id) return;
    event.preventDefault();
    // Some browsers press the focused control when space is released.
    if (event.key === " " && event.target instanceof HTMLElement) event.target.blur();
    if (!event.repeat || waiting === 0) enqueue(clicks[id]);
  });
  /** @type {(id: string, task: (value: string) => unknown) => void} */
  const onChange = (id, task) =>
    byId(id).addEventListener(id === "time" ? "input" : "change", () => {
      const { value } = control(id);
      setPlaying(false);
      enqueue(() => task(value));
    });
  onChange("time", (value) => show(Number(value)));
  onChange("lesson", choose);
  onChange("defect", () =>
    loadLesson(lesson === plainLesson() ? `twin_${lesson}` : plainLesson(), at),
  );
  onChange("size", (size) =>
    frames.length === 1 || confirm(`Discard this session, and start again with ${size} replicas?`)
      ? loadFree()
      : show(at),
  );
  onChange("mutant", changeDefect);
  onChange("file", open);
  onTravel((entry) => enqueue(() => loadAddress(entry)));
}

enqueue(async () => {
  site = await (await fetch("data.json")).json();
  engine = await startEngine(site.engine);
  byId("lesson").prepend(
    ...lessonNames().map((name, i) => new Option(`${i + 1}. ${titleOf(name)}`, name)),
  );
  followLinks(site.references);
  listen();
  await loadAddress(presentEntry()).finally(() => document.body.classList.remove("loading"));
});
