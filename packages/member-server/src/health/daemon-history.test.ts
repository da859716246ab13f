import { expect, test } from "vitest";
import { DaemonHistory } from "./daemon-history.ts";

/** Plays steps of the form `SECOND:EVENT`, and returns the verdict after the last one. A probe that times out takes 5 s. */
function verdictAfter(steps: string): string {
  const history = new DaemonHistory(0);
  let [restarts, nowMs] = [40, 0];
  history.countRestarts(restarts, 0);
  for (const [second, kind] of steps.split(" ").map((step) => step.split(":"))) {
    nowMs = Number(second) * 1_000;
    if (kind === "restart") history.countRestarts(++restarts, nowMs);
    else if (kind === "closed") history.failed({ kind }, nowMs, nowMs);
    else if (kind === "hung" || kind === "blocked") history.failed({ kind }, nowMs - 5_000, nowMs);
    else history.responded(kind === "stale" ? "Marathon" : undefined, nowMs);
  }
  const verdict = history.verdict(nowMs);
  return verdict.kind === "unresponsive" ? verdict.failure.kind : verdict.kind;
}

test.each([
  ["old restarts", "1:ok", "working"],
  ["a slow start", "1:closed 30:closed 50:hung", "starting"],
  ["a start that never finishes", "1:closed 61:closed", "closed"],
  ["slow starts that all fail", "1:closed 50:restart 70:closed", "closed"],
  ["a busy daemon", "1:ok 10:hung 12:ok 21:hung", "working"],
  ["a hung daemon", "1:ok 10:hung 16:hung", "hung"],
  ["a hung daemon with a full backlog", "1:ok 10:hung 16:blocked 22:blocked", "hung"],
  ["a firewall", "1:ok 10:blocked 16:blocked", "blocked"],
  ["the restart of a hung daemon", "1:ok 10:hung 99:hung 100:restart 101:closed", "starting"],
  ["a restart by the operator", "1:ok 5:closed 8:closed", "starting"],
  ["a crash loop with responses in between", "5:restart 10:restart 15:restart 16:ok", "crashing"],
  ["a repaired crash loop", "5:restart 10:restart 15:restart 31:ok", "working"],
  ["a crash every minute", "60:restart 120:restart 180:restart 239:ok", "crashing"],
  ["a crash every hour", "3600:restart 7200:restart 10800:restart 10801:ok", "working"],
  ["two elections", "1:stale 20:stale 24:ok 40:stale", "working"],
  ["a lasting disconnection", "1:stale 31:stale", "disconnected"],
])("%s", (_title, steps, expected) => expect(verdictAfter(steps)).toBe(expected));

test("a pause of the whole machine during one probe is not a problem of the daemon", () => {
  const history = new DaemonHistory(0);
  history.responded(undefined, 0);
  history.failed({ kind: "hung" }, 4_000, 600_000);
  expect(history.verdict(600_000)).toEqual({ kind: "working" });
});
