import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../../../../tests/support/needs.ts";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { handoverCommand } from "./handover-unit.ts";
import { identityOf } from "./pid-file.ts";

const daemon = `process.on("SIGTERM", () => fs.writeSync(+process.env.MESOLITE_SUCCESSOR_FD, "retiring\\n"));
  setTimeout(() => {}, 60_000); console.log(String(process.pid))`;

test.for([
  ["a restart", "shell", "SIGTERM", "process", 0, true],
  ["SIGTERM to the daemon", "daemon", "SIGTERM", "process", 0, true],
  ["a stop", "shell", "SIGINT", "process", 0, false],
  ["a downgrade", "shell", "SIGTERM", "control-group", 0, false],
  ["a crash", "daemon", "SIGKILL", "process", 137, false],
] as const)("the unit's main process exits after %s", async ([, target, signal, killMode, status, keepsServing], context) => {
  need(context, "root");
  const scratch = scratchDir("handover-unit");
  onTestFinished(() => scratch.remove());
  writeFileSync(`${scratch.path}/systemctl`, `#!/bin/sh\n[ $1 = show ] && echo ${killMode}\n`, { mode: 0o755 });
  const { command, args } = handoverCommand(randomUUID(), { command: process.execPath, args: ["-e", daemon] });
  const shell = spawn(command, args, { env: { PATH: `${scratch.path}:/usr/bin:/bin` } });
  const pid = Number(await once(shell.stdout, "data"));
  onTestFinished(() => void (identityOf(pid) && process.kill(pid, "SIGKILL")));
  process.kill(target === "shell" ? shell.pid! : pid, signal);
  expect(await once(shell, "exit")).toEqual([status, null]);
  await expect.poll(() => identityOf(pid) !== undefined).toBe(keepsServing);
});
