import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { nodeDisk, openEmbeddedStore, type Put } from "@mesolite/coordination";
import { AgentInfo, encodeUtf8 } from "@mesolite/wire";
import { expect, onTestFinished, test } from "vitest";
import { withIdentityCopy } from "./identity-copy.ts";
import { writeIdentityLink } from "./identity-link.ts";
import { repairCheckpoint } from "./repair-checkpoint.ts";

const info = { hostname: "host" };
const header = encodeUtf8('{"version":1,"steps":[],"removing":["marker"]}');
const identity = { key: "agent/info", value: new Uint8Array(AgentInfo.encode({ ...info, id: { value: "S1" } })) };
const resources = { key: "agent/resources", value: Uint8Array.of(header.length, 0, 0, 0, ...header) };
const task = { key: "tasks/f/t/info", value: Uint8Array.of(1) };

/** Opens the store, with a copy or as earlier releases did, and returns what it held before the commits. */
async function session(dir: string, hasCopy: boolean, puts: readonly Put[] = []): Promise<Put[]> {
  const plain = await openEmbeddedStore({ disk: nodeDisk(), dir: `${dir}/meta` });
  const store = hasCopy ? withIdentityCopy(plain, dir, () => {}) : plain;
  const contents = await store.load();
  for (const put of puts) await store.commit([put]);
  await store.close();
  return [...contents].map(([key, value]) => ({ key, value: new Uint8Array(value) }));
}

async function workDir(hasCopy: boolean): Promise<string> {
  const dir = mkdtempSync(`${tmpdir()}/repair-`);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  expect(await repairCheckpoint(dir, info)).toBeUndefined();
  await session(dir, hasCopy, [identity, resources, task]);
  writeIdentityLink(dir, "S1");
  mkdirSync(`${dir}/slaves/S1`, { recursive: true });
  return dir;
}

const log = (dir: string): string => `${dir}/meta/0.log`;
const damages = {
  "has lost its end": (dir: string) => truncateSync(log(dir), statSync(log(dir)).size - 1),
  "has a damaged start": (dir: string) => writeFileSync(log(dir), readFileSync(log(dir)).fill(7, 0, 20)),
  "is garbage": (dir: string) => writeFileSync(log(dir), "garbage"),
  "is empty": (dir: string) => truncateSync(log(dir)),
  "is missing": (dir: string) => rmSync(`${dir}/meta`, { recursive: true }),
};

test.each(Object.entries(damages))("the ID and the volumes are restored once if the checkpoint %s", async (name, damage) => {
  const dir = await workDir(true);
  damage(dir);
  expect(readdirSync((await repairCheckpoint(dir, info)) ?? "")).toEqual(name === "is missing" ? [] : ["0.log"]);
  expect(await session(dir, true)).toEqual([identity, resources]);
  expect(await repairCheckpoint(dir, info)).toBeUndefined();
});

test.each([
  ["has a damaged start", [identity, resources]],
  ["is garbage", [identity]],
  ["is empty", [identity]],
  ["is missing", [identity]],
] as const)("the ID and the intact records are restored if the checkpoint of an earlier release %s", async (name, expected) => {
  const dir = await workDir(false);
  damages[name](dir);
  await repairCheckpoint(dir, info);
  expect(await session(dir, true)).toEqual(expected);
});

test("the checkpoint of an earlier release opens whole, and has a copy from then on", async () => {
  const dir = await workDir(false);
  await repairCheckpoint(dir, info);
  expect(await session(dir, true)).toEqual([identity, resources, task]);
  truncateSync(log(dir));
  await repairCheckpoint(dir, info);
  expect(await session(dir, true)).toEqual([identity, resources]);
});

test.each([true, false])("a torn write, a deleted ID and a damaged copy need no repair (copy: %s)", async (hasCopy) => {
  const dir = await workDir(hasCopy);
  await session(dir, hasCopy, [{ key: identity.key, value: undefined }]);
  appendFileSync(log(dir), "torn");
  expect(await repairCheckpoint(dir, info)).toBeUndefined();
  writeFileSync(`${dir}/identity.copy`, "garbage");
  expect(await repairCheckpoint(dir, info)).toBeUndefined();
});
