// Writes the README's pictures: make picture. The only argument is the file for the playground, and
// counterexample.webp goes beside it. That one needs TLC.
import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { idle, launch, serveProgram } from "./browser.mjs";

async function capture(page, file) {
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 90 });
  await writeFile(file, data, "base64");
}

const [browser, server] = await Promise.all([launch(), serveProgram()]);
const scratch = await mkdtemp(join(tmpdir(), "viewstamp-picture-"));
try {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 750 },
    reducedMotion: "reduce",
  });
  await page.goto(`${server.url}#lesson=2_view_change&at=9`);
  await idle(page);
  await capture(page, process.argv[2]);

  const run = join(scratch, "run.html");
  const check = ["check", "--spec", "examples/takeover", "--workers", "1", "--html", run];
  spawnSync(process.env.VIEWSTAMP, check, { stdio: "inherit" });
  await page.setViewportSize({ width: 1280, height: 830 });
  await page.goto(pathToFileURL(run).href);
  await capture(page, join(dirname(process.argv[2]), "counterexample.webp"));
} finally {
  await Promise.all([browser.close(), server.stop(), rm(scratch, { recursive: true })]);
}
