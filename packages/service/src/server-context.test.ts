import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { serve } from "../test/servers.ts";
import { type ServerOptions, startServer } from "./server-context.ts";

const options: ServerOptions = {
  name: "echo",
  subject: "The echo server",
  exitStatus: { cannotBind: 111, uncaught: 107 },
  tls: { listens: false },
  log: createLogger({ program: "test", quiet: true }),
};
const flags = { address: "--ip", port: "--port" };

test("a port in use fails the start with a code, and closes what was opened in reverse order", async () => {
  const port = Number((await serve(() => {})).split(":")[1]);
  const closed: string[] = [];
  const starting = startServer(options, async (server) => {
    server.onStop(() => void closed.push("first"));
    server.onStop(() => void closed.push("second"));
    return { url: `${await server.listenHttp({ host: "127.0.0.1", port, flags }, () => {})}` };
  });
  await expect(starting).rejects.toMatchObject({ name: "StartError", code: "addressInUse", exitStatus: 111 });
  expect(closed).toEqual(["second", "first"]);
});

test("a state directory is locked until its server stops", async () => {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-server-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const start = () =>
    startServer(options, async (server) => {
      await server.openStore(dir, "work_dir");
      return { url: "" };
    });
  const first = await start();
  await expect(start()).rejects.toMatchObject({ code: "directoryInUse" });
  await first.stop();
  await (await start()).stop();
});

test("a crash is reported with and without the advice to restart", async () => {
  const daemon = await startServer(options, async (server) => {
    server.crash("the store is corrupt");
    return { url: "" };
  });
  const reason = "The echo server stopped: the store is corrupt";
  expect(await daemon.failed).toEqual({ reason, message: `${reason}. Tasks keep running; restart the daemon`, exitStatus: 107 });
});
