// Uses both builds of the playground as a person would: make test-web.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "node:test";
import { idle, serveProgram, serveSite } from "./browser.mjs";
import {
  HOSTILE,
  count,
  folder,
  key,
  logOf,
  misfits,
  noProblems,
  page,
  press,
  requireDarkAndNarrow,
  select,
  skip,
  text,
  texts,
  viewstamp,
} from "./page.mjs";

/** Presses Step until the sentence has some words, and reports whether it has. */
const stepUntil = (words, most) =>
  page.evaluate(
    async ([words, most]) => {
      const isThere = () => document.getElementById("sentence").textContent.includes(words);
      for (let i = 0; i < most && !isThere(); i++) {
        document.getElementById("step").click();
        while (document.body.ariaBusy !== "false") await new Promise((go) => setTimeout(go));
      }
      return isThere();
    },
    [words, most],
  );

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

    const travel = async (by) => {
      await page.evaluate(
        (by) =>
          new Promise((resolve) => {
            addEventListener("popstate", resolve, { once: true });
            history.go(by);
          }),
        by,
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
          assert.doesNotMatch(sentence, /undefined|NaN|records|no message is sent|scenario runs/, file);
          assert.doesNotMatch(note, /You are in control/, file);
          const isOutside = /^(All|The link|The network|A \w+ .* is lost|r\d crashes)/.test(sentence);
          assert.equal(kinds, isOutside ? "" : "Rule,TLA+,Go", sentence);
          assert.doesNotMatch(sentence, /…|reason|classifies/, file);
        }
        const replies = steps.flatMap(([s]) => s.match(/replies to request \w\./g) ?? []);
        if (!twin) assert.deepEqual(replies, [...new Set(replies)], file);
        assert.match(steps.at(-1)[0], twin ? /^✕/ : /^✓ The check passes/, file);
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
      assert.match(await text("#sentence"), /r2 receives a Prepare .* already stores op 1/);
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
      assert.match(await text("#sentence"), /in flight: press Step or Play/);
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
      assert.match(await stepToMerge("2_view_change", 1), /log view 0, and the longest log wins/);
      assert.match(await stepToMerge("2b_later_view", 2), /log of r2: .*latest log view, 1/);
      assert.deepEqual(await texts("#votes th small"), ["wins"]);
      assert.deepEqual(await texts("#votes .winner b"), ["1", "c", "–"]);
      assert.match(await stepToMerge("twin_2b_later_view", 2), /winner is the log of r0.*r2 has a later/);
      assert.match(await stepToMerge("6_iggy_4294", 2), /they tie/);
      assert.deepEqual(await texts("#votes th small"), ["ties", "ties"]);
      assert.match(await stepToMerge("5b_corruption", 1), /body of op 1\. r1 nacks op 1/);
      assert.match(await stepToMerge("twin_5b_corruption", 1), /dropped.*r1 and r2 nack op 1/);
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

    it("shows each defect to a user who follows its hint word for word", async (t) => {
      if (serve !== serveProgram) return t.skip("both builds have the same engine");
      /** Reports whether each step of a hint was possible. */
      async function followHint(steps) {
        await press("Start again");
        for (const step of steps) {
          const words = /^Step until "(.*)"$/.exec(step)?.[1];
          if (!words && (await page.getByRole("button", { name: step, exact: true }).count()) === 0)
            return false;
          if (!words) await press(step);
          else if (!(await stepUntil(words, 40))) return false;
        }
        return true;
      }
      await select("#lesson", "");
      await select("#size", "3");
      const defects = await page
        .locator("#mutant option")
        .evaluateAll((all) => all.map((o) => o.value).filter(Boolean));
      assert.ok(defects.length > 0);
      for (const defect of defects) {
        await press("Start again");
        await select("#mutant", defect);
        const steps = /^The defect is on.* from step 0: (.*)\.$/.exec(await text("#note"))[1].split(". ");
        assert.ok(await followHint(steps), `${defect}: ${await text("#sentence")}`);
        assert.match(await text("#sentence .alarm"), /Violation|Core refuses/, defect);
        assert.match(await text("#judge"), /refuses a step/, defect);
        await select("#mutant", ""); // The same actions are harmless without the defect.
        await key("End");
        assert.match(await text("#judge"), /allows every step/, defect);
        assert.equal(await count("#invariants .broken"), 0, defect);
      }
    });

    it("has its main button on a phone's first screen", async () => {
      await select("#lesson", "");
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
        [/^A quorum holds each committed op/, /Durable ==/],
      ]) {
        await page.getByRole("button", { name, exact: true }).focus();
        await key("Enter");
        assert.match(await text("#dialog"), passage);
        await key("Escape");
      }
    });

    it("links a sentence to the function that takes its step", async () => {
      const served = [/receives a RequestPrepares/, "onRequestPrepares"];
      for (const [lesson, ...links] of [
        ["2_view_change", [/receives a DoViewChange/, "onDoViewChange"], served],
        ["5_recovery", [/timer and sends a RequestStartView/, "probe"], served],
      ]) {
        await follow(`lesson=${lesson}&at=1`);
        for (const [sentence, name] of links) {
          while (!sentence.test(await text("#sentence")) && (await page.isHidden("#next")))
            await key("ArrowRight");
          assert.match(await text("#sentence"), sentence);
          assert.equal((await texts("#sources .link")).at(-1), name);
        }
      }
    });

    it("introduces the seal, and has the controls that a lesson's end names", async () => {
      await follow("lesson=2_view_change&at=11");
      await key("ArrowRight");
      assert.match(await text("#note"), /the view is sealed/);
      assert.match(await text("#sentence"), /r1 .* sends a StartViewChange \(seal answer\)/);
      assert.match(await text("#flight"), /seal question.*seal answer/);
      await requireDarkAndNarrow("playground");
      await follow("lesson=2_view_change&at=20");
      assert.match(await text("#r1"), /sealed/);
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
        await travel(-1);
        assert.equal(await text("main"), state);
      };
      const misspelt = saved.replace("\nrequest", "\nrequets");
      for (const [content, message] of [
        [misspelt, "stops early"],
        [saved.trimEnd().slice(0, -3), "does not play the run"],
        [saved.replaceAll("\n\n", "\n"), "does not play the run"],
        [saved.slice(0, saved.indexOf("\nstep")), "its commands have changed"],
        ["Title\n-----\ncluster of notes\n", "is not a scenario"],
      ]) {
        await openFile(content, message); // The question is dismissed.
        assert.equal(await text("main"), state, message);
      }
      for (const hash of ["lesson=1_normal_case&at=4)", "junk", "steps=cluster;request&at=5"]) {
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

    it("has an action after Back and Forward, however soon the user goes back", async () => {
      await follow("lesson=1_normal_case&at=0");
      await select("#lesson", "");
      for (const name of ["Send request", "Crash r1", "Crash r2"]) await press(name);
      await travel(-1);
      assert.equal(await page.inputValue("#lesson"), "1_normal_case");
      await travel(1);
      assert.deepEqual(await texts(".role"), ["primary", "down", "down"]);
    });

    it("keeps an earlier session if the server is stopped during Back", async (t) => {
      if (serve !== serveProgram) return t.skip("the static site needs no server");
      await select("#lesson", "");
      await press("Crash r1");
      await select("#lesson", "2_view_change");
      await page.evaluate(() => void (window.fetch = () => Promise.reject(new Error("stopped"))));
      await travel(-1);
      assert.match(await text("#error"), /The server does not answer/);
      await page.waitForTimeout(500); // No late write of the address may follow.
      await page.reload();
      await idle(page);
      assert.deepEqual(await texts(".role"), ["primary", "down", "backup"]);
    });

    it("returns with Back to the steps that one key has replaced", async () => {
      await follow("steps=cluster server stepwise level=5;request;step n=58&at=59");
      await key("Home");
      await key("R");
      assert.equal(await text("#count"), "1 / 1");
      await travel(-1);
      assert.equal(await text("#count"), "0 / 59");
    });

    it("stays in its entry of the history when it refuses a link", async () => {
      await follow("lesson=4_repair&at=2");
      await follow("lesson=3_commit_walk&at=1");
      for (const hash of ["junk", "lesson=1_normal_case&at=4)"]) await follow(hash);
      assert.match(await text("#error"), /link is damaged/);
      await travel(-1);
      assert.equal(await page.inputValue("#lesson"), "4_repair");
    });

    it("shows the session's lesson and defect if the server is stopped", async (t) => {
      if (serve !== serveProgram) return t.skip("the static site needs no server");
      await select("#lesson", "");
      await page.evaluate(() => void (window.fetch = () => Promise.reject(new Error("stopped"))));
      for (const [list, value] of [
        ["#lesson", "4_repair"],
        ["#mutant", "no_nonce"],
      ]) {
        await select(list, value);
        assert.match(await text("#error"), /The server does not answer/);
        assert.equal(await page.inputValue(list), "");
      }
      await page.reload();
      await idle(page);
    });

    it("names a vote that a merge leaves out, and keeps five replicas in sight", async () => {
      const losses = [1, 2, 3].map((r) => `lose prepare from=r0 to=r${r}`).join(";");
      await follow(
        `steps=cluster server stepwise replicas=5 level=5;request to=r0;${losses};` +
          "receive prepare from=r0 to=r4;crash r0;step n=98&at=104",
      );
      assert.match(await text("#reason"), /^These 3 votes .* The vote of r4 had arrived too/);
      await page.evaluate(() => scrollTo(0, 0));
      const [last, footer] = await Promise.all(["#r4", "footer"].map((q) => page.locator(q).boundingBox()));
      assert.ok(last.y + last.height <= footer.y + 1);
      await select("#lesson", "");
      await select("#size", "3");
    });

    it("gives facts in place of the replica's code words", async () => {
      for (const [hash, words] of [
        ["1_normal_case&at=4", /Op 1 needs 2 acknowledgements, and has 2: from r0 and r1/],
        ["1_normal_case&at=6", /refuses it: op 1 is already committed/],
        ["1_normal_case&at=7", /acts on its heartbeat timer/],
        ["2_view_change&at=27", /for the log that it has chosen, which is not its own yet/],
      ]) {
        await follow(`lesson=${hash}`);
        assert.match(await text("#sentence"), words);
      }
      assert.doesNotMatch(await text("#votes"), /nack/);
      await follow("lesson=2b_later_view&at=40");
      assert.ok(await stepUntil("no longer has ops 1 to 2 (a and b) in its log", 80));
    });

    it("counts a primary whose copy has become corrupt", async () => {
      await select("#lesson", "");
      await select("#mutant", "nack_faulty");
      await press("Send request");
      await page.locator("#r0").getByRole("button", { name: /^Corrupt/ }).dispatchEvent("click");
      await idle(page);
      assert.ok(await stepUntil("from r1 and commits op 1", 5));
      assert.match(await text("#sentence"), /needs 2 acknowledgements, and has 2: from r0 and r1/);
      await select("#mutant", "");
    });

    it("can corrupt a body without a defect, and says why a replica does not serve it", async () => {
      await select("#lesson", "");
      await press("Send request");
      assert.ok(await page.getByRole("button", { name: "Corrupt r0" }).isEnabled());
      assert.deepEqual(await misfits(360), []);
      await follow("lesson=5b_corruption&at=28");
      assert.match(await text("#sentence"), /sends no answer, because its copy of op 1 is corrupt/);
    });

    it("draws a deaf replica", async () => {
      await follow("lesson=5c_deaf_replica&at=2");
      assert.match(await text("#r2"), /deaf/);
      assert.equal(await count(".wire.cut"), 2);
      await requireDarkAndNarrow("deaf");
    });

    it("pauses for a link, and keeps the way back to the lesson", async () => {
      await follow("lesson=2_view_change&at=3");
      await press("Play");
      await press("Share link");
      assert.equal(await text("#play"), "Play");
      await key("Escape");
      await page.locator("#request").dispatchEvent("click");
      await idle(page);
      await travel(-1);
      assert.ok(await page.locator("#return").isHidden());
      await travel(1);
      assert.ok(await page.locator("#return").isVisible());
    });

    it("shows the number of a probe in its answer, and the ops that a repair asks for", async () => {
      const fields = [];
      for (const step of [16, 18]) {
        await follow(`lesson=5_recovery&at=${step}`);
        await page.locator("#delivered").dispatchEvent("click");
        fields.push(/Number of the probe(\w{4}…\w{4})$/.exec(await text("#dialog dl"))[1]);
        await key("Escape");
      }
      assert.equal(fields[0], fields[1]);
      assert.match(await text("#sentence"), /sends a RequestPrepares for op 2 to r0/);
    });

    it("keeps the keyboard's focus when the last message is dropped", async () => {
      await select("#lesson", "");
      await press("Send request");
      await page.getByRole("button", { name: "Drop Prepare from r0 to r2" }).focus();
      await key("Enter");
      assert.equal(await page.evaluate(() => document.activeElement.id), "step");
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
