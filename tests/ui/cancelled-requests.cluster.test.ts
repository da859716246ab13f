/** A browser cancels its requests when the user reloads or leaves a page. */
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { expect, test } from "vitest";
import { startCluster } from "./cluster.ts";

function requestAndDisconnect({ hostname, port, host, pathname }: URL, afterMs: number): Promise<unknown> {
  const socket = connect(Number(port), hostname, () => {
    socket.write(`GET ${pathname} HTTP/1.1\r\nHost: ${host}\r\nAccept: */*\r\n\r\n`);
    setTimeout(() => socket.resetAndDestroy(), afterMs);
  });
  return new Promise((resolve) => socket.on("error", resolve).on("close", resolve).resume());
}

test("requests for the web UI that are cancelled at any moment cause no error in Marathon", async () => {
  await using cluster = await startCluster();
  const page = new URL("/ui/", cluster.marathonUrl);
  const script = new URL(/assets\/[\w-]+\.js/.exec(await (await fetch(page)).text())?.[0] ?? "no-script.js", page);
  for (let afterMs = 0; afterMs < 20; afterMs++)
    await Promise.all(Array.from({ length: 40 }, () => requestAndDisconnect(script, afterMs)));
  const response = await fetch(script);
  expect([response.status, (await response.text()).length > 0]).toEqual([200, true]);
  expect(readFileSync(`${cluster.dir}/log/marathon.INFO`, "utf8").match(/^E\d{4} .*/m)?.[0]).toBeUndefined();
});
