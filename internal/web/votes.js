// Shows the votes of a view change side by side, and explains what the merge made of them.
// The rules are those of Votes.Decide in impl/vsr/merge.go.
import { html } from "./dom.js";
import { tell, textOf } from "./sentences.js";
import { letter } from "./session.js";

/** @typedef {import("./sentences.js").Fact} Fact */
/** @typedef {import("./session.js").Frame} Frame */
/** @typedef {import("./session.js").Message} Message */
/**
 * @typedef {object} Merge
 * @property {Message[]} votes
 * @property {number[]} unused the senders of votes that had arrived, and are left out
 * @property {Message} winner
 * @property {number} head that of the merged log
 */

/** @type {Record<string, string>} */
const EVIDENCE = { stored: "has body", corrupt: "corrupt", unknown: "cannot tell" };

/** @type {(vote: Message) => number} */
const headOf = (vote) => (vote.base ?? 0) + (vote.log?.length ?? 0);
/** @type {(vote: Message) => number} */
const logViewOf = (vote) => vote.logView ?? 0;
/** @type {(vote: Message, op: number) => import("./session.js").Carried | undefined} */
const entryOf = (vote, op) => vote.log?.[op - (vote.base ?? 0) - 1];

/**
 * Votes of one log view and one length have the same log.
 * @type {(a: Message, b: Message) => boolean}
 */
const sameLog = (a, b) => logViewOf(a) === logViewOf(b) && headOf(a) === headOf(b);

/**
 * The merge that a frame belongs to: from the merge until the step that starts its view.
 * @type {(frames: Frame[], at: number) => Merge | undefined}
 */
export function mergeAt(frames, at) {
  const merged = frames.slice(0, at + 1).findLast((f) => f.votes);
  if (!merged?.votes) return undefined;
  const { to, view } = merged.votes[0];
  /** @type {(f?: Frame) => boolean} */
  const electing = (f) =>
    !!f?.replicas[to].up && f.replicas[to].view === view && f.replicas[to].status === "view_change";
  const starts = frames[at].events?.some((e) => e.action === "BecomePrimary" && e.replica === to);
  if (frames[at] !== merged && !electing(frames[at]) && !(starts && electing(frames[at - 1])))
    return undefined;
  const event = merged.events?.find((e) => e.action === "MergeVotes");
  const { votes } = merged,
    [latest, longest] = [latestOf(votes), longestOf(votes)];
  const takesLongest = /\bmutant=longest_log\b/.test(frames[0].command);
  const winner = takesLongest && headOf(longest) > headOf(latest) ? longest : latest;
  return { votes, unused: merged.unused ?? [], winner, head: Number(event?.args.op ?? 0) };
}

/** @type {(votes: Message[]) => Message} */
const longestOf = (votes) => votes.reduce((a, b) => (headOf(b) > headOf(a) ? b : a));
/** The longest vote of the latest log view. @type {(votes: Message[]) => Message} */
const latestOf = (votes) =>
  longestOf(votes.filter((v) => votes.every((other) => logViewOf(other) <= logViewOf(v))));

/** @type {(merge: Merge, winner: Message) => Fact[]} */
function winnerFacts({ votes }, winner) {
  const view = logViewOf(winner),
    count = votes.length,
    replicas = votes.filter((v) => sameLog(v, winner)).map((v) => v.from);
  const [latest, longest] = [latestOf(votes), longestOf(votes)];
  if (replicas.length === votes.length) return [{ kind: "tie", count }];
  if (votes.every((v) => logViewOf(v) === view)) return [{ kind: "longestWins", replicas, view, count }];
  if (logViewOf(latest) > view) {
    const later = { kind: "later", peer: latest.from, view: logViewOf(latest) };
    return [{ kind: "olderWins", replicas, view, count }, later];
  }
  const longer = headOf(longest) > headOf(winner) ? [{ kind: "longer", peer: longest.from }] : [];
  return [{ kind: "latestWins", replicas, view, count }, ...longer];
}

/**
 * What a vote reports of an op of the winning log. A trusted log nacks an op that it lacks.
 * @type {(vote: Message, winner: Message, op: number) => string}
 */
function evidenceOf(vote, winner, op) {
  const own = entryOf(vote, op),
    won = entryOf(winner, op);
  if (op <= (vote.base ?? 0)) return "stored";
  if (own && own.request === won?.request && own.view === won.view)
    return own.evidence ?? "unknown";
  return vote.untrusted ? "unknown" : "nack";
}

/**
 * What has become of the winning log, and of its first op that no vote can supply.
 * @type {(merge: Merge, winner: Message) => Fact[]}
 */
function fateFacts({ votes, head }, winner) {
  /** @type {Fact[]} */
  const facts = [];
  if (head < headOf(winner)) facts.push({ kind: "dropped", op: `${head + 1}` });
  else if (head > 0) facts.push({ kind: "kept", op: `${head}` });
  for (let op = (winner.base ?? 0) + 1; op <= Math.min(head + 1, headOf(winner)); op++) {
    const reporting = (/** @type {string} */ evidence) =>
      votes.filter((v) => evidenceOf(v, winner, op) === evidence).map((v) => v.from);
    if (reporting("stored").length > 0) continue;
    const nacks = { kind: "nacks", op: `${op}`, replicas: reporting("nack") };
    return [...facts, { kind: "bodiless", op: `${op}` }, nacks];
  }
  return facts;
}

/** @type {(merge: Merge) => import("./sentences.js").Sentence[]} */
export const sentencesOfMerge = (merge) =>
  tell([
    ...winnerFacts(merge, merge.winner),
    ...fateFacts(merge, merge.winner),
    ...(merge.unused.length > 0 ? [{ kind: "unused", replicas: merge.unused }] : []),
  ]);

/** @type {(merge: Merge, vote: Message, op: number) => HTMLElement} */
function opCell({ votes, winner }, vote, op) {
  const own = entryOf(vote, op),
    evidence = op <= headOf(winner) ? evidenceOf(vote, winner, op) : "";
  // Nacks decide only about an op whose body no vote has.
  const isSupplied = votes.some((v) => evidenceOf(v, winner, op) === "stored");
  const nacked = `${isSupplied ? "lacks" : "nacks"} ${letter(entryOf(winner, op)?.request ?? 0)}`;
  const report = evidence === "nack" ? nacked : EVIDENCE[evidence];
  return html(
    "td",
    { class: evidence },
    html("b", {}, own ? letter(own.request) : "–"),
    html("small", {}, report ?? (own ? "discarded" : "")),
  );
}

/** @type {(merge: Merge) => HTMLElement[]} */
export function drawMerge(merge) {
  const OPS_MAX = 5,
    { votes, winner } = merge;
  const last = Math.max(...votes.map(headOf)),
    first = Math.max(last - OPS_MAX, 0) + 1;
  const ops = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  const headings = ["Vote", "Log view", ...ops.map((op) => `Op ${op}`)];
  const winners = votes.filter((vote) => sameLog(vote, winner)),
    verdict = winners.length > 1 ? "ties" : "wins";
  const rows = votes.map((vote) =>
    html(
      "tr",
      { class: winners.includes(vote) && "winner" },
      html(
        "th",
        { scope: "row" },
        `r${vote.from}`,
        winners.includes(vote) ? html("small", {}, verdict) : "",
      ),
      html("td", {}, html("b", {}, `${logViewOf(vote)}`)),
      ...ops.map((op) => opCell(merge, vote, op)),
    ),
  );
  return [
    html("h2", {}, `r${winner.to} merges the votes for view ${winner.view}`),
    html(
      "table",
      {},
      html("tr", {}, ...headings.map((text) => html("th", { scope: "col" }, text))),
      ...rows,
    ),
    html("p", { id: "reason" }, textOf(sentencesOfMerge(merge))),
  ];
}
