// Writes the README's picture to the file that is the only argument: make picture.
import { writeFile } from "node:fs/promises";
import { idle, launch, serveProgram } from "./browser.mjs";

const [browser, server] = await Promise.all([launch(), serveProgram()]);
try {
  const page = await browser.newPage({
    viewport: { width: 1280, height: 750 },
    reducedMotion: "reduce",
  });
  await page.goto(`${server.url}#lesson=2_view_change&at=18`);
  await idle(page);
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 90 });
  await writeFile(process.argv[2], data, "base64");
} finally {
  await Promise.all([browser.close(), server.stop()]);
}
