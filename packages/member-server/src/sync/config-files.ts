/** Writes the files that the other daemons and the CLI read. */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  addressesOf,
  machinePrincipal,
  marathonPrincipal,
  renderAcls,
  renderAgentCredentials,
  renderHttpCredentials,
  renderMasterCredentials,
  unexpired,
  zookeeperUrl,
} from "@mesolite/membership";
import { publicKeyOf } from "@mesolite/net";
import { recoveryPassphrase, recoveryPassphrases } from "../backup/encrypted-keys.ts";
import { frameworkSecret } from "../frameworks/framework-secret.ts";
import { sha256 } from "../machine/certificates.ts";
import { derivedPassword, secretKeyOf } from "../machine/derived-secrets.ts";
import { type Identity, machineCredential, rootCredential } from "../machine/identity.ts";
import { acceptedKeys, knownKeys } from "../machine/key-generations.ts";
import type { Layout } from "../machine/layout.ts";
import type { ClusterKeys, RootKeys } from "../machine/machine-config.ts";
import { writeIfChanged, writeJson } from "../machine/machine-files.ts";
import { serviceVerifiers } from "../machine/passwords.ts";
import { writeNetworkFiles } from "../network/network-files.ts";
import { listenersOf } from "../components/ports.ts";
import type { Replica } from "../store/replica.ts";
import { digestsOf, loginOf } from "../store/zookeeper-access.ts";

/** Deriving this many passwords blocks the event loop for about 3 ms. */
const machinesPerTurn = 200;

export async function writeConfigFiles(identity: Identity, replica: Replica): Promise<void> {
  const { layout, config } = identity;
  const { view } = replica;
  const { ca, secrets } = identity.access;
  const keys = identity.keys && { ...identity.keys };
  const addresses = addressesOf(view);
  const own = machineCredential(identity);
  if (keys) await writeMasterFiles(layout, keys, replica);
  const ownKey = { [own.principal]: secrets.map(publicKeyOf) };
  await writeIfChanged(
    layout.agentCredentials,
    renderAgentCredentials({ ...view, users: unexpired(view.users, Date.now()) }, ownKey, config),
  );
  await writeIfChanged(layout.acls, renderAcls(view));
  await writeIfChanged(layout.credential, `${own.principal} ${own.secret}\n`);
  await writeIfChanged(layout.zk, addresses.zookeeper);
  await writeIfChanged(layout.marathons, addresses.marathon.join(","));
  await writeIfChanged(layout.members, `${(view.addresses ?? view.masters.map(({ ip }) => ip)).join("\n")}\n`);
  await writeNetworkFiles({ layout, config }, view);
  const listeners = listenersOf({ ...config, runsZooKeeper: config.role === "master" && view.externalZooKeeper === undefined });
  await writeIfChanged(layout.daemonPorts, [...new Set(listeners.map(({ port }) => port))].sort((a, b) => a - b).join(","));
  // WireGuard uses the member daemon's port on all addresses, and the machine itself may resolve names through loopback.
  const bound = listeners.filter(({ daemon, ip, port }) => daemon !== "member" && port !== 53 && /^[1-9][\d.]+$/.test(ip));
  await writeIfChanged(layout.daemonAddresses, bound.map(({ ip, port }) => `${ip}:${port}`).join(","));
  // The key stays the same, because running executors have tokens that it has signed.
  if (!existsSync(layout.executorKey)) await writeIfChanged(layout.executorKey, randomBytes(32).toString("hex"));
  await writeJson(layout.context, { ...addresses, ca, ...(keys ? rootCredential(config, keys) : own) });
}

async function writeMasterFiles(layout: Layout, keys: ClusterKeys, { state, view }: Replica): Promise<void> {
  const accepted = acceptedKeys(keys);
  const secrets: Record<string, string[]> = { [marathonPrincipal]: accepted.map((one) => derivedPassword(one, "marathon")) };
  const hashes: Record<string, string[]> = {};
  for (const [index, { id, name }] of state.machines.entries()) {
    if (index % machinesPerTurn === 0) await nextTurn();
    const passwords = accepted.map((one) => derivedPassword(one, `machine/${id}`));
    secrets[machinePrincipal(name)] = passwords;
    hashes[machinePrincipal(name)] = passwords.map(sha256);
  }
  const serviceHashes: Record<string, string[]> = {};
  for (const [principal, hash] of accepted.flatMap((one) => Object.entries(serviceVerifiers(state, one, sha256))))
    (serviceHashes[principal] ??= []).push(hash);
  const accounts = { users: unexpired(state.users, Date.now()), serviceHashes };
  const schedulers = accounts.users.filter(({ role }) => role !== "viewer");
  const frameworkSecrets = new Map(
    schedulers.map((user) => [user.name, accepted.map((one) => frameworkSecret(keys, user, one))]),
  );
  await writeIfChanged(layout.masterCredentials, renderMasterCredentials(accounts, secrets, frameworkSecrets));
  await writeIfChanged(layout.httpCredentials, renderHttpCredentials(accounts, hashes));
  const restarting = state.machines.find(({ id }) => view.upgrade?.mayInstall && id === view.upgrade.machineId);
  await writeIfChanged(layout.restartingAgents, `${restarting?.agentId ?? ""}\n`);
  await writeIfChanged(layout.zkDigests, digestsOf(keys).join("\n"));
  await writeIfChanged(layout.zkOfMaster, zookeeperUrl(view, "mesos", loginOf(keys)));
  await writeIfChanged(layout.zkOfMarathon, zookeeperUrl(view, "marathon", loginOf(keys)));
  await writeIfChanged(layout.marathonSecret, derivedPassword(keys, "marathon"));
  await writeIfChanged(layout.secretKey, secretKeyFile(keys));
  await writeIfChanged(layout.rebuilds, `${JSON.stringify(state.rebuilds ?? [])}\n`);
  await writeIfChanged(layout.backupPassphrase, `${recoveryPassphrase(keys)}\n`);
  await writeIfChanged(layout.backupPassphrases, `${recoveryPassphrases(keys)}\n`);
}

function secretKeyFile(keys: ClusterKeys): string | Buffer {
  if (knownKeys(keys).length === 1) return secretKeyOf(keys);
  const textOf = (one: RootKeys): string => secretKeyOf(one).toString("base64");
  const accepted = acceptedKeys(keys).map(textOf);
  return JSON.stringify({ keys: accepted, retired: (keys.retired ?? []).map(textOf).filter((key) => !accepted.includes(key)) });
}
