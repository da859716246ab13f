/**
 * Carries new keys from a master to a machine. The old passwords and the old CA may be known to an attacker, so the keys are
 * encrypted for the machine's private key, which has never left it.
 */
import { type KeyObject, privateDecrypt, publicEncrypt, randomBytes } from "node:crypto";
import { clusterKeysSchema } from "@mesolite/api";
import { object } from "@mesolite/api/schema";
import { ClusterClient } from "@mesolite/client";
import { validate } from "@mesolite/membership";
import { SecretBox } from "@mesolite/service";
import { publicPem } from "./certificates.ts";
import { clusterTransport } from "./cluster-transport.ts";
import { type Identity, type MachineKeys, useKeys } from "./identity.ts";
import { machineAccessSchema } from "./key-generations.ts";

const contentSchema = object({ access: machineAccessSchema, keys: clusterKeysSchema.optional() });
const oaepHash = "sha256";

export function encryptMachineKeys(content: MachineKeys, publicKey: KeyObject): { readonly key: string; readonly data: string } {
  const key = randomBytes(32);
  return {
    key: publicEncrypt({ key: publicKey, oaepHash }, key).toString("base64"),
    data: Buffer.from(new SecretBox(key).encrypt(Buffer.from(JSON.stringify(content)))).toString("base64"),
  };
}

export async function fetchMachineKeys(identity: Identity, url: string, signal?: AbortSignal): Promise<MachineKeys> {
  const transport = clusterTransport({ ca: identity.access.ca, maxResponseBytes: 4_000_000 });
  const client = new ClusterClient({ url, transport, timeoutMs: 4_000 });
  const { key, data } = await client.call("POST /machine-keys", { body: { publicKey: publicPem(identity.key) }, signal });
  const box = new SecretBox(privateDecrypt({ key: identity.key, oaepHash }, Buffer.from(key, "base64")));
  const bytes = box.decrypt(Buffer.from(data, "base64"));
  const content = validate(contentSchema, bytes && JSON.parse(Buffer.from(bytes).toString()));
  if (!content.ok) throw new Error(`the master's response is invalid: ${content.error}`);
  return content.value as MachineKeys;
}

/** Lets a command continue on a machine that has missed a rotation. It writes nothing. */
export async function useLatestKeys(identity: Identity, urls: readonly string[]): Promise<void> {
  for (const result of await Promise.allSettled(urls.map((url) => fetchMachineKeys(identity, url))))
    if (result.status === "fulfilled" && result.value.access.stage > identity.access.stage) useKeys(identity, result.value);
}
