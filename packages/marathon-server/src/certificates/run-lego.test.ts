/** A script stands in for lego. tests/cluster/https.cluster.test.ts runs the real program. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { scratchDir } from "../../../../tests/support/scratch.ts";
import { runLego } from "./run-lego.ts";

function setUp(script?: string) {
  const { path: dir, remove } = scratchDir("lego");
  const stop = new AbortController();
  onTestFinished(() => (stop.abort(), remove()));
  if (script) writeFileSync(join(dir, "lego"), `#!/bin/sh\nPATH=/usr/bin:/bin\n${script}`, { mode: 0o700 });
  const logged: string[] = [];
  const log = { warn: (line: string) => logged.push(line) };
  const run = (environment = {}) => runLego([], { dir, environment: { PATH: dir, ...environment }, signal: stop.signal, log });
  return { dir, stop, logged, run };
}

test("a missing program is reported", async () => {
  await expect(setUp().run()).rejects.toThrow("it is not installed");
});

test("lego does not inherit the environment, and its output is limited", async () => {
  const output = await setUp('seq 100000; echo "[$VITEST$A]"').run({ A: "a" });
  expect([output.length, output.slice(-4)]).toEqual([65_536, "[a]\n"]);
});

test("neither the error nor the log contains a credential", async () => {
  const { dir, run, logged } = setUp(
    'echo "2030/01/01 00:00:00 hook $TOKEN"; echo "2030/01/01 00:00:01 $TOKEN hunter%2F2 $(cat $KEY_FILE) https://u:hunter@a.test/x?k=hunter"; exit 1',
  );
  writeFileSync(join(dir, "key"), "hunter3\n");
  await expect(run({ TOKEN: "hunter/2", KEY_FILE: join(dir, "key") })).rejects.toThrow(
    ": $TOKEN $TOKEN $KEY_FILE https://a.test/x?…",
  );
  expect([logged.join().includes("hook $TOKEN"), logged.join().includes("hunter")]).toEqual([true, false]);
});

test("the end of the term kills lego and its hook", async () => {
  const { dir, run, stop } = setUp("sleep 600 & echo $! > draft; mv draft pid; wait");
  const result = run();
  await expect.poll(() => existsSync(join(dir, "pid"))).toBe(true);
  stop.abort();
  await expect(result).rejects.toThrow("cancelled");
  await expect.poll(() => existsSync(`/proc/${Number(readFileSync(join(dir, "pid"), "utf8"))}/cwd`)).toBe(false);
});
