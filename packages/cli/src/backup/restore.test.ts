import { ClusterClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { restore } from "./restore.ts";

test("each wait of a restore shows a progress line on a terminal", async () => {
  const { isTTY } = process.stderr;
  process.stderr.isTTY = true;
  vi.stubEnv("TERM", "xterm");
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  const [stdout, stderr] = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockReturnValue(true));
  onTestFinished(() => {
    process.stderr.isTTY = isTTY;
    vi.useRealTimers().unstubAllEnvs();
    for (const spy of [stdout, stderr]) spy?.mockRestore();
  });
  const url = await serve((_, response) => {
    vi.advanceTimersByTime(1_000);
    response.end(JSON.stringify({ createdAtMs: 0, changes: [{ action: "create", kind: "app", id: "/web" }], notes: [] }));
  });
  await restore(new ClusterClient({ url, transport: nodeTransport }), undefined, { from: "daily", yes: true });
  expect(stderr?.mock.calls.join("")).toMatch(/0:01 Downloading daily.*0:01 Comparing.*0:01 Restoring the backup/s);
});
