// Uses the playground, in both builds, and the trace page as a person would: make test-web.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "node:test";
import { pathToFileURL } from "node:url";
import { executablePath, idle, launch, serveProgram, serveSite } from "./browser.mjs";

const skip = !executablePath && "no chromium is on PATH, and CHROMIUM is not set";
const folder = mkdtempSync(join(tmpdir(), "viewstamp-web-"));
const HOSTILE = "</script><img src=x><b id=injected>";
const viewstamp = (...words) =>
  spawnSync(process.env.VIEWSTAMP, words, { encoding: "utf8", timeout: 120_000 });
const problems = [];
let browser, page;

before(async () => {
  if (skip) return;
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
  page.setDefaultTimeout(120_000);
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
  page.on(
    "request",
    (r) => /^(http:\/\/127\.0\.0\.1:|file:|blob:|data:)/.test(r.url()) || problems.push(r.url()),
  );
});
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});
const noProblems = () => assert.deepEqual(problems.splice(0), []);

const text = (query) => page.locator(query).textContent();
const texts = (query) => page.locator(query).allTextContents();
const count = (query) => page.locator(query).count();
/** Clicks a control by its accessible name, without waiting for a painted frame. */
const press = async (name) => {
  await page.getByRole("button", { name, exact: true }).first().dispatchEvent("click");
  await idle(page);
};
const key = async (name) => {
  await page.keyboard.press(name);
  await idle(page);
};
const select = async (id, value) => {
  await page.selectOption(id, value);
  await idle(page);
};
const logOf = (r) => page.locator(`#r${r} .op`).evaluateAll((ops) => ops.map((op) => op.ariaLabel));

/** What does not fit at this width: the page itself, its controls, and overlapping message labels. */
async function misfits(width) {
  await page.setViewportSize({ width, height: 800 });
  const found = await page.evaluate(() => {
    const boxes = (query) =>
      [...document.querySelectorAll(query)].map((e) => [e, e.getBoundingClientRect()]);
    const pills = boxes(".pill:not(.gone) rect");
    return [
      ...boxes("html, button, select, .op").filter(
        ([e, b]) =>
          b.right > innerWidth + 1 || (e.tagName === "HTML" && e.scrollWidth > innerWidth),
      ),
      ...pills.filter(([e, a]) =>
        pills.some(
          ([o, b]) =>
            o !== e && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom,
        ),
      ),
    ].map(([e]) => `${e.tagName} ${e.parentElement?.textContent.slice(0, 60)}`);
  });
  await page.setViewportSize({ width: 1280, height: 800 });
  return found;
}

/**
 * Requires that the open page is dark and fits a phone. SCREENSHOTS names a folder for pictures.
 */
async function requireDarkAndNarrow(name) {
  await page.emulateMedia({ colorScheme: "dark" });
  const back = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.equal(back, "rgb(18, 21, 26)", name);
  assert.deepEqual(await misfits(390), [], name);
  const painted = () => page.evaluate(() => new Promise(requestAnimationFrame));
  for (const width of process.env.SCREENSHOTS ? [390, 1280] : []) {
    await painted();
    await page.setViewportSize({ width, height: 800 });
    await painted();
    await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`) });
  }
  await page.emulateMedia({ colorScheme: "light" });
}

for (const [build, serve] of Object.entries({
  "viewstamp play": serveProgram,
  "static site": serveSite,
})) {
  describe(`the playground of ${build}`, { skip }, () => {
    let server;
    before(async () => {
      if (skip) return;
      server = await serve();
      await page.goto(server.url);
      await idle(page);
    });
    after(() => server?.stop());
    afterEach(noProblems);
    const follow = async (hash) => {
      await page.evaluate(
        (hash) =>
          new Promise((resolve) => {
            addEventListener("hashchange", resolve, { once: true });
            location.hash = hash;
          }),
        hash,
      );
      await idle(page);
    };

    it("plays each lesson to its end, well without its defect and badly with it", async () => {
      for (const file of readdirSync("traces/testdata/lessons")) {
        const twin = file.startsWith("twin_");
        await select("#lesson", file.replace(/^twin_|\.txt$/g, ""));
        if (twin) await page.locator("#defect").dispatchEvent("click");
        await idle(page);
        const steps = await page.evaluate(async () => {
          const seen = [],
            get = (id) => document.getElementById(id);
          for (;;) {
            seen.push([
              get("sentence").textContent,
              get("note").textContent,
              [...get("sources").querySelectorAll(".kind")].map((e) => e.textContent).join(),
            ]);
            if (!get("next").hidden) return seen;
            get("step").click();
            for (let i = 0; i < 20; i++) await null; // Usually enough, and no frame is painted.
            while (document.body.ariaBusy !== "false")
              await new Promise((resolve) => setTimeout(resolve));
          }
        });
        assert.ok(steps.length > 12, file);
        for (const [sentence, note, kinds] of steps.slice(0, -1)) {
          assert.doesNotMatch(sentence, /undefined|NaN|records|nothing happens|A timer of/, file);
          assert.doesNotMatch(note, /You are in control/, file);
          assert.equal(kinds, sentence === steps[0][0] ? "" : "Rule,TLA+,Go", sentence);
        }
        const replies = steps.flatMap(([s]) => s.match(/op \d+ and replies to the client/g) ?? []);
        if (!twin) assert.deepEqual(replies, [...new Set(replies)], file);
        assert.match(steps.at(-1)[0], twin ? /ends badly/ : /ends as expected/, file);
        assert.equal(
          (await count("#invariants .broken")) > 0,
          twin && !/4075|deaf/.test(file), // Those two defects stall, and violate no invariant.
          file,
        );
      }
    });

    it("changes views by hand, goes back, and shares and saves the session", async () => {
      await select("#lesson", "");
      for (const name of [
        "Send request",
        "Drop Prepare from r0 to r1",
        "Duplicate Prepare from r0 to r2",
        "Deliver Prepare from r0 to r2",
      ])
        await press(name);
      assert.match(await text("#sentence"), /r2 already has op 1/);
      await press("Deliver PrepareOK from r2 to r0");
      assert.deepEqual(await logOf(0), ["op 1, request a, committed"]);
      for (const name of [
        "Crash r0",
        "Time out r1",
        "Deliver StartViewChange from r1 to r2",
        "Deliver StartViewChange from r2 to r1",
      ])
        await press(name);
      assert.deepEqual(await texts(".role"), ["down", "view change", "view change"]);
      while ((await count("#flight [data-command]")) > 0) {
        await page.locator("#flight [data-command]").first().dispatchEvent("click");
        await idle(page);
      }
      assert.match(await text("#sentence"), /wait for a timer: press Step or Play/);
      assert.match(await text("#flight"), /Step or Play lets time pass/);
      for (let i = 0; i < 30 && !(await text("#requests")).includes("answered"); i++)
        await key("ArrowRight");
      assert.deepEqual(await texts(".role"), ["down", "primary", "backup"]);
      assert.deepEqual(await logOf(1), ["op 1, request a, executed"]);
      await press("Restart r0");
      await press("Cut the link between r0 and r1");
      await key("ArrowLeft");
      assert.equal(await count(".wire.cut"), 0);
      await key("End");
      assert.equal(await count(".wire.cut"), 1);

      const state = [await text("main"), await text("#count")];
      await press("Share link");
      const address = await page.inputValue("#address");
      assert.equal(await page.evaluate(() => location.href), address);
      await key("Escape");
      const [download] = await Promise.all([page.waitForEvent("download"), press("Save")]);
      const file = join(folder, download.suggestedFilename());
      await download.saveAs(file);
      assert.match(readFileSync(file, "utf8"), /r1 BecomePrimary view=1/);
      assert.equal(viewstamp("sim", "scenario", file).status, 0);
      await press("Start again");
      await follow(new URL(address).hash);
      assert.deepEqual([await text("main"), await text("#count")], state);
      await press("Start again");
      await page.setInputFiles("#file", file);
      await page.locator("#count", { hasNotText: "0 / 0" }).waitFor();
      assert.deepEqual([await text("main"), await text("#count")], state);
    });

    it("keeps the session over a reload, and asks before it discards it", async () => {
      await select("#lesson", "");
      for (const name of ["Crash r0", "Send request"]) await press(name);
      assert.equal(await text("#requests"), "a lost");
      const state = await text("main");
      await page.waitForFunction(() => location.hash.endsWith("r0&at=2"));
      await page.reload();
      await idle(page);
      assert.equal(await text("main"), state);
      page.once("dialog", (dialog) => dialog.dismiss());
      await select("#size", "5");
      assert.deepEqual([await text("main"), await page.inputValue("#size")], [state, "3"]);
    });

    it("steps and plays by key after a use of the list or the switch", async () => {
      await page.focus("#lesson");
      await select("#lesson", "6_iggy_4294");
      await key("ArrowRight");
      assert.equal(await page.inputValue("#lesson"), "6_iggy_4294");
      assert.match(await text("#count"), /^1 \//);
      await page.click("#defect");
      await idle(page);
      await key(" ");
      assert.deepEqual([await text("#play"), await page.isChecked("#defect")], ["Pause", true]);
      await key("End");
      assert.equal(await text("#r2 .role"), "stopped");
      assert.equal(await count("main [data-command]:enabled"), 0);
      await key("ArrowRight");
      assert.match(await text("#notice"), /The lesson ends here/);
      await key("Tab");
      await page.focus("#defect");
      await key(" ");
      assert.equal(await page.isChecked("#defect"), false);
    });

    it("shows a lesson's text and all logs together on a phone", async () => {
      await page.setViewportSize({ width: 375, height: 667 });
      for (const hash of ["lesson=2_view_change&at=11", "lesson=6_iggy_4294&at=0"]) {
        await follow(hash);
        await page.evaluate(() => scrollTo(0, 0));
        const [logs, footer] = await Promise.all(
          ["#logs", "footer"].map((query) => page.locator(query).boundingBox()),
        );
        assert.ok(logs.y + logs.height <= footer.y, hash);
      }
      await page.setViewportSize({ width: 1280, height: 800 });
    });

    it("shows the votes of a merge, and which log won and why", async () => {
      const stepToMerge = async (lesson, view) => {
        await follow(`lesson=${lesson}&at=0`);
        while (!(await text("#votes")).includes(`view ${view}`)) await key("ArrowRight");
        return text("#reason");
      };
      assert.match(await stepToMerge("2_view_change", 1), /log view 0, so the longest log wins/);
      assert.match(await stepToMerge("2b_later_view", 2), /log of r2: .*latest log view, 1/);
      assert.deepEqual(await texts("#votes th small"), ["wins"]);
      assert.deepEqual(await texts("#votes .winner b"), ["1", "c", "–"]);
      assert.match(await stepToMerge("twin_2b_later_view", 2), /r0 wins.*r2 would win/);
      assert.match(await stepToMerge("6_iggy_4294", 2), /they tie/);
      assert.deepEqual(await texts("#votes th small"), ["ties", "ties"]);
      assert.match(await stepToMerge("5b_corruption", 1), /op 1, and too few nack it/);
      assert.match(await stepToMerge("twin_5b_corruption", 1), /dropped.*r1 and r2 nack it/);
      await key("End");
      assert.equal(await page.isHidden("#votes"), true);
    });

    it("opens any message, and shows the value that the requests set", async () => {
      await select("#lesson", "");
      for (const name of ["Send request", "Prepare"]) await press(name);
      assert.match(await text("#dialog"), /Prepare from r0 to r1.*Op1Requestx = a/s);
      await key("Escape");
      for (const name of ["Step", "Step", "Step", "Open the message"]) await press(name);
      assert.match(await text("#dialog"), /PrepareOK from r1 to r0/);
      await key("Escape");
      await press("Step");
      assert.deepEqual(await texts(".value"), ["x = a", "x = –", "x = –"]);
    });

    it("has a hint for each defect, and its main button on a phone's first screen", async () => {
      await select("#lesson", "");
      const defects = await page
        .locator("#mutant option")
        .evaluateAll((all) => all.map((o) => o.value));
      for (const defect of defects.filter(Boolean)) {
        await select("#mutant", defect);
        assert.match(await text("#note"), /^The defect is on/, defect);
      }
      await select("#mutant", "");
      await page.setViewportSize({ width: 375, height: 667 });
      await page.evaluate(() => scrollTo(0, 0));
      const [request, footer] = await Promise.all(
        ["#request", "footer"].map((query) => page.locator(query).boundingBox()),
      );
      assert.ok(request.y + request.height <= footer.y);
      await page.setViewportSize({ width: 1280, height: 800 });
    });

    it("plays five replicas through a crash, and pauses", async () => {
      await select("#lesson", "");
      await select("#size", "5");
      await select("#speed", "10");
      for (const name of ["Crash r0", "Time out r1", "Deliver StartViewChange from r1 to r2"])
        await press(name);
      assert.deepEqual([...(await misfits(360)), ...(await misfits(800))], []);
      await press("Play");
      await page.locator("#r3", { hasNotText: "view 0 · normal" }).waitFor();
      await press("Pause");
      assert.equal(await text("#play"), "Play");
    });

    it("leaves a lesson by acting, returns to it, and opens its sources", async () => {
      await follow("lesson=1_normal_case&at=4");
      assert.equal(await count("main button[data-command]:visible"), 0);
      await page.focus("#more");
      await key("Enter");
      assert.equal(await page.evaluate(() => document.activeElement.id), "request");
      await press("Crash r0");
      assert.equal(await text("#count"), "5 / 5");
      await press("Back to the lesson");
      for (const [name, passage] of [
        ["R3", /PrepareOK promises/],
        ["Commit", /Commit\(r\) ==/],
        ["onPrepareOK", /func \(r \*Replica\) onPrepareOK/],
        ["A quorum holds each committed op", /Durable ==/],
      ]) {
        await page.getByRole("button", { name, exact: true }).focus();
        await key("Enter");
        assert.match(await text("#dialog"), passage);
        await key("Escape");
      }
    });

    it("introduces the seal, and has the controls that a lesson's end names", async () => {
      await follow("lesson=2_view_change&at=11");
      await key("ArrowRight");
      assert.match(await text("#note"), /the view is sealed/);
      assert.match(await text("#sentence"), /r1 tells r2 that it is still in the new view/);
      await requireDarkAndNarrow("playground");
      await key("End");
      assert.ok(await page.getByRole("button", { name: "Restart r0" }).isVisible());
      await page.focus("#next");
      await key("Enter");
      assert.equal(await page.evaluate(() => document.activeElement.id), "step");
    });

    it("takes a double click as one action", async () => {
      await select("#lesson", "");
      await press("Send request");
      for (const name of ["Drop Prepare from r0 to r1", "Crash r2"]) {
        await page.getByRole("button", { name }).dblclick({ delay: 100 });
        await idle(page);
      }
      assert.equal(await text("#count"), "3 / 3");
    });

    it("delivers a message for each quick click", async () => {
      await select("#lesson", "");
      await press("Send request");
      const deliver = page.getByRole("button", { name: /^Deliver/ }).first();
      for (const clickCount of [1, 2]) {
        await deliver.dispatchEvent("click", { detail: clickCount });
        await idle(page);
      }
      assert.equal(await text("#count"), "3 / 3");
    });

    it("opens a link that names no feature level without seals", async () => {
      await follow("steps=cluster+server+stepwise;request&at=1");
      assert.match(page.url(), /level%3D4/);
    });

    it("keeps a session over a damaged file or link, and returns to it with Back", async () => {
      await select("#lesson", "");
      for (const name of ["Send request", "Step", "Step"]) await press(name);
      const [download] = await Promise.all([page.waitForEvent("download"), press("Save")]);
      const saved = readFileSync(await download.path(), "utf8");
      await press("Crash r0");
      const state = await text("main");
      const openFile = async (content, message) => {
        const buffer = Buffer.from(content);
        await page.setInputFiles("#file", { name: "s.txt", mimeType: "text/plain", buffer });
        await page.locator("#error", { hasText: message }).waitFor();
        await idle(page);
      };
      const back = async () => {
        await page.evaluate(
          () =>
            new Promise((resolve) => {
              addEventListener("hashchange", resolve, { once: true });
              history.back();
            }),
        );
        await idle(page);
        assert.equal(await text("main"), state);
      };
      const misspelt = saved.replace("\nrequest", "\nrequets");
      for (const [content, message] of [
        [misspelt, "stops early"],
        [saved.trimEnd().slice(0, -3), "is cut off"],
        ["Title\n-----\ncluster of notes\n", "is not a scenario"],
      ]) {
        await openFile(content, message); // The question is dismissed.
        assert.equal(await text("main"), state, message);
      }
      for (const hash of ["lesson=1_normal_case&at=4)", "junk"]) {
        await follow(hash);
        assert.match(await text("#error"), /link is (damaged|incomplete)/);
        assert.equal(await text("main"), state, hash);
      }
      page.once("dialog", (dialog) => dialog.accept());
      await openFile(misspelt, "stops early");
      assert.equal(await text("#count"), "0 / 0");
      await back();
      await select("#lesson", "2_view_change");
      await back();
      await press("Start again");
      await back();
    });

    it("has all steps again after a defect that allows only some", async () => {
      await select("#lesson", "");
      await follow("lesson=5b_corruption&at=26");
      await page.locator("#request").dispatchEvent("click");
      await idle(page);
      for (let i = 0; i < 20; i++) {
        const deliver = page.locator("#flight [data-command]").first();
        if ((await deliver.count()) > 0) await deliver.dispatchEvent("click");
        await press("Step");
      }
      const state = [await text("main"), await text("#count")];
      await select("#mutant", "nack_faulty");
      assert.match(await text("#notice"), /steps earlier/);
      await select("#mutant", "");
      assert.deepEqual([await text("main"), await text("#count")], state);
    });

    it("shows a bad link as text, up to the line that fails", async () => {
      page.once("dialog", (dialog) => dialog.accept());
      await follow(
        `at=9&${new URLSearchParams({ steps: `cluster stepwise;# ${HOSTILE};request;${HOSTILE}` })}`,
      );
      assert.equal(await text("#note"), HOSTILE);
      assert.match(await text("#error"), /stops early: line 4: command "<\/script><img"/);
      assert.equal(await count("img, #injected"), 0);
      await follow("steps=cluster;request+n=999999999&at=0");
      assert.match(await text("#error"), /at most 26 requests/);
      for (const hash of ["steps=cluster;request;", "steps=cluster;request;cra", "steps=clu"]) {
        await follow(hash);
        assert.match(await text("#error"), /link is incomplete/);
      }
      const buffer = Buffer.alloc(200_000);
      await page.setInputFiles("#file", { name: "a.png", mimeType: "image/png", buffer });
      await page.locator("#error", { hasText: "a.png is not a scenario" }).waitFor();
      await follow("lesson=constructor");
      assert.match(await text("#error"), /names no lesson/);
    });
  });
}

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
      "r2 restarts in view 1 with the log on its disk, and must recover.",
    );
    assert.equal(await count("#detail .strip .op.uncommitted"), 2);
    await page.getByRole("button", { name: "R2", exact: true }).click();
    assert.match(await text("#dialog"), /Log and log view change together/);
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
    assert.match(await text("#sentence"), /commits op 1, although .* fewer than a majority/);
    assert.match(await text("header"), /mutant core_commit_quorum_minus_one/);
    await visit(["check", "--bug", "core_longest_log"]);
    assert.match(await text("#changes"), /merged = log=\[1@0 2@0\]/);
    await visit(["check", "--bug", "join_is_silent"], "#3");
    assert.match(await text("#sentence"), /tells no other replica/);
    assert.match(await text("#detail .failure"), /does not take this step/);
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
    assert.deepEqual(await texts("#detail .failure b"), [
      "✕ A does not hold",
      "✕ In a further counterexample: B does not hold",
    ]);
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
    assert.equal(await text("#detail h2"), `${bad.step}. PrimaryCommit`);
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
    assert.match(await text("#sentence"), /becomes a learner of r4/);
    assert.match(await text("#detail"), /r0 learner.*r4 primary/);
    assert.match(await text("#detail"), /StartView view=102 from r4/);
  });

  it("opens at the first view change, hides stutters, draws the quorum and searches", async () => {
    await visit(["trace", "show", run]);
    const events = lines().slice(1),
      first = events.find((e) => e.after.status === "view_change");
    assert.equal(await text("#detail h2"), `${first.step}. ${first.action}`);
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
    assert.match(await text("#sentence"), /r1 and r2 had stored\. Since then, r2 has /);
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
    await page.goto(pathToFileURL(file).href);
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
    assert.equal(await text("#detail h2"), `10000. ${HOSTILE}`);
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
