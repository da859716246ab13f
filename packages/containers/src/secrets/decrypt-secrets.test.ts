import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ContainerSpec, secretPrefix } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { nginxContainer } from "../../test/nginx.ts";
import type { Containerizer } from "../containerizer.ts";
import { withDecryptedSecrets } from "./decrypt-secrets.ts";

const encrypted = (value: string | Uint8Array): string => secretPrefix + Buffer.from(value).reverse().toString("base64");
const spec: ContainerSpec = { ...nginxContainer, containerizer: "mesos", docker: undefined };

/** The fake encryption reverses the bytes, and an empty value fails to decrypt. */
function world() {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-secrets-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const given: unknown[] = [];
  const take = async (_: unknown, what: unknown) => void given.push(what);
  const containerizer = {
    launch: async (what: unknown) => (given.push(what), { kind: "started" }),
    destroy: async () => {},
    recover: async () => new Map(),
    runProbe: take,
    openSession: take,
  } as unknown as Containerizer;
  const decrypt = (bytes: Uint8Array) => (bytes.length === 0 ? undefined : bytes.toReversed());
  return { directory, given, containerizer: withDecryptedSecrets(containerizer, { directory, decrypt, switchUser: false }) };
}

test("decrypts variables for launches, checks and sessions, and marks them as secrets", async () => {
  const { given, containerizer } = world();
  const environment = { A: "1", DB: encrypted("hunter2") };
  await containerizer.launch({ ...spec, environment }, 1);
  await containerizer.runProbe("c", { kind: "command", command: { kind: "shell", value: "x" }, environment, sandboxDir: "/" }, 1);
  await containerizer.openSession("c", { command: { kind: "shell", value: "x" }, environment, sandboxDir: "/" });
  const decrypted = { environment: { A: "1", DB: "hunter2" }, secretVariables: ["DB"] };
  expect(given).toEqual([
    expect.objectContaining(decrypted),
    expect.objectContaining(decrypted),
    expect.objectContaining(decrypted),
  ]);
});

test("a secret volume is a file that only its user can read, and is removed with the container", async () => {
  const { directory, given, containerizer } = world();
  const volumes = [
    { containerPath: "data", hostPath: "/srv", readOnly: false },
    { containerPath: "key", readOnly: true, secret: encrypted(Buffer.from([0, 255])) },
  ];
  await containerizer.launch({ ...spec, volumes }, 1);
  await containerizer.launch({ ...spec, volumes }, 2);
  const [, key] = (given[1] as ContainerSpec).volumes;
  expect(key).toEqual({ containerPath: "key", readOnly: true, hostPath: `${directory}/${spec.containerId}/1` });
  expect([...readFileSync(key!.hostPath!)]).toEqual([0, 255]);
  expect(statSync(key!.hostPath!).mode & 0o777).toBe(0o400);
  await containerizer.recover([spec]);
  expect(existsSync(key!.hostPath!)).toBe(true);
  await containerizer.destroy(spec.containerId);
  expect(existsSync(`${directory}/${spec.containerId}`)).toBe(false);
  await containerizer.launch({ ...spec, volumes }, 3);
  await containerizer.recover([]);
  expect(existsSync(`${directory}/${spec.containerId}`)).toBe(false);
});

test.each([
  [
    "is not valid UTF-8",
    encrypted(Buffer.from([255, 254])),
    /environment variable DB is not text: pass it to the task as a file/,
  ],
  ["was encrypted with another key", secretPrefix, /cannot decrypt the secret in environment variable DB/],
])("a secret that %s fails the launch", async (_, DB, message) => {
  const { given, containerizer } = world();
  expect(await containerizer.launch({ ...spec, environment: { DB } }, 1)).toMatchObject({
    kind: "failed",
    message: expect.stringMatching(message),
  });
  expect(given).toEqual([]);
});
