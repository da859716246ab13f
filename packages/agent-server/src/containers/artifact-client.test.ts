import { hash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { listenHttp } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { ArtifactClient } from "./artifact-client.ts";

const { signal } = new AbortController();
const owner = { frameworkId: "f", executorId: "e", roles: ["a"] };

/** Starts one Marathon for each handler. */
async function clientOf(retryForMs: number, ...handlers: ((response: ServerResponse) => unknown)[]) {
  const [urls, requests]: [string[], unknown[]] = [[], []];
  for (const handle of handlers) {
    const server = await listenHttp({
      host: "127.0.0.1",
      port: 0,
      listener({ url }, response) {
        requests.push(url);
        handle(response);
      },
    });
    onTestFinished(() => server.close());
    urls.push(`http://127.0.0.1:${server.port}`);
  }
  return { requests, client: new ArtifactClient({ urls: () => urls, authorization: undefined, retryForMs, retryDelayMs: 0 }) };
}

test("a download survives a leader that dies in the middle, an election and wrong content", async () => {
  const { client } = await clientOf(
    60_000,
    (response) => response.write("on", () => response.destroy()),
    (response) => response.writeHead(502).end(),
    (response) => response.end("wrong"),
    (response) => response.end("one"),
  );
  const dir = mkdtempSync(join(tmpdir(), "mesolite-artifact-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  await client.download({ sha256: hash("sha256", "one"), sizeBytes: 3 }, `${dir}/f`, signal);
  expect([readFileSync(`${dir}/f`, "utf8"), statSync(`${dir}/f`).mode & 0o777]).toEqual(["one", 0o600]);
});

test("a URI chooses only the path, and a denial is not retried", async () => {
  const { client, requests } = await clientOf(60_000, (response) => response.writeHead(403).end());
  await expect(client.resolve("artifact:///%2e%2e/apps", owner, signal)).rejects.toThrow("expected artifact:///PATH");
  await expect(client.resolve("artifact:///b/x y?role=b#", owner, signal)).rejects.toThrow("own team");
  expect(requests).toEqual(["/v2/artifacts/b/x%20y?frameworkId=f&executorId=e&role=a"]);
});

test("stops retrying", async () => {
  const { client } = await clientOf(20, (response) => response.writeHead(503).end());
  await expect(client.resolve("artifact:///f", owner, signal)).rejects.toThrow("is unavailable");
});

test("a layer's stream continues after a failover, and fails on wrong content", async () => {
  const { client } = await clientOf(
    60_000,
    (response) => response.write("on", () => response.destroy()),
    (response) => response.end("one"),
  );
  const read = (content: string) => text(client.images.read({ sha256: hash("sha256", content), sizeBytes: 3 }, signal));
  expect(await read("one")).toBe("one");
  await expect(read("two")).rejects.toThrow("does not match its hash");
});
