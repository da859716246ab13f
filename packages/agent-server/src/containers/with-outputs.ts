/** Stores the outputs of a task before its exit is reported, so that a finished run no longer depends on its machine. */
import { lstatSync } from "node:fs";
import { type ContainerSpec, errorMessage, type OutputSpec } from "@mesolite/base";
import { type ArtifactSource, type ContainerExited, type Containerizer, packSandbox } from "@mesolite/containers";

interface Producer {
  readonly sandboxDir: string;
  readonly outputs: OutputSpec;
  readonly killed: AbortController;
}

const noStore = "the agent needs --marathon to reach the artifact store";

export function withOutputs(
  inner: Containerizer,
  store: Pick<ArtifactSource, "has" | "upload"> | undefined,
  stopping: AbortSignal,
): Containerizer {
  const producers = new Map<string, Producer>();
  const listeners = new Set<(exited: ContainerExited) => void>();

  function track({ containerId, sandboxDir, outputs }: ContainerSpec): Producer | undefined {
    if (outputs) producers.set(containerId, { sandboxDir, outputs, killed: new AbortController() });
    return producers.get(containerId);
  }

  function emit(exited: ContainerExited): void {
    for (const listener of listeners) listener(exited);
  }

  /** @throws if an output is not stored */
  async function save({ sandboxDir, outputs }: Producer, needsAll: boolean): Promise<void> {
    if (!store) throw new Error(noStore);
    const present = outputs.paths.filter((path) => lstatSync(`${sandboxDir}/${path}`, { throwIfNoEntry: false }));
    if (present.length > 0) await store.upload(outputs.uri, outputs.owner, () => archiveOf(sandboxDir, present), stopping);
    const missing = outputs.paths.find((path) => !present.includes(path));
    if (needsAll && missing !== undefined)
      throw new Error(`the command did not create ${missing} in its sandbox, $MESOS_SANDBOX`);
  }

  async function finish(producer: Producer, exited: ContainerExited): Promise<void> {
    const { containerId, exit, limitation } = exited;
    const isSuccess = exit.kind === "exited" && exit.code === 0 && !limitation && !producer.killed.signal.aborted;
    const problem = await save(producer, isSuccess && producer.outputs.isRequired).catch(errorMessage);
    if (stopping.aborted) return; // The next agent process finds the exit again.
    if (problem === undefined) return emit(exited);
    const message = `The output was not stored: ${problem}`;
    try {
      inner.note(containerId, producer.sandboxDir, `mesolite: ${message}`);
    } catch {
      // The disk is full.
    }
    emit(isSuccess ? { ...exited, limitation: { reason: "REASON_CONTAINER_LIMITATION", message } } : exited);
  }

  /** Adds the archive of an earlier attempt as the last URI, so that its files replace uploaded ones. */
  async function withEarlierOutputs(spec: ContainerSpec, { outputs, killed }: Producer): Promise<ContainerSpec> {
    if (!store) throw new Error(noStore);
    const { uri: value, owner, isRestored } = outputs;
    const isStored = isRestored && (await store.has(value, owner, killed.signal));
    killed.signal.throwIfAborted();
    return isStored ? { ...spec, uris: [...spec.uris, { value, owner, extract: true, cache: true, executable: false }] } : spec;
  }

  inner.onExit((exited) => {
    const producer = producers.get(exited.containerId);
    if (producer) void finish(producer, exited);
    else emit(exited);
  });

  return {
    ...inner,
    async launch(given, attempt, progress) {
      const producer = track(given);
      const spec = producer ? await withEarlierOutputs(given, producer).catch(errorMessage) : given;
      return typeof spec === "string"
        ? { kind: "failed", reason: "REASON_CONTAINER_LAUNCH_FAILED", message: `cannot keep the outputs: ${spec}` }
        : inner.launch(spec, attempt, progress);
    },
    kill(containerId, signal) {
      producers.get(containerId)?.killed.abort();
      return inner.kill(containerId, signal);
    },
    onExit(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    async recover(specs) {
      for (const spec of specs) track(spec);
      const found = new Map(await inner.recover(specs));
      for (const [containerId, producer] of producers) {
        const state = found.get(containerId);
        if (state?.kind !== "exited") continue;
        found.set(containerId, { kind: "running" });
        setImmediate(() => void finish(producer, { containerId, exit: state.exit, limitation: state.limitation }));
      }
      return found;
    },
    destroy(containerId) {
      producers.delete(containerId);
      return inner.destroy(containerId);
    },
  };
}

async function* archiveOf(sandboxDir: string, paths: readonly string[]): AsyncGenerator<Uint8Array> {
  const copy = packSandbox(sandboxDir, paths);
  try {
    yield* copy.output as AsyncIterable<Uint8Array>;
    const { error, skipped } = await copy.report;
    if (error !== undefined) throw new Error([error, ...skipped].join("; "));
  } finally {
    copy.cancel();
  }
}
