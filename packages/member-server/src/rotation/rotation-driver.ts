import { generateKeyPair, type KeyObject, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import type { SecretList } from "@mesolite/api";
import { errorMessage, ok, oneLine } from "@mesolite/base";
import {
  advanceRotation,
  type ClusterState,
  frameworksPauseText,
  hasKeysOf,
  isRotating,
  judgeRotation,
  marathonPrincipal,
  type RotationEvent,
  type RotationRecord,
  rotationStepText,
  type RotationWitness,
  rotationWitnesses,
} from "@mesolite/membership";
import { SecretBox } from "@mesolite/service";
import { withoutRetiredPassword } from "../frameworks/framework-secret.ts";
import { forEachLimited } from "../loops.ts";
import { caValidity, certificateSha256, maxCaLinks } from "../machine/certificates.ts";
import { secretKeyOf } from "../machine/derived-secrets.ts";
import { positionOf } from "../machine/key-generations.ts";
import type { Authority, KeyGeneration } from "../machine/machine-config.ts";
import { isRunning } from "../machine/presence.ts";
import type { MasterContext } from "../masters/open-master.ts";
import type { MemberContext } from "../member-context.ts";
import { reencrypted } from "../settings/encrypted-values.ts";
import type { KeyFollower } from "./key-follower.ts";
import { replaceAcls } from "./replace-acls.ts";

/** A shorter wait is a normal part of a step. */
const reportAfterMs = 20_000;
const maxListedFrameworks = 20;

/** Advances a key rotation. One master does that at a time, and any other continues from the cluster state. */
export class RotationDriver {
  readonly #context: MasterContext;
  readonly #follower: KeyFollower;
  #watched = { revision: 0, sinceMs: 0, hasReplacedAcls: false };

  constructor(context: MasterContext, follower: KeyFollower) {
    this.#context = context;
    this.#follower = follower;
  }

  async step(signal: AbortSignal): Promise<void> {
    const { store, replica, keys } = this.#context;
    if (!isRotating(store.current.rotation) || !store.hasQuorum || !replica.isMember || !(await store.claim("rotation"))) return;
    const state = store.current;
    const { rotation } = state;
    if (!isRotating(rotation)) return;
    const { revision } = rotation;
    if (this.#watched.revision !== revision) this.#watched = { revision, sinceMs: performance.now(), hasReplacedAcls: false };
    const isLate = performance.now() - this.#watched.sinceMs > reportAfterMs;
    // Keys that have not arrived by now have died with their creator. No machine uses them yet.
    if (rotation.step === "create" && !hasKeysOf(positionOf(keys), rotation))
      return isLate || rotation.caSha256 === undefined ? this.#createKeys(rotation) : undefined;
    if (this.#follower.revision < revision && !isLate) return;
    const witnesses = await this.#survey(state, rotation);
    let event = judgeRotation(state, rotation, (id) => witnesses.get(id) ?? "silent");
    if (event.kind === "stepEnded") event = (await this.#convert(rotation, signal).catch(failedConversion)) ?? event;
    if (event.kind !== "blocked" || event.frameworks || isLate) await this.#record(rotation, event);
  }

  async #record({ revision }: RotationRecord, event: RotationEvent): Promise<RotationRecord | undefined> {
    const { store, log } = this.#context;
    const { rotation } = await store.change((latest) => ok(advanceRotation(latest, revision, event, Date.now())));
    if (event.kind === "stepEnded")
      log.info(isRotating(rotation) ? `Key rotation: ${rotationStepText(rotation)}` : "Rotated the keys");
    return rotation;
  }

  async #createKeys(rotation: RotationRecord): Promise<void> {
    const { keys } = this.#context;
    const next = await newGeneration(keys);
    const caSha256 = certificateSha256(next.ca.certificate);
    const stored = await this.#record(rotation, { kind: "created", caSha256 });
    if (stored?.caSha256 === caSha256) await this.#follower.addKeys(keys, next);
  }

  async #survey(state: ClusterState, rotation: RotationRecord): Promise<ReadonlyMap<string, RotationWitness>> {
    const machines = rotationWitnesses(state, rotation);
    const observations = await this.#context.machines.survey(machines);
    const witnesses = new Map<string, RotationWitness>();
    await forEachLimited(machines, 32, async (machine) => {
      witnesses.set(machine.id, observations.get(machine.id)?.report ?? ((await isRunning(machine)) ? "silent" : "off"));
    });
    return witnesses;
  }

  /** Converts the data that all machines share, after they have completed a step. Returns an event if the step cannot end yet. */
  async #convert({ step, ignoresFrameworks }: RotationRecord, signal: AbortSignal): Promise<RotationEvent | undefined> {
    if (step !== "convert" && step !== "retire") return undefined;
    const context = this.#context;
    // Frameworks go on creating nodes with their old login.
    await replaceAcls(context, step === "retire" || this.#watched.hasReplacedAcls ? "/frameworks" : "", signal);
    this.#watched.hasReplacedAcls = true;
    await convertState(context);
    if (step === "retire") return undefined;
    const { encryption } = await context.marathon().connection.get<SecretList>("/v2/secrets", { signal });
    if (encryption?.keyId !== new SecretBox(secretKeyOf(context.keys)).keyId || encryption.pending > 0)
      return { kind: "blocked", waitsFor: "Marathon is encrypting the secrets with the new key" };
    const frameworks = ignoresFrameworks ? [] : await otherFrameworks(context);
    return frameworks.length === 0 ? undefined : { kind: "blocked", waitsFor: frameworksPauseText, frameworks };
  }
}

function failedConversion(error: unknown): RotationEvent {
  return { kind: "blocked", waitsFor: oneLine(`The conversion failed, and is being retried: ${errorMessage(error)}`, 500) };
}

/** Removes everything that depends on earlier keys from the cluster state. */
export async function convertState({ store, keys }: MemberContext): Promise<void> {
  await store.change((state) => {
    const users = state.users.map((user) => withoutRetiredPassword(keys, user));
    return ok(reencrypted(keys, users.every((user, index) => user === state.users[index]) ? state : { ...state, users }));
  });
}

/** Returns the names of the frameworks whose credentials the member daemons do not maintain. */
export async function otherFrameworks(context: MemberContext): Promise<string[]> {
  const { response } = await context.master().call({ type: "GET_FRAMEWORKS" });
  const others = (response.get_frameworks?.frameworks ?? []).filter((one) => one.framework_info?.principal !== marathonPrincipal);
  return others.slice(0, maxListedFrameworks).map((one) => oneLine(one.framework_info?.name ?? "", 100));
}

async function newGeneration({ ca, quorumCa }: KeyGeneration): Promise<KeyGeneration> {
  const { makeSuccessorCa } = await import("@mesolite/net/make-certificates");
  const generate = promisify(generateKeyPair);
  const successor = (previous: Authority, { privateKey }: { readonly privateKey: KeyObject }): Authority => {
    const { link, ...pair } = makeSuccessorCa(previous, privateKey, caValidity());
    return { ...pair, links: [link, ...(previous.links ?? [])].slice(0, maxCaLinks) };
  };
  return {
    ca: successor(ca, await generate("rsa", { modulusLength: 2048 })),
    quorumCa: successor(quorumCa, await generate("ec", { namedCurve: "P-256" })),
    rootKey: randomBytes(32).toString("base64"),
  };
}
