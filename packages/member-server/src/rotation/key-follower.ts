import { setTimeout as sleep } from "node:timers/promises";
import { isNewerPosition, isRotating, isUpToDate, type RotationRecord } from "@mesolite/membership";
import type { Log } from "@mesolite/runtime";
import { serialQueue } from "../components/runner.ts";
import { type Identity, type MachineKeys, saveKeys, useKeys } from "../machine/identity.ts";
import { accessOf, advancedKeys } from "../machine/key-generations.ts";
import type { ClusterKeys, KeyGeneration } from "../machine/machine-config.ts";
import { fetchMachineKeys } from "../machine/machine-keys.ts";
import type { Replica } from "../store/replica.ts";
import type { Daemons } from "../sync/daemons.ts";
import type { MachineCertificate } from "../sync/machine-certificate.ts";
import type { MasterLink } from "../sync/master-link.ts";

/** The daemons check their files at least every second. */
const reloadMs = 1_500;

export interface KeyFollowerParts {
  readonly identity: Identity;
  readonly replica: Replica;
  readonly link: MasterLink;
  readonly certificate: MachineCertificate;
  readonly daemons: Daemons;
  readonly log: Log;
}

/** Takes this machine through the steps of a key rotation, or to its result if the machine has missed it. */
export class KeyFollower {
  readonly #parts: KeyFollowerParts;
  readonly #enqueue = serialQueue();
  #revision = 0;
  /** Present while the replica may be stale for lack of keys. */
  #suspicion: { readonly rotation: RotationRecord | undefined } | undefined;
  #isSaved: boolean;

  constructor(parts: KeyFollowerParts) {
    const { config, access } = parts.identity;
    this.#parts = parts;
    // A master's files may lag behind its keys after a join, a restore or a crash.
    this.#isSaved = access.stage === (config.rotated?.stage ?? 0);
  }

  /** The `revision` of the last step that this machine has completed. */
  get revision(): number {
    return this.#revision;
  }

  get isBusy(): boolean {
    return this.#suspicion !== undefined || !this.#isSaved || this.#revision < (this.#parts.replica.view.rotation?.revision ?? 0);
  }

  /** @param rotation the record that the replica could not adopt */
  suspectOutdatedKeys(rotation: RotationRecord | undefined): void {
    this.#suspicion = { rotation: rotation ?? this.#suspicion?.rotation };
  }

  /** Stores the generation that this master has created. */
  addKeys(keys: ClusterKeys, next: KeyGeneration): Promise<void> {
    return this.#enqueue(() => this.#install(this.#ofMaster({ ...keys, next })));
  }

  async step(signal: AbortSignal): Promise<void> {
    if (!this.isBusy) return;
    const { replica, identity, certificate, daemons } = this.#parts;
    const { rotation } = replica.view;
    await this.#enqueue(() => this.#updateKeys(rotation, signal));
    if (identity.access.stage > 0) await certificate.followCa(signal);
    await daemons.writeFiles();
    if (!rotation) return;
    if (rotation.step === "restart" && identity.keys && daemons.zookeeperRevision < rotation.revision) return;
    if (isRotating(rotation)) await sleep(reloadMs, undefined, { signal });
    this.#revision = rotation.revision;
  }

  async #updateKeys(rotation: RotationRecord | undefined, signal: AbortSignal): Promise<void> {
    const { identity } = this.#parts;
    const { access, keys } = identity;
    const suspicion = this.#suspicion;
    const advanced = keys && advancedKeys(keys, rotation);
    if (advanced && (advanced !== keys || !this.#isSaved)) await this.#install(this.#ofMaster(advanced));
    const needsKeys = rotation && (rotation.step !== "create" || (keys && rotation.caSha256));
    const isBehind = (): boolean => Boolean(needsKeys && !isUpToDate(access, rotation));
    if (suspicion || isBehind()) await this.#fetch(suspicion?.rotation ?? rotation, signal);
    this.#suspicion = undefined;
    if (isBehind()) throw new Error("no master that responds has the new keys");
  }

  /** Asks all masters concurrently, because one may be down or behind. */
  async #fetch(rotation: RotationRecord | undefined, signal: AbortSignal): Promise<void> {
    const { identity, link } = this.#parts;
    const ask = async (url: string): Promise<MachineKeys> => {
      const offered = await fetchMachineKeys(identity, url, signal);
      if (isNewerPosition(offered.access, identity.access, rotation) && !offered.keys === !identity.keys) return offered;
      throw new Error("the master has no newer keys");
    };
    const newer = await Promise.any(link.urls().map(ask)).catch(() => undefined);
    if (newer) await this.#install(newer);
  }

  #ofMaster(keys: ClusterKeys): MachineKeys {
    return { keys, access: accessOf(keys, this.#parts.identity.config.id) };
  }

  async #install(machineKeys: MachineKeys): Promise<void> {
    const { identity, log } = this.#parts;
    await saveKeys(identity.layout, machineKeys);
    useKeys(identity, machineKeys);
    this.#isSaved = true;
    this.#revision = 0;
    const effect = ["accepts only", "also accepts", "uses"][identity.access.stage % 3];
    log.info(`This machine now ${effect} the keys of the CA sha256:${identity.access.caSha256}`);
  }
}
