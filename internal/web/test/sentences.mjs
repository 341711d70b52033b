// Reads sessions of the playground and data of trace pages as JSON from standard input, and writes
// the sentences of each of their steps.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { impliedArrows, recordedArrows } from "../arrows.js";
import { sentencesAt } from "../frame_facts.js";
import { tell } from "../sentences.js";
import { readSteps, sentencesOfStep } from "../steps.js";
import { mergeAt, sentencesOfMerge } from "../votes.js";

/** Requires that some sentences have no words but those of their facts. */
function plain(sentences) {
  assert.deepEqual(sentences, tell(sentences.flatMap((s) => s.facts)));
  return sentences;
}

function ofSession(frames) {
  return frames.map((_, at) => {
    const merge = mergeAt(frames, at);
    return [...plain(sentencesAt(frames, at)), ...plain(merge ? sentencesOfMerge(merge) : [])];
  });
}

function ofPage(data) {
  const steps = readSteps(data);
  const lost = impliedArrows(steps, recordedArrows(data.messages, steps)).filter((m) => m.fate === "lost");
  /** An arrow that ends in a cross makes a claim too. */
  const claimOf = ({ from, to, text }) => ({
    text: `${text} to r${to} is lost`,
    facts: [{ kind: "lostArrow", replica: from, peer: to, word: text.split(" ")[0] }],
  });
  return steps.map((s) => [
    ...plain(sentencesOfStep(data, steps, s)),
    ...lost.filter((m) => m.sent === s.number).map(claimOf),
  ]);
}

const runs = JSON.parse(readFileSync(0, "utf8"));
process.stdout.write(JSON.stringify(runs.map((r) => (Array.isArray(r) ? ofSession(r) : ofPage(r)))));
