import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { createLogger } from "./create-logger.ts";

const dirs: string[] = [];
afterEach(async () => {
  for (const dir of dirs.splice(0)) await rm(dir, { recursive: true, force: true });
});

const nowMs = (): number => Date.UTC(2026, 0, 31, 12, 34, 56, 789);

function terminal(): { lines: string[]; write(line: string): void } {
  const lines: string[] = [];
  return { lines, write: (line) => void lines.push(line) };
}

test("writes one readable terminal line per record, with fields at the end", () => {
  const screen = terminal();
  const logger = createLogger({ program: "mesos-master", terminal: screen, nowMs });
  logger.info("agent registered", { agent: "S0", note: "two words" });
  logger.warn("first\nsecond");
  logger.debug("not shown");
  expect(screen.lines).toEqual([
    '2026-01-31 12:34:56.789 INFO  agent registered agent=S0 note="two words"\n',
    "2026-01-31 12:34:56.789 WARN  first\\nsecond\n",
  ]);
});

test("credentials in URLs are masked in messages, fields and stacks", () => {
  const screen = terminal();
  const url = "http://ann:sesame@host/a?token=sesame";
  createLogger({ program: "p", terminal: screen, nowMs }).warn(`Task failed: ${url}`, { url, error: new Error(url) });
  expect(screen.lines[0]).toContain("Task failed: http://***@host/a?token=***");
  expect(screen.lines[0]).not.toContain("sesame");
});

test("omits the date on an interactive terminal", () => {
  const screen = { ...terminal(), isTTY: true };
  createLogger({ program: "p", terminal: screen, nowMs }).info("said");
  expect(screen.lines).toEqual(["12:34:56.789 INFO  said\n"]);
});

test("logs an error field as its message, with the stack below the line", () => {
  const screen = terminal();
  const error = new Error("no such thing");
  createLogger({ program: "p", terminal: screen, nowMs }).error("it failed", { path: "/x", error });
  expect(screen.lines).toEqual([`2026-01-31 12:34:56.789 ERROR it failed path=/x error="no such thing"\n${error.stack}\n`]);
});

test("omits undefined fields and does not throw on values that are not JSON", () => {
  const screen = terminal();
  const itself: Record<string, unknown> = {};
  itself["itself"] = itself;
  createLogger({ program: "p", terminal: screen, nowMs }).info("said", { a: undefined, b: [1, "x"], c: 7n, d: itself });
  expect(screen.lines).toEqual([
    expect.stringMatching(/^2026-01-31 12:34:56.789 INFO  said b=\[1,"x"\] c="7n" d=".*Circular.*"\n$/),
  ]);
});

test("changing the level at runtime also affects child loggers", () => {
  const screen = terminal();
  const logger = createLogger({ program: "p", terminal: screen, nowMs, level: "warn" });
  const child = logger.child({ part: "api" });
  child.info("hidden");
  logger.level = "debug";
  child.debug("shown");
  logger.level = logger.startLevel;
  child.info("hidden again");
  expect(screen.lines).toEqual(["2026-01-31 12:34:56.789 DEBUG shown part=api\n"]);
});

test("also writes warnings and errors to a separate file", async () => {
  const dir = await mkdtemp(join(tmpdir(), "mesolite-log-"));
  dirs.push(dir);
  const logger = createLogger({ program: "mesos-slave", quiet: true, logDir: dir, nowMs });
  logger.info("one");
  logger.warn("two");
  logger.error("three");
  const lines = async (ending: string) => (await readFile(join(dir, `mesos-slave.${ending}`), "utf8")).match(/\w+$/gm);
  expect([await lines("INFO"), await lines("WARNING")]).toEqual([
    ["one", "two", "three"],
    ["two", "three"],
  ]);
});

test("appends glog lines to <program>.INFO in the log directory, and quiet only silences the terminal", async () => {
  const dir = await mkdtemp(join(tmpdir(), "mesolite-log-"));
  dirs.push(dir);
  const screen = terminal();
  for (const message of ["one", "two"]) {
    const logger = createLogger({ program: "mesos-agent", terminal: screen, quiet: true, logDir: join(dir, "deep"), nowMs });
    logger.error(message);
    expect(logger.file).toBe(join(dir, "deep", "mesos-agent.INFO"));
  }
  const prefix = `E0131 12:34:56.789000 ${process.pid} mesos-agent:0]`;
  expect(await readFile(join(dir, "deep", "mesos-agent.INFO"), "utf8")).toBe(`${prefix} one\n${prefix} two\n`);
  expect(screen.lines).toEqual([]);
});

test("every line in the file matches glog's format", async () => {
  const dir = await mkdtemp(join(tmpdir(), "mesolite-log-"));
  dirs.push(dir);
  const logger = createLogger({ program: "mesos-slave", logDir: dir, quiet: true, level: "debug" });
  for (const level of ["debug", "info", "warn", "error"] as const) logger[level]("said");
  const lines = (await readFile(join(dir, "mesos-slave.INFO"), "utf8")).trimEnd().split("\n");
  const known = /^([IWEF])\d{4} \d\d:\d\d:\d\d\.\d{6} +\d+ [^:\s]+:\d+\] said$/;
  expect(lines.map((line) => known.exec(line)?.[1])).toEqual(["I", "I", "W", "E"]);
});

test("control characters in messages, fields and stacks are escaped on the terminal and in the file", async () => {
  const logDir = await mkdtemp(join(tmpdir(), "mesolite-log-"));
  dirs.push(logDir);
  const screen = terminal();
  const logger = createLogger({ program: "p", terminal: screen, logDir, nowMs });
  const name = "\u001b]0;a\u0007\u009b2J\r\u202e";
  const escaped = String.raw`\u001b]0;a\u0007\u009b2J\u000d\u202e`;
  logger.info(`framework ${name}`, { bare: "\u001bc", nested: { name }, error: new Error(name) });
  await expect.poll(() => readFile(join(logDir, "p.INFO"), "utf8")).toContain(`framework ${escaped}`);
  for (const text of [screen.lines.join(""), await readFile(join(logDir, "p.INFO"), "utf8")]) {
    expect(text).toContain(`Error: ${escaped}\n`);
    expect(text.replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  }
});
