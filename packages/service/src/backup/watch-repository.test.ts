import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { watchRepository } from "./watch-repository.ts";

const lockFile = new URL("../../../../package-lock.json", import.meta.url);

test("a process that only waits is reported, and one that reads is not", async () => {
  const [child, finished] = [spawn("sleep", ["60"]), new AbortController()];
  onTestFinished(() => void child.kill());
  const repository = { location: "sftp:127.0.0.1:/backups", passphrase: "", environment: {} };
  const reading = setInterval(() => readFileSync(lockFile), 1);
  const busy = watchRepository(repository, process.pid, finished.signal, 1);
  for (let round = 0; round < 2; round++)
    expect.soft(await watchRepository(repository, child.pid, finished.signal, 1)).toMatchObject({ code: "unreachable" });
  finished.abort();
  clearInterval(reading);
  expect(await busy).toBeUndefined();
});
