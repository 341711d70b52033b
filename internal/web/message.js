// Opens a message: what it means, and the fields that it carries.
import { html } from "./dom.js";
import { openDialog } from "./references.js";
import { opsText } from "./sentences.js";
import { letter, nameOf } from "./session.js";

/** @typedef {import("./session.js").Message} Message */

/** @type {Record<string, string>} */
const MEANINGS = {
  prepare: "The sender asks the receiver to store a request as this op.",
  prepare_ok: "The sender acknowledges this op.",
  commit: "A heartbeat, with the sender's commit number.",
  pre_vote: "A replica that has timed out asks whether others want a view change too, or agrees.",
  start_view_change: "The sender has left its earlier view for this one.",
  do_view_change: "A vote: the sender's log, and the last view in which it was primary or backup.",
  start_view: "The primary of this view sends its log.",
  request_start_view: "A probe: the sender asks for the log of the current view.",
  request_prepares: "The sender asks for the bodies of ops that it lacks.",
  repair_prepare: "The sender supplies the body of an op.",
};

/** @type {Record<string, string>} */
const SEAL_PARTS = {
  question: "asks whether the receiver is still in this view",
  answer: "answers that the sender is still in this view",
  sealed: "reports that this view is sealed",
};

/** @type {(m: Message) => string} */
function logText(m) {
  const ops = (m.log ?? []).map((entry, i) => {
    const evidence = entry.evidence ? `, body: ${entry.evidence}` : "";
    return `op ${(m.base ?? 0) + i + 1}: ${letter(entry.request)} (view ${entry.view}${evidence})`;
  });
  return ops.join("; ") || "empty";
}

/** @type {(m: Message) => [string, string | number][]} */
function fieldsOf(m) {
  const commit = m.commit ?? 0;
  /** @type {Record<string, [string, string | number][]>} */
  const own = {
    prepare: [
      ["Op", m.op],
      ["Request", `x = ${letter(m.request ?? 0)}`],
      ["Commit number", commit],
    ],
    repair_prepare: [
      ["Op", m.op],
      ["Request", `x = ${letter(m.request ?? 0)}`],
    ],
    prepare_ok: [["Op", m.op]],
    commit: [["Commit number", m.op]],
    start_view_change: m.seal ? [["Seal", SEAL_PARTS[m.seal]]] : [],
    request_prepares: [["Asks for", opsText(m.ops)]],
    pre_vote: [["Kind", m.granted ? "grant" : "request"]],
    do_view_change: [
      ["Log view", m.logView ?? 0],
      ["Log", logText(m) + (m.untrusted ? " (untrusted)" : "")],
      ["Commit number", commit],
    ],
    start_view: [
      ["Log", logText(m)],
      ["Commit number", commit],
    ],
  };
  /** @type {[string, string][]} */
  const probe = m.probe ? [["Number of the probe", m.probe.replace(/^(.{4}).{2,}(.{4})$/, "$1…$2")]] : [];
  return [["View", m.view], ...(own[m.kind] ?? []), ...probe];
}

/** @type {(m: Message) => void} */
export function openMessage(m) {
  const fields = fieldsOf(m).flatMap(([name, value]) => [
    html("dt", {}, name),
    html("dd", {}, `${value}`),
  ]);
  openDialog(
    `${nameOf(m.kind)} from r${m.from} to r${m.to}`,
    html("p", {}, MEANINGS[m.kind] ?? ""),
    html("dl", {}, ...fields),
  );
}
