import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ContainerSpec, secretPrefix } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { nginxContainer } from "../../test/nginx.ts";
import type { Containerizer } from "../port.ts";
import { openSecrets } from "./open-secrets.ts";

const closed = (value: string | Uint8Array): string => secretPrefix + Buffer.from(value).reverse().toString("base64");
const spec: ContainerSpec = { ...nginxContainer, containerizer: "mesos", docker: undefined };

/** Closed is backwards; what is empty can't be opened. */
function world() {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-secrets-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const given: unknown[] = [];
  const take = async (_: unknown, what: unknown) => void given.push(what);
  const maker = {
    launch: async (what: unknown) => (given.push(what), { kind: "started" }),
    destroy: async () => {},
    recover: async () => new Map(),
    runProbe: take,
    openSession: take,
  } as unknown as Containerizer;
  const open = (bytes: Uint8Array) => (bytes.length === 0 ? undefined : bytes.toReversed());
  return { directory, given, maker: openSecrets(maker, { directory, open, switchUser: false }) };
}

test("variables are opened for launches, checks and sessions, and named as secrets", async () => {
  const { given, maker } = world();
  const environment = { A: "1", DB: closed("hunter2") };
  await maker.launch({ ...spec, environment }, 1);
  await maker.runProbe("c", { kind: "command", command: { kind: "shell", value: "x" }, environment, sandboxDir: "/" }, 1);
  await maker.openSession("c", { command: { kind: "shell", value: "x" }, environment, sandboxDir: "/" });
  const opened = { environment: { A: "1", DB: "hunter2" }, secretVariables: ["DB"] };
  expect(given).toEqual([expect.objectContaining(opened), expect.objectContaining(opened), expect.objectContaining(opened)]);
});

test("a volume is a file for its reader alone, which ends with the container", async () => {
  const { directory, given, maker } = world();
  const volumes = [
    { containerPath: "data", hostPath: "/srv", readOnly: false },
    { containerPath: "key", readOnly: true, secret: closed(Buffer.from([0, 255])) },
  ];
  await maker.launch({ ...spec, volumes }, 1);
  await maker.launch({ ...spec, volumes }, 2);
  const [, key] = (given[1] as ContainerSpec).volumes;
  expect(key).toEqual({ containerPath: "key", readOnly: true, hostPath: `${directory}/${spec.containerId}/1` });
  expect([...readFileSync(key!.hostPath!)]).toEqual([0, 255]);
  expect(statSync(key!.hostPath!).mode & 0o777).toBe(0o400);
  await maker.recover([spec]);
  expect(existsSync(key!.hostPath!)).toBe(true);
  await maker.destroy(spec.containerId);
  expect(existsSync(`${directory}/${spec.containerId}`)).toBe(false);
  await maker.launch({ ...spec, volumes }, 3);
  await maker.recover([]);
  expect(existsSync(`${directory}/${spec.containerId}`)).toBe(false);
});

test.each([
  ["is no text", closed(Buffer.from([255, 254])), /environment variable DB is not text: pass it to the task as a file/],
  ["was closed with another key", secretPrefix, /cannot decrypt the secret in environment variable DB/],
])("what %s fails the launch", async (_, DB, message) => {
  const { given, maker } = world();
  expect(await maker.launch({ ...spec, environment: { DB } }, 1)).toMatchObject({
    kind: "failed",
    message: expect.stringMatching(message),
  });
  expect(given).toEqual([]);
});
