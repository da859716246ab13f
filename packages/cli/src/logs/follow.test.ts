import { once } from "node:events";
import { createServer } from "node:http";
import { PassThrough } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { marathonAt, optional } from "../cluster/request.ts";
import { showListing } from "../terminal/listing.ts";
import { follow } from "./follow.ts";
import { Timeline } from "./timeline.ts";

async function rejectingServer(): Promise<string> {
  const server = createServer((_request, response) => response.writeHead(401).end());
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

test("following logs fails once the credentials are rejected", { timeout: 10_000 }, async () => {
  const url = await rejectingServer();
  const options = { master: url, marathon: url };
  const following = follow({ kind: "app", name: "/web", includes: () => true }, [], [], new Timeline(options, false), options);
  await expect(following).rejects.toThrow("requires valid credentials");
});

test("a watch fails once the credentials are rejected", async () => {
  const marathon = marathonAt(await rejectingServer());
  let polls = 0;
  const io = { stdout: new PassThrough(), stderr: new PassThrough(), wait: async () => ++polls < 3 };
  const query = async () => ({ json: polls > 0 && (await optional(marathon.apps.get("/web"))), text: () => "" });
  await expect(showListing({ watch: true, json: true }, query, io)).rejects.toThrow("requires valid credentials");
});
