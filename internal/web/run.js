// The side of the trace page for a run of a user's spec: what a step has changed and needed, the
// whole state with a column for each process, and the source of the action.
import { byId, html } from "./dom.js";

/**
 * @typedef {object} RunStep
 * @property {string} label the action with its arguments and choices
 * @property {string} place
 * @property {string[]} changes
 * @property {number} source an index into the sources
 * @property {string[][]} cells for each row, a value for each process, or one in all
 * @property {string} [tag] stands in place of the number of a row that is no state
 */
/**
 * @typedef {object} Run
 * @property {{name: string, heads: string[]}[]} rows the variables, each with its processes
 * @property {RunStep[]} steps the first one is the first state
 * @property {{number: number, text: string, used: boolean}[][]} sources
 * @property {number} loop the state at which a loop begins, from 1, or else 0
 */

/**
 * Splits a set or a sequence of records into its members, and leaves any other value whole.
 * @type {(value: string) => string[]}
 */
function membersOf(value) {
  if (!/^(\{|<<|\()(\[|<<)/.test(value)) return [value];
  const lines = [];
  let depth = 0,
    start = 0;
  for (const { 0: token, index } of value.matchAll(/"(?:\\.|[^"\\])*"|<<|>>|@@ |, |[[\]{}()]/g)) {
    if (/^(<<|[[{(])$/.test(token)) depth++;
    else if (/^(>>|[\]})])$/.test(token)) depth--;
    else if (depth === 1 && !token.startsWith('"')) {
      lines.push(value.slice(start, index + token.length));
      start = index + token.length;
    }
  }
  return [...lines, value.slice(start)];
}

/** A browser would break a line within |->. @type {(tag: string, value: string) => HTMLElement} */
const drawValue = (tag, value) =>
  html(tag, {}, ...value.split(/(\|->)/).map((t, i) => (i % 2 ? html("span", {}, t) : t)));

/** @type {(value: string, old: string) => HTMLElement} */
function drawCell(value, old) {
  const lines = membersOf(value);
  if (value === old) return html("td", {}, ...lines.map((l) => drawValue("div", l)));
  const isShort = lines.length === 1 && old.length < 40;
  const inner = (/** @type {string} */ line) => line.replace(/^(\{|<<|\()|(, | @@ |\}|>>|\))$/g, "");
  return html(
    "td",
    { class: "changed" },
    ...(isShort
      ? [drawValue("del", old), " → ", drawValue("ins", value)]
      : lines.map((l) =>
          old.includes(inner(l)) ? drawValue("div", l) : html("div", {}, drawValue("ins", l)),
        )),
  );
}

/** A word of more characters may break, so that one value cannot make every column wide. */
const WORD_MAX = 28;
/** The pixels of a character in a table, and of the padding around the tables. */
const CHARACTER = 7.3,
  PADDING = 32;

/** @type {(texts: string[]) => number} */
const longest = (texts) => texts.reduce((most, text) => Math.max(most, text.length), 0);

/**
 * Draws some rows that have the same heads. Their columns are equal, and hold the longest word.
 * @type {(run: Run, index: number, rows: number[]) => HTMLElement}
 */
function drawTable(run, index, rows) {
  const { cells } = run.steps[index],
    before = run.steps[Math.max(index - 1, 0)].cells,
    { heads } = run.rows[rows[0]];
  const words = rows.flatMap((r) => [...cells[r], ...before[r]]).flatMap((cell) => cell.split(" "));
  // The further characters are the padding of a cell, and the indent of its later lines.
  const first = Math.min(longest(run.rows.map((row) => row.name)), WORD_MAX) + 2,
    column = Math.min(longest([...heads, ...words]), WORD_MAX) + 4;
  const head = html("tr", {}, html("td", {}), ...heads.map((name) => html("th", {}, name)));
  const lines = rows.map((r) =>
    html(
      "tr",
      {},
      html("th", {}, run.rows[r].name),
      ...cells[r].map((value, c) => drawCell(value, before[r][c])),
    ),
  );
  // Where the columns need the whole width, each name stands above its row.
  const width = heads.length * column,
    isStacked = (first + width) * CHARACTER > byId("detail").clientWidth - PADDING;
  return html(
    "table",
    { class: isStacked && "stacked", style: `--first:${first}ch;min-width:${width}ch` },
    heads.length > 0 ? html("thead", {}, head) : "",
    html("tbody", {}, ...lines),
  );
}

/** Draws a table for each kind of process. @type {(run: Run, index: number) => HTMLElement} */
function drawState(run, index) {
  const kinds = [...new Set(run.rows.map((row) => row.heads[0]))];
  const tables = kinds.map((kind) => {
    const rows = [...run.rows.keys()].filter((r) => run.rows[r].heads[0] === kind);
    return html("div", {}, drawTable(run, index, rows));
  });
  return html("div", { id: "state" }, ...tables);
}

/**
 * A long action, such as a label of PlusCal, opens with only the lines around those that are used.
 * @type {(lines: Run["sources"][0]) => HTMLElement[]}
 */
function drawSource(lines) {
  const LONG = 30,
    AROUND = 2;
  const isShown = (/** @type {number} */ i) =>
    lines.length <= LONG || lines.slice(Math.max(i - AROUND, 0), i + AROUND + 1).some((l) => l.used);
  /** @type {HTMLElement[]} */
  const parts = [];
  lines.forEach((line, i) => {
    const text = `${`${line.number}`.padStart(4)}  ${line.text}`,
      element = html("div", { class: line.used && "used" }, text);
    if (!isShown(i) && (i === 0 || isShown(i - 1)))
      parts.push(html("details", {}, html("summary", {}, "other lines")));
    if (isShown(i)) parts.push(element);
    else parts[parts.length - 1].append(element);
  });
  return parts;
}

/**
 * The parts of the side below the failures. messages are the arrows of the step.
 * @type {(run: Run, index: number, messages: HTMLElement[]) => HTMLElement[]}
 */
export function drawRunStep(run, index, messages) {
  const step = run.steps[index];
  /** @type {(title: string, tag: string, id: string, parts: HTMLElement[]) => HTMLElement[]} */
  const section = (title, tag, id, parts) =>
    parts.length > 0 ? [html("h3", {}, title), html(tag, { id }, ...parts)] : [];
  const changes = step.changes.map((change) => html("li", {}, change));
  const source = drawSource(run.sources[step.source]);
  return [
    ...section("Changes", "ul", "changes", changes),
    ...section("Messages", "ul", "needs", messages),
    html("h3", {}, index === 0 ? "State" : `State ${step.tag === "✕" ? "before" : "after"} this step`),
    drawState(run, index),
    ...section(`Source, with the lines that the step ${step.tag === "✕" ? "stops at" : "uses"}`, "pre", "source", source),
  ];
}
