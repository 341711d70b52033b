// Reads sessions as JSON from standard input, and writes the sentences of each of their frames.
import { readFileSync } from "node:fs";
import { sentencesOf } from "../session.js";

const sessions = JSON.parse(readFileSync(0, "utf8"));
const told = sessions.map((frames) => frames.map((f, i) => sentencesOf(f, frames[i - 1])));
process.stdout.write(JSON.stringify(told));
