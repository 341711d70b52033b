// The one open page that the tests of a file share, and the ways to use and to inspect it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { executablePath, idle, launch } from "./browser.mjs";

export const skip = !executablePath && "no chromium is on PATH, and CHROMIUM is not set";
export const folder = mkdtempSync(join(tmpdir(), "viewstamp-web-"));
export const HOSTILE = "</script><img src=x><b id=injected>";
export const viewstamp = (...words) =>
  spawnSync(process.env.VIEWSTAMP, words, { encoding: "utf8", timeout: 120_000 });
const problems = [];
let browser;
export let page;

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
export const noProblems = () => assert.deepEqual(problems.splice(0), []);

export const text = (query) => page.locator(query).textContent();
export const texts = (query) => page.locator(query).allTextContents();
export const count = (query) => page.locator(query).count();
/** Clicks a control by its accessible name, without waiting for a painted frame. */
export const press = async (name) => {
  await page.getByRole("button", { name, exact: true }).first().dispatchEvent("click");
  await idle(page);
};
export const key = async (name) => {
  await page.keyboard.press(name);
  await idle(page);
};
export const select = async (id, value) => {
  await page.selectOption(id, value);
  await idle(page);
};
export const logOf = (r) => page.locator(`#r${r} .op`).evaluateAll((ops) => ops.map((op) => op.ariaLabel));

/** What does not fit at this width: the page itself, its controls, and overlapping message labels. */
export async function misfits(width) {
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
export async function requireDarkAndNarrow(name) {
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
