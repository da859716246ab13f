import { expect, test } from "vitest";
import { hostOfPid, ThrottledLog } from "./throttled-log.ts";

function logged(): { log: ThrottledLog; lines: string[]; minute: () => void } {
  const lines: string[] = [];
  let due: (() => void)[] = [];
  const log = new ThrottledLog(
    (line) => lines.push(line),
    (run) => due.push(run),
  );
  const minute = (): void => {
    const now = due;
    due = [];
    for (const run of now) run();
  };
  return { log, lines, minute };
}

test("prints a peer's first lines, then one summary per minute until it has been quiet for a minute", () => {
  const { log, lines, minute } = logged();
  for (let i = 1; i <= 1_000; i++) log.write("a", `line ${i}`);
  expect(lines).toEqual(["line 1", "line 2", "line 3", "line 4", "line 5"]);
  minute();
  expect(lines.slice(5)).toEqual(["Suppressed 995 more messages about a in the last minute. The last one was: line 1000"]);
  log.write("a", "again");
  minute();
  expect(lines.slice(6)).toEqual(["Suppressed 1 more messages about a in the last minute. The last one was: again"]);
  minute();
  log.write("a", "much later");
  expect(lines.slice(7)).toEqual(["much later"]);
});

test("a chatty peer does not silence another", () => {
  const { log, lines, minute } = logged();
  for (let i = 0; i < 100; i++) log.write("a", "a's");
  log.write("b", "b's");
  expect(lines.at(-1)).toBe("b's");
  minute();
  minute();
  expect(lines.filter((line) => line.includes("about b"))).toEqual([]);
});

test("tracks at most a thousand peers", () => {
  const { log, lines, minute } = logged();
  for (let i = 0; i < 5_000; i++) log.write(`p${i}`, `of p${i}`);
  expect(lines).toHaveLength(1_005);
  minute();
  expect(lines.slice(1_005)).toEqual([
    "Suppressed 3995 more messages about others in the last minute. The last one was: of p4999",
  ]);
  minute();
  log.write("p4999", "of p4999");
  expect(lines.at(-1)).toBe("of p4999");
});

test("identifies a peer by its host", () => {
  expect(["slave(1)@10.0.0.1:5051", "x@[::1]:7", "10.0.0.1"].map(hostOfPid)).toEqual(["10.0.0.1", "[::1]", "10.0.0.1"]);
});
