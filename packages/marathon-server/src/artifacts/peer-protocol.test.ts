import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { listenHttp } from "@mesolite/net";
import { silentLog } from "@mesolite/runtime";
import { SecretBox } from "@mesolite/service";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { LocalReplica } from "./local-replica.ts";
import { type PeerIdentity, RemoteReplica, servePeer } from "./peer-protocol.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-peer-"));
const own = { box: SecretBox.ofThisProcess(), id: "standby" };
const local = new LocalReplica(dir, () => "standby", silentLog);
const server = await listenHttp({ host: "127.0.0.1", port: 0, listener: (...args) => void servePeer(local, own, ...args) });
afterAll(async () => {
  await server.close();
  rmSync(dir, { recursive: true });
});

const connect = (identity: PeerIdentity): RemoteReplica =>
  new RemoteReplica(`http://127.0.0.1:${server.port}`, identity, new AbortController().signal);

test("writes only verified content, and reads and deletes it", async () => {
  const replica = connect({ ...own, id: "leader" });
  const content = { sha256: hash("sha256", "one"), sizeBytes: 3 };
  await expect(replica.write(content, Readable.from(["two"]))).rejects.toThrow("does not match");
  await replica.write(content, Readable.from(["one"]));
  expect((await replica.inventory()).intact).toEqual([content]);
  expect(await text((await replica.read(content.sha256))!)).toBe("one");
  await replica.drop(content.sha256, Date.now() + 1);
  expect(await replica.read(content.sha256)).toBeUndefined();
});

test("transfers content of several chunks", async () => {
  const replica = connect({ ...own, id: "leader" });
  const data = "1234567".repeat(400_000);
  const sha256 = hash("sha256", data);
  await replica.write({ sha256, sizeBytes: data.length }, Readable.from([data]));
  expect(hash("sha256", await text((await replica.read(sha256))!))).toBe(sha256);
});

test("rejects another key, and does not count a Marathon as its own peer", async () => {
  await expect(connect({ box: SecretBox.ofThisProcess(), id: "leader" }).inventory()).rejects.toThrow("not signed");
  const self = connect(own);
  await expect(self.inventory()).rejects.toThrow("itself");
  expect(self.isSelf).toBe(true);
});

test("closes the file of a download whose client has already disconnected", async () => {
  const data = Readable.from(["content"]);
  const abandoned = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    listener: (request, response) => {
      const read = () => once(response.destroy(), "close").then(() => data);
      void servePeer({ read } as unknown as LocalReplica, own, request, response);
    },
  });
  onTestFinished(() => abandoned.close());
  const remote = new RemoteReplica(`http://127.0.0.1:${abandoned.port}`, { ...own, id: "leader" }, new AbortController().signal);
  await remote.read(hash("sha256", "content")).catch(() => {});
  await expect.poll(() => data.destroyed).toBe(true);
});
