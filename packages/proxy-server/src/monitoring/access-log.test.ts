import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { Traffic } from "../traffic.ts";
import { AccessLog } from "./access-log.ts";

function tempDir(): string {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-access-log-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return dir;
}

const traffic = (path: string) => Object.assign(new Traffic("127.0.0.1", "HTTP/1.1"), { method: "GET", path });
const linesOf = (file: string) => readFileSync(file, "utf8").trimEnd().split("\n");

test("rotates the file, and keeps five old ones", async () => {
  const dir = tempDir();
  const log = new AccessLog(join(dir, "log"), silentLog, 1);
  for (let i = 0; i < 7; i++) {
    log.add(traffic(`/${i}`), 1);
    await log.flush();
  }
  expect(readdirSync(dir).map((name) => `${name} ${JSON.parse(linesOf(join(dir, name))[0]!).path}`)).toEqual([
    "log.1 /6",
    "log.2 /5",
    "log.3 /4",
    "log.4 /3",
    "log.5 /2",
  ]);
});

test("drops and counts the lines that do not fit in its buffer", async () => {
  const file = join(tempDir(), "log");
  const log = new AccessLog(file, silentLog);
  for (let i = 0; i < 5_000; i++) log.add(traffic("x".repeat(30_000)), 1);
  await log.flush();
  expect(log.droppedLines).toBeGreaterThan(0);
  expect(linesOf(file).length + log.droppedLines).toBe(5_000);
});

test("reports a file that cannot be written once, and recovers", async () => {
  const dir = join(tempDir(), "missing");
  const errors: string[] = [];
  const log = new AccessLog(join(dir, "log"), { ...silentLog, error: (line) => errors.push(line) });
  for (let i = 0; i < 3; i++) {
    if (i === 2) mkdirSync(dir);
    log.add(traffic("/"), 1);
    await log.flush();
  }
  expect([errors.length, log.droppedLines, linesOf(join(dir, "log")).length]).toEqual([1, 2, 1]);
});
