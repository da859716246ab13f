import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deflateSync } from "node:zlib";
import { encodeEmptySnapshot, openAcl } from "@mesolite/zookeeper";
import { expect, onTestFinished, test } from "vitest";
import { scratchDir } from "../../../../../tests/support/scratch.ts";
import { layoutOf } from "../../machine/layout.ts";
import { ServerData } from "./server-data.ts";

/** Undefined stands for a missing file. */
type Files = Readonly<Record<string, Buffer | string | undefined>>;

const snapshot = encodeEmptySnapshot(openAcl);
const ignore = (): void => {};

/** The time of a transaction is its number within the epoch. */
function log(first: bigint, count: number, bodyBytes = 2000): Buffer {
  const records = Array.from({ length: count }, (_, index) => {
    const [header, body, zxid] = [Buffer.alloc(12), Buffer.alloc(bodyBytes, 0xff), first + BigInt(index)];
    body.writeBigInt64BE(zxid, 12);
    body.writeBigInt64BE(BigInt.asUintN(32, zxid), 20);
    deflateSync(body).subarray(-4).copy(header, 4); // A zlib stream ends with the same checksum.
    header.writeInt32BE(body.length, 8);
    return Buffer.concat([header, body, Buffer.from("B")]);
  });
  return Buffer.concat([Buffer.from("ZKLG\0\0\0\u0002".padEnd(16, "\0")), ...records, Buffer.alloc(100)]);
}

const [oldSnapshot, newSnapshot] = ["snapshot.100000000", "snapshot.200000003"];
const [oldLog, middleLog, lastLog] = ["log.200000001", "log.300000001", "log.400000001"];
const last = (count = 3): Buffer => log(0x4_0000_0001n, count);
const intact: Files = {
  acceptedEpoch: "4",
  currentEpoch: "4",
  [oldSnapshot]: snapshot,
  [newSnapshot]: snapshot,
  [oldLog]: log(0x2_0000_0001n, 3),
  [middleLog]: log(0x3_0000_0001n, 3),
  [lastLog]: last(),
};
const noLogs: Files = { [oldLog]: undefined, [middleLog]: undefined, [lastLog]: undefined };

function server(changes: Files, { hasHistory = true } = {}) {
  const dir = scratchDir("zookeeper-data");
  onTestFinished(() => dir.remove());
  const layout = layoutOf(dir.path);
  const database = join(layout.workDir("zookeeper"), "data/version-2");
  const write = (files: Files, to = database): void => {
    mkdirSync(to, { recursive: true });
    for (const [name, content] of Object.entries(files)) if (content !== undefined) writeFileSync(join(to, name), content);
  };
  write({ ...intact, ...changes, "../myid": "1\n" });
  write({ "zoo.cfg": "dynamicConfigFile=zoo.cfg.dynamic.1", "zoo.cfg.dynamic.1": "server.1=a:1:2" }, layout.workDir("zookeeper"));
  const origin = { zxid: "0x100000000", snapshot: snapshot.toString("base64") };
  const history = JSON.stringify({ committed: ["0x200000003", "0x300000003", "0x400000003"], origin });
  if (hasHistory) write({ "zookeeper-1.json": history }, join(dir.path, "private"));
  const read = (from = database) =>
    Object.fromEntries(readdirSync(from).map((name) => [name, readFileSync(join(from, name), "latin1")]));
  return { data: new ServerData(layout, 1), layout, database, write, read };
}

test.each<[string, Files]>([
  ["intact files", {}],
  ["a log that is longer than one read", { [lastLog]: log(0x4_0000_0001n, 3, 500_000) }],
  ["a write that a full disk has cut short", { [lastLog]: last(4).subarray(0, -500) }],
  ["purged files", { [oldLog]: undefined, [oldSnapshot]: undefined }],
])("nothing changes for %s, also after an upgrade", async (_title, changes) => {
  for (const hasHistory of [true, false]) {
    const { data, read } = server(changes, { hasHistory });
    const before = read();
    expect(await data.check(ignore)).toBeUndefined();
    expect(read()).toEqual(before);
  }
});

test.each<[string, Files, Files]>([
  ["an empty last log", { "log.400000004": "" }, {}],
  ["a last log of zeros", { "log.400000004": Buffer.alloc(4096) }, {}],
  ["a torn write", { [lastLog]: last(4).fill(0, 6656, 7168) }, { [lastLog]: last().subarray(0, -100) }],
  ["a truncated snapshot", { [newSnapshot]: snapshot.subarray(0, 99) }, { [newSnapshot]: undefined }],
  ["a corrupt snapshot", { [newSnapshot]: Buffer.from(snapshot).fill(7, 50, 51) }, { [newSnapshot]: undefined }],
  ["the snapshots of a young ensemble", { [oldSnapshot]: "", [newSnapshot]: "" }, { [newSnapshot]: undefined }],
  ["a log that a snapshot covers", { [oldLog]: "x".repeat(99) }, { [oldLog]: undefined }],
  ["invalid epochs", { acceptedEpoch: "", currentEpoch: "\0" }, {}],
  ["old epochs", { acceptedEpoch: "1", currentEpoch: "3" }, {}],
  ["epochs that would reject every leader", { acceptedEpoch: "999999999", currentEpoch: "999999999" }, {}],
  ["an epoch that would win every election", { currentEpoch: "900" }, {}],
])("the check repairs %s", async (_title, damage, result) => {
  const { data, read } = server(damage);
  expect(await data.check(ignore)).toBeUndefined();
  expect(read()).toEqual(server(result).read());
});

test.each<[string, Files, bigint | undefined]>([
  ["a missing last log", { [lastLog]: undefined }, 0x3_0000_0003n],
  ["an emptied last log", { [lastLog]: "" }, 0x3_0000_0003n],
  ["a truncated log", { [lastLog]: last().subarray(0, 5000) }, 0x4_0000_0002n],
  ["a corrupt log", { [lastLog]: last().fill(7, 3000, 3001) }, 0x4_0000_0001n],
  ["a corrupt transaction that is newer than the history", { [lastLog]: last(4).fill(7, 7000, 7001) }, 0x4_0000_0003n],
  ["a missing epoch", { [middleLog]: undefined }, 0x2_0000_0003n],
  ["a gap", { "log.400000009": log(0x4_0000_0009n, 1) }, 0x4_0000_0003n],
  ["a damaged snapshot from the leader", { "snapshot.400000000": "" }, 0x3_0000_0003n],
  ["a damaged snapshot without its log", { [newSnapshot]: "", [oldLog]: undefined }, 0x1_0000_0000n],
  ["no snapshot after a purge", { [newSnapshot]: "", [oldSnapshot]: undefined, [oldLog]: undefined }, undefined],
  ["no data", { ...noLogs, [newSnapshot]: undefined, [oldSnapshot]: undefined }, 0x1_0000_0000n],
])("%s is a loss, and the files stay unchanged until it is accepted", async (_title, damage, lastZxid) => {
  const { data, read } = server(damage);
  const before = read();
  expect(await data.check(ignore)).toBeDefined();
  expect(await data.loss()).toBeDefined();
  expect(read()).toEqual(before);
  await data.acceptLoss();
  const after = await data.plan();
  expect([after.loss, after.cuts, after.lastZxid, await data.loss()]).toEqual([undefined, [], lastZxid, undefined]);
});

test.each<[string, Files]>([
  ["missing logs", noLogs],
  ["an unreadable log", { [lastLog]: "x".repeat(99) }],
])("the files of a release that kept no history can still show %s", async (_title, damage) => {
  expect(await server(damage, { hasHistory: false }).data.check(ignore)).toBeDefined();
});

test("the start of an epoch is no transaction, and a loss ends when the file is put back", async () => {
  const { data, write } = server({});
  await data.recordCommitted(0x5_0000_0000n);
  expect(await data.check(ignore)).toBeUndefined();
  await data.recordCommitted(0x5_0000_0001n);
  expect(await data.check(ignore)).toMatchObject({ lastAtMs: 3 });
  write({ "log.500000001": log(0x5_0000_0001n, 1) });
  expect(await data.loss()).toBeUndefined();
  expect(await data.check(ignore)).toBeUndefined();
});

test("a file that cannot be opened is not treated as damaged", async () => {
  const { data, database } = server({});
  rmSync(join(database, lastLog));
  mkdirSync(join(database, lastLog));
  await expect(data.check(ignore)).rejects.toThrow("not a regular file");
  expect(await data.loss()).toBeUndefined();
});

test("only the newest copies of damaged files are kept, and those from a restore are never deleted", async () => {
  const { data, layout, write, read } = server({});
  const onlyCopy = await data.setAside("before-restore");
  for (let round = 0; round < 6; round++) {
    write({ ...intact, "log.400000004": "" });
    await data.check(ignore);
    expect(read(await data.discard())).toEqual(read(onlyCopy));
    expect(read()).toEqual({});
  }
  const copiesIn = (dir: string): number => readdirSync(dir).filter((name) => name.includes("damaged-")).length;
  expect([copiesIn(layout.dir), copiesIn(layout.workDir("zookeeper"))]).toEqual([3, 5]);
});
