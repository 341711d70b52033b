// Starts Chromium and both builds of the playground, for the tests and the README's picture.
// VIEWSTAMP names the program, SITE the static build, and CHROMIUM a browser that is not on PATH.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { delimiter, extname, join } from "node:path";
import { createInterface } from "node:readline";

const { chromium } = createRequire(new URL("../../../.ci/", import.meta.url))("playwright-core");

export const executablePath =
  process.env.CHROMIUM ??
  ["chromium", "chromium-browser", "google-chrome"]
    .flatMap((name) => process.env.PATH.split(delimiter).map((folder) => join(folder, name)))
    .find(existsSync);

export const launch = () =>
  chromium.launch({
    executablePath,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });

/** Runs "viewstamp play". */
export async function serveProgram() {
  const child = spawn(process.env.VIEWSTAMP, ["play", "--port", "0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  for await (const line of createInterface(child.stdout)) {
    return {
      url: /http:\S+/.exec(line)[0],
      stop: () => {
        child.kill();
        return once(child, "exit");
      },
    };
  }
  throw new Error("viewstamp play ended without an address");
}

/** Serves the static build below a path, as a plain file server would. */
export async function serveSite() {
  const types = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };
  const server = createServer(async (request, response) => {
    const name = /^\/vsr\/([\w.]*)$/.exec(request.url)?.[1] || "index.html";
    const body = await readFile(join(process.env.SITE, name)).catch(() => undefined);
    response.writeHead(body ? 200 : 404, {
      "Content-Type": types[extname(name)] ?? "application/octet-stream",
    });
    response.end(body);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${server.address().port}/vsr/`,
    stop: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** Waits until the playground has carried out every action. */
export const idle = (page) =>
  page.evaluate(
    () =>
      new Promise((resolve) => {
        const look = () => (document.body.ariaBusy === "false" ? resolve() : setTimeout(look, 5));
        look();
      }),
  );
