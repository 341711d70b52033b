// Uses the pages that the commands write with --html, as a person would: make test-web.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, before, describe, it } from "node:test";
import { pathToFileURL } from "node:url";
import {
  HOSTILE,
  count,
  folder,
  misfits,
  noProblems,
  page,
  requireDarkAndNarrow,
  skip,
  text,
  texts,
  viewstamp,
} from "./page.mjs";

describe("the trace page", { skip }, () => {
  afterEach(noProblems);
  let pages = 0;
  /** Runs a command with --html, opens the page and returns what the terminal showed. */
  async function visit(words, hash = "") {
    const file = join(folder, `page${pages++}.html`),
      { stdout } = viewstamp(...words, "--html", file);
    await page.goto(pathToFileURL(file) + hash);
    await page.waitForSelector("#detail h2");
    return stdout;
  }
  const run = join(folder, "run.jsonl");
  const lines = () =>
    readFileSync(run, "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  function rewritten(objects) {
    const file = join(folder, "edited.jsonl");
    writeFileSync(file, objects.map((o) => `${JSON.stringify(o)}\n`).join(""));
    return file;
  }
  before(
    () =>
      skip ||
      viewstamp("sim", "run", "--seed", "7", "--ticks", "600", "--faults", "heavy", "--trace", run),
  );

  it("opens a counterexample at the state that the terminal names", async () => {
    const [, state, why] = /does not hold in state (\d+): (.*)/.exec(
      await visit(["check", "--bug", "no_nonce"]),
    );
    assert.equal(await text("#detail h2"), `${state}. ReceiveStartView`);
    assert.ok((await text("#detail")).includes(why));
    assert.match(await text("#detail"), /only answers to its own probe/);
    assert.match(await page.title(), /^A counterexample to \w+$/);
    assert.match((await texts("#detail .failure .sources")).join(), /RuleR\d+TLA\+/);
    assert.match(await text("#detail"), /1\.1\.1 is a log entry/);
    assert.match(await text("header"), new RegExp(`steps 2 to ${state}`));
    assert.deepEqual(await texts(".refused .step"), [state]);
    assert.ok((await count(".message.lost")) > 0);
    assert.deepEqual(await misfits(360), []);
    await page.keyboard.press("ArrowUp");
    assert.equal(
      await text("#sentence"),
      "r2 restarts and is recovering in view 1.",
    );
    assert.equal(await count("#detail .strip .op.uncommitted"), 2);
    await page.getByRole("button", { name: "R2", exact: true }).click();
    assert.match(await text("#dialog"), /Log and log view change together/);
  });

  it("links the rule that the mutant breaks", async () => {
    await visit(["check", "--bug", "dvc_drops_hollow"]);
    assert.match(await text("#detail .failure"), /R12: a vote forgets.*RuleR12TLA/);
  });

  it("shows the reason of an undecided verdict, and no failure", async () => {
    const [whole, cut] = [join(folder, "n1.jsonl"), join(folder, "n2.jsonl")];
    writeFileSync(whole, '{"action":"Timeout","args":["n1"]}\n{"action":"Count","args":["n1",{"src":"n2"}]}\n');
    writeFileSync(cut, '{"action":"Gra');
    await visit(["trace", "conform", "--spec", "examples/election", whole, cut]);
    assert.match(await text("#undecided"), /^Undecided: .*is cut off/);
    assert.doesNotMatch(await page.locator("body").innerText(), /✕|does not allow/);
    const colourOf = (query) => page.locator(query).evaluate((e) => getComputedStyle(e).backgroundColor);
    assert.equal(await colourOf("#detail .failure"), await colourOf("#undecided"));
    await requireDarkAndNarrow("undecided");
  });

  it("draws a run of Core, and labels the message that loses the op", async () => {
    const file = join(folder, "core.html");
    assert.equal(viewstamp("check", "--bug", "core_no_nonce", "--html", file).status, 0);
    await page.goto(pathToFileURL(file).href);
    assert.match(await text("#detail .failure"), /the log answers no probe of this boot/);
    assert.ok((await texts(".label.blamed")).includes("StartView view=1 log=[]"));
    assert.equal(await count(".message.StartView.blamed"), 1);
  });

  it("says what a mutant's step has done, and not what its name suggests", async () => {
    await visit(["check", "--bug", "core_commit_quorum_minus_one"]);
    assert.match(await text("#sentence"), /commits op 1.* log of r0 only.*quorum is 2 of the 3/);
    assert.match(await text("header"), /mutant core_commit_quorum_minus_one/);
    await visit(["check", "--bug", "core_longest_log"]);
    assert.match(await text("#changes"), /merged = log=\[1@0 2@0\]/);
    await visit(["check", "--bug", "join_is_silent"], "#3");
    assert.doesNotMatch(await text("#sentence"), /sends/);
    assert.match(await text("#detail .failure"), /does not take this step/);
  });

  it("says that a backup takes only a header, and draws no cross on a message in use", async () => {
    assert.match(await visit(["check", "--bug", "stale_body"]), /11\. only the mutant takes this step/);
    assert.match(await text("#sentence"), /^r0 takes only the header of op 1 and sends a PrepareOK/);
    await visit(["check", "--cfg", "replay-bug-core_headers_volatile"], "#19");
    assert.doesNotMatch((await texts("#detail li")).join("\n"), /to r2 .*lost/);
  });

  it("lists and finds the primary's own vote", async () => {
    await visit(["check", "--bug", "core_longest_log"], "#32");
    assert.match((await texts("#detail li")).join(), /own vote/);
    assert.doesNotMatch((await texts(".label")).join(), /own vote/);
    await page.fill("#search", "own vote");
    assert.match(await text("#found"), /[1-9]/);
  });

  it("shows the views of the group that the address names, and long step numbers whole", async () => {
    const [header, first] = lines(),
      many = Array.from({ length: 10_002 }, (_, i) => ({ ...first, step: i + 1, group: "0" }));
    Object.assign(many[0], { group: "5", after: { ...first.after, view: 7 } });
    await visit(["trace", "show", rewritten([header, ...many])], "#1");
    assert.deepEqual(await texts("#views button"), ["view 7"]);
    await page.setViewportSize({ width: 390, height: 800 });
    await page.evaluate(() => (location.hash = "#10001"));
    await page.locator("#detail h2", { hasText: "10001" }).waitFor();
    assert.deepEqual(await texts("#views button"), [`view ${first.after.view}`]);
    assert.ok((await page.locator(".chosen .step").evaluate((e) => e.getBBox().x)) >= 0);
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  it("marks the replica that a mutant's stall holds up", async () => {
    for (const bug of ["join_is_silent", "narrow_repair"]) {
      const [, starving] = /no fair step is left and (r\d)/.exec(await visit(["check", "--bug", bug]));
      assert.deepEqual(await texts("#heads .starving"), [`✕ ${starving}`], bug);
    }
  });

  it("explains a failure of liveness, and draws its loop", async () => {
    await visit(["check", "--cfg", "live-bug-same_view_sv"]);
    assert.match(await text("#detail .failure"), /eventually commits.*adopts a StartView.*r2 is a backup/);
    const shaded = await page.$$eval(".event", (all) => {
      const { y } = document.querySelector(".loop").getBBox();
      return all.filter((e) => e.querySelector("rect").getBBox().y >= y).length;
    });
    assert.equal(shaded, 8);
    assert.deepEqual(await texts(".refused .step"), ["17"]);
    assert.deepEqual(await texts("#heads .starving"), ["✕ r0"]);
  });

  it("takes step 1 for the initial state", async () => {
    await visit(["check", "--bug", "no_nonce"], "#1");
    assert.match(await text("#absent"), /^Step 1 is the initial state/);
    assert.match(await text("#detail h2"), /^2\. /);
  });

  it("finds a value with and without spaces", async () => {
    await visit(["check", "examples/election", "--reach", "term[n1] = 2"]);
    for (const query of ["term[n1] = 2", "term[n1]=2"]) {
      await page.fill("#search", query);
      await page.click("#next");
      assert.equal(await text("#found"), "1 of 1", query);
      assert.match(await text("#changes"), /term\[n1\] = 2/);
    }
  });

  it("finds lost messages, names a step that it lacks, and fits a low window", async () => {
    await visit(["check", "--bug", "no_nonce"], "#99");
    assert.equal(await text("#absent"), "This run has no step 99.");
    await page.keyboard.press("ArrowUp");
    assert.equal(await count("#absent"), 0);
    await page.fill("#search", "lost");
    assert.match(await text("#found"), /[1-9]\d*$/);
    await page.setViewportSize({ width: 640, height: 400 });
    assert.ok((await page.$eval("#scroll", (e) => e.clientHeight)) >= 200);
    await page.setViewportSize({ width: 390, height: 800 });
    const link = await page.locator(".sources .link").first().boundingBox();
    assert.ok(link.width >= 24 && link.height >= 24);
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  it("has each violation that the terminal prints", async (t) => {
    const spec = mkdtempSync(join(folder, "spec"));
    const definitions = "Init == x = 0\nNext == x' = (x + 1) % 4\nA == x < 1\nB == x < 3";
    writeFileSync(
      join(spec, "Two.tla"),
      `---- MODULE Two ----\nEXTENDS Naturals\nVARIABLE x\n${definitions}\n====\n`,
    );
    writeFileSync(join(spec, "Two.cfg"), "INIT Init\nNEXT Next\nINVARIANTS A B\n");
    const file = join(folder, "two.html");
    const check = viewstamp("check", "--spec", spec, "--html", file);
    if (check.stdout.startsWith("skipped")) return t.skip("TLC is not available");
    await page.goto(pathToFileURL(file).href);
    assert.deepEqual(await texts("#detail .failure b"), ["✕ A does not hold"]);
    await page.getByRole("button", { name: "✕ In another run: B does not hold" }).click();
    assert.match(await text("#dialog"), /x < 3/);
  });

  it("marks only a missed goal as a failure", async (t) => {
    const file = join(folder, "goals.html");
    const spec = ["--spec", "cmd/internal/cli/checkcmd/testdata/specs/goals", "--cfg", "Lift"];
    const reached = ["--reach", "OpenAtTop", "--reach", "floor = 1"];
    for (const missed of [[], ["--reach", "floor' > floor + 1"]]) {
      const check = viewstamp("check", ...spec, ...missed, ...reached, "--html", file);
      if (check.stdout.startsWith("skipped")) return t.skip("TLC is not available");
      await page.goto(pathToFileURL(file).href);
      assert.deepEqual(await texts("#views .other:not(.failure)"), [
        "In another run: floor = 1 is reached in state 2",
      ]);
      assert.equal(await text("#detail .goal"), "✓ OpenAtTop is reached");
      assert.equal(await count(".event.goal.chosen"), 1);
      const failures = await texts("#views .failure");
      assert.equal(failures.length, missed.length / 2);
      for (const title of failures) assert.match(title, /^✕ floor' > floor \+ 1 is not reached/);
    }
  });

  it("says that the table of a rejected line has the state before it", async (t) => {
    const file = join(folder, "rejected.html"),
      spec = "internal/harness/compat/testdata/checkers/cells";
    const log = join(spec, "swapped-then-wrong.jsonl");
    const check = viewstamp("trace", "conform", "--spec", spec, "--html", file, log);
    if (check.stdout.startsWith("skipped")) return t.skip("TLC is not available");
    await page.goto(pathToFileURL(file).href);
    assert.ok((await texts("#detail h3")).includes("State before this step"));
  });

  it("labels a vote with its own log, and not with its sender's", async () => {
    await visit(["check", "--bug", "dvc_drops_hollow"], "#14");
    assert.match(await text("#detail"), /own vote view=2 log_view=1 log=\[\]/);
  });

  it("labels the message that loses the op in a run of VSR", async () => {
    await visit(["check", "--bug", "volatile_view"]);
    assert.ok((await texts(".label.blamed")).includes("StartView view=1 log=[]"));
    assert.equal(await count(".message.StartView.blamed"), 1);
  });

  it("marks the step that trace validation rejects, in both formats", async () => {
    const events = lines(),
      bad = events.find((e) => e.action === "PrimaryCommit");
    bad.after.commit_max += 5;
    assert.match(
      await visit(["trace", "conform", rewritten(events)]),
      new RegExp(`explains event ${bad.step}:`),
    );
    assert.equal(await text("#detail h2"), `Step ${bad.step}, line ${bad.step + 1}. PrimaryCommit`);
    assert.match(await text("#detail .failure"), /commit_max want/);
    const states = "internal/judge/states/testdata/commit-without-quorum.states.jsonl";
    const [, line, why] = /jsonl:(\d+): (.*)/.exec(await visit(["trace", "conform", states]));
    assert.equal(await text("#detail h2"), `${line}. State`);
    assert.ok((await text("#detail .failure")).includes(why));
  });

  it("names the primary and the learners of a later epoch", async () => {
    const event = (step, replica, action) => ({
      step,
      replica,
      action,
      after: { status: "normal", view: 102, log_view: 102 },
      epoch: { number: 1, first_view: 100, voters: [1, 2, 4] },
    });
    const events = [event(1, 4, "BecomePrimary"), event(2, 0, "ReceiveStartView")];
    await visit(["trace", "show", rewritten([{ ...lines()[0], version: 2 }, ...events])], "#2");
    assert.match(await text("#sentence"), /is a learner of r4/);
    assert.match(await text("#detail"), /r0 learner.*r4 primary/);
    assert.match(await text("#detail"), /StartView view=102 from r4/);
  });

  it("shows each digit of a long view, and the end of a log that lags", async () => {
    const views = [4_000_000_001, 4_000_000_002, 4_000_000_002],
      heads = [281, 900, 900];
    const events = views.map((view, r) => ({
      step: r + 1,
      replica: r,
      action: "ReceiveStartView",
      after: { status: "normal", view, op_head: heads[r], commit_min: 280, commit_max: 280 },
    }));
    await visit(["trace", "show", rewritten([lines()[0], ...events])], "#3");
    const cells = page.locator("#detail tr", { has: page.locator("th", { hasText: /^view$/ }) });
    assert.deepEqual(await cells.locator("td").allTextContents(), views.map(String));
    for (const width of [390, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      const clipped = await page.$$eval("#detail td", (all) =>
        all.filter((td) => td.scrollWidth > td.clientWidth).map((td) => td.textContent),
      );
      assert.deepEqual(clipped, [], `${width} px`);
    }
    assert.deepEqual(await texts(".log .op:last-child"), heads.map(String));
    await requireDarkAndNarrow("long");
  });

  it("opens at the first view change, hides stutters, draws the quorum and searches", async () => {
    await visit(["trace", "show", run]);
    const events = lines().slice(1),
      first = events.find((e) => e.after.status === "view_change");
    assert.equal(await text("#detail h2"), `Step ${first.step}, line ${first.step + 1}. ${first.action}`);
    assert.equal(await count(".event.stutter"), 0);
    await page.check("#finer");
    assert.ok((await count(".event.stutter")) > 0);
    await page.uncheck("#finer");
    await page.fill("#search", "primarycommit");
    await page.click("#next");
    assert.match(
      await text("#found"),
      new RegExp(`^\\d+ of ${events.filter((e) => e.action === "PrimaryCommit").length}$`),
    );
    assert.match(await text("#detail"), /PrepareOK op=\d+ from r\d/);
    assert.ok((await count(".message.PrepareOK.near")) > 0 && (await count(".message.Reply")) > 0);
    await page.fill("#search", "op=nothing");
    await page.check("#only");
    assert.deepEqual([await count(".event"), await count(".event.chosen")], [1, 1]);
    await page.press("#search", "Escape");
    assert.ok((await count(".event")) > 1);
    assert.equal(await count(".searching"), 0);
  });

  it("keeps the selected step in sight of a filter", async () => {
    const isInSight = () =>
      page.evaluate(() => {
        const [step, frame] = [".event.chosen rect", "#scroll"].map((query) =>
          document.querySelector(query)?.getBoundingClientRect(),
        );
        return step?.top >= frame.top && step.bottom <= frame.bottom;
      });
    await visit(["trace", "show", run]);
    await page.fill("#search", "PrimaryCommit");
    await page.check("#only");
    assert.ok(await isInSight());
    await page.locator("#views button").last().click();
    assert.ok(await isInSight());
    await page.press("#search", "Escape");
    assert.ok(await isInSight());
    await requireDarkAndNarrow("trace");
  });

  it("opens on a phone with its step numbers and all lanes in sight", async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    await visit(["check", "--bug", "core_longest_log"]);
    const hidden = await page.$$eval(".event :is(rect, .step), #heads span", (all) =>
      all.map((e) => e.getBoundingClientRect()).filter((b) => b.left < 0 || b.right > innerWidth),
    );
    assert.deepEqual(hidden, []);
    assert.equal(new Set(await page.locator("#views .failure").allInnerTexts()).size, 2);
    await page.locator("#detail [data-step]").first().focus();
    assert.ok((await page.$eval("#detail", (pane) => pane.scrollTop)) > 0);
    await page.keyboard.press("Enter");
    const pane = await page.evaluate(() => [document.activeElement.id, document.activeElement.scrollTop]);
    assert.deepEqual(pane, ["detail", 0]);
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  it("finds the text that it shows", async () => {
    await visit(["check", "--bug", "core_longest_log"]);
    for (const word of ["op=2@0", "log_view=0", "PrepareOK", "chooses"]) {
      await page.fill("#search", word);
      assert.match(await text("#found"), /[1-9]\d*$/, word);
    }
    await page.press("#search", "Escape");
    await requireDarkAndNarrow("core");
  });

  it("says that a replica has dropped an op that a commit counts", async () => {
    await visit(["check", "--bug", "longest_log"]);
    assert.match(await text("#sentence"), /That entry .* log of r1 only\. r2 had it earlier/);
    assert.equal(new Set(await texts("#detail .strip .op:first-child")).size > 1, true);
    assert.match((await texts(".event")).join(), /Own votelog=\[1\./);
    await requireDarkAndNarrow("mutant");
  });

  const test = (bug) => [
    ...["test", "--exec", `python3 examples/python/node.py ${bug}`, "--seeds", "1..40"],
    ...["--save", join(folder, `${bug}.json`), "--timeout", "1m"],
  ];

  it("shows the failure, the first deviation and the logs of a test", async () => {
    const report = await visit(test("transfer_truncates"));
    const [, step, why] = /safety violation at step (\d+): (.*)/.exec(report),
      [, cause] = /first deviation at step (\d+)/.exec(report);
    assert.ok((await text("#detail h2")).startsWith(`${step}. `));
    assert.ok((await text("#detail")).includes(why));
    const row = new RegExp(`^  ${step} +(\\d) .* log=\\[(.*?)\\]`, "m").exec(report);
    const ops = page.locator(".log").nth(Number(row[1])).locator(".op:not(.missing)");
    const entries = await ops.evaluateAll((all) => all.map((op) => op.lastChild.textContent));
    assert.equal(entries.join(" "), row[2]);
    await requireDarkAndNarrow("test");
    await page.locator("#views .failure").last().dispatchEvent("click");
    assert.ok((await text("#detail h2")).startsWith(`${cause}. `));
    assert.match(await text("#detail"), /✕ first deviation/);
  });

  it("has each step after the faults of a stall, and blames none of them", async () => {
    const report = await visit(test("client_table_keeps_dropped"));
    const later = [...report.matchAll(/^ {2}(\+\d+) /gm)].map((m) => m[1]);
    assert.ok(later.length > 0, report);
    assert.deepEqual((await texts(".event .step")).filter((tag) => tag[0] === "+"), later);
    assert.match(await text("#detail"), /✕ liveness violation/);
    assert.equal(await count(".event.chosen.refused"), 0);
    const [, starving] = /replica (\d) has not executed/.exec(report);
    assert.deepEqual(await texts("#heads .starving"), [`✕ r${starving}`]);
    await requireDarkAndNarrow("stall");
  });

  it("has the witness of a history as text", async () => {
    const [history, file] = ["history.txt", "history.html"].map((name) => join(folder, name));
    const events = [
      [0, "invoke", "write", 1],
      [0, "ok", "write", 1],
      [1, "invoke", "cas", "[1 2]"],
      [1, "ok", "cas", "[1 2]"],
      [2, "invoke", "read", "nil"],
      [2, "ok", "read", 1],
    ];
    const line = ([p, type, f, value]) => `{:process ${p} :type :${type} :f :${f} :value ${value}}`;
    writeFileSync(history, events.map(line).join("\n"));
    assert.equal(viewstamp("lin", "check", "--html", file, history).status, 1);
    await page.setViewportSize({ width: 390, height: 800 });
    await page.goto(pathToFileURL(file).href);
    assert.ok(await page.$eval(".chart", (chart) => chart.scrollWidth <= chart.clientWidth));
    await requireDarkAndNarrow("history");
    const items = await texts("details[open] li");
    assert.equal(items.length, 3);
    assert.match(items[1], /process 1.*time \[\d+, \d+\].*state after it: 2/s);
    assert.match(items[2], /cannot be ordered/);
  });

  it("takes hostile text as text, and draws only what is in sight of a long trace", async () => {
    const [header, ...events] = lines();
    const long = Array.from({ length: 10_000 }, (_, i) => ({
      ...events[i % events.length],
      step: i + 1,
    }));
    long[9_999] = {
      ...long[0],
      step: 10_000,
      group: HOSTILE,
      action: HOSTILE,
      stutter: true,
      args: { reason: HOSTILE },
      after: { ...long[0].after, op_head: 2 ** 63, head_checksum: HOSTILE },
    };
    await visit(["trace", "show", rewritten([{ ...header, source: HOSTILE }, ...long])], "#10000");
    assert.equal(await text("#detail h2"), `Step 10000, line 10001. ${HOSTILE}`);
    assert.equal(await count("img, #injected"), 0);
    await page.selectOption("#group", "0");
    const drawn = await count(".event");
    assert.ok(drawn > 10 && drawn < 100);
  });

  it("draws a counterexample of a user's spec, with its state and its source", async (t) => {
    const file = join(folder, "own.html");
    const check = viewstamp("check", "--spec", "examples/takeover", "--workers=1", "--html", file);
    if (check.stdout.startsWith("skipped")) return t.skip("TLC is not available");
    await page.goto(pathToFileURL(file).href);
    assert.deepEqual(await texts("#heads span"), ["n1", "n2", "n3"]);
    assert.equal(await count(".message"), 4);
    assert.match(await text("#detail .failure"), /Durable does not hold.*with n = n3/);
    assert.deepEqual(await texts("#state .changed"), ['"candidate" → "primary"']);
    await page.keyboard.press("ArrowUp");
    assert.match(await text("#sentence"), /^Vote\(n1\) with m = /);
    assert.match(await text("#needs"), /"ask".* from n3 step 5/);
    assert.match((await texts("#source .used")).join(), /m\.view > view\[n\]/);
    const widths = await page.$$eval("#state thead th", (all) => all.map((th) => th.offsetWidth));
    assert.equal(widths.length, 3);
    assert.ok(Math.max(...widths) - Math.min(...widths) <= 1, `unequal columns: ${widths}`);
    await requireDarkAndNarrow("spec");
    await page.fill("#search", /Takeover\.tla:\d+/.exec(await text("#detail h2"))[0]);
    assert.match(await text("#found"), /[1-9]\d*$/);
  });

  it("shades only the steps that repeat", async (t) => {
    const file = join(folder, "loop.html");
    const spec = "cmd/internal/cli/checkcmd/testdata/specs/loop";
    const check = viewstamp("check", "--spec", spec, "--html", file);
    if (check.stdout.startsWith("skipped")) return t.skip("TLC is not available");
    await page.goto(pathToFileURL(file).href);
    const shaded = await page.$$eval(".event", (all) => {
      const { y } = document.querySelector(".loop").getBBox();
      return all.filter((e) => e.getBBox().y >= y).map((e) => e.querySelector("title").textContent);
    });
    assert.deepEqual(shaded, ["Ask", "GiveUp"]);
  });
});
