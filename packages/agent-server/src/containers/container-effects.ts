import { basename } from "node:path";
import type { AgentEffect, AgentEvent } from "@mesolite/agent";
import { type CheckResult, type ContainerSpec, isOutOfSpace } from "@mesolite/base";
import type { Containerizer } from "@mesolite/containers";
import type { Log } from "@mesolite/runtime";
import { trackWork } from "@mesolite/service";
import type { ExecutorTokens } from "../executors/executor-tokens.ts";
import { measureCpuUsage } from "./container-usage.ts";

type Effect<K extends AgentEffect["kind"]> = Extract<AgentEffect, { kind: K }>;
type ContainerEffectKind =
  | "launchContainer"
  | "killContainer"
  | "resizeContainer"
  | "setContainerGpus"
  | "destroyContainer"
  | "recoverContainers"
  | "measureUsage"
  | "runCheck"
  | "noteInSandbox";

/** Each report is a status update, which the agent and the framework store. */
const progressIntervalMs = 8_000;

/** The environment variable that holds an executor's authentication token, as in Apache Mesos. */
const tokenVariable = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

/**
 * Performs the container effects of the agent core and feeds the results back as events.
 * @param runtimeShortage returns the reason why the disk of the runtime directory counts as full, or undefined if it has space
 * @param tokens issues executor tokens. If absent, executors get none. Tokens are added here and not in the core, because the
 * core's state is persisted and exposed through the API
 */
export function containerEffects(
  containerizer: Containerizer,
  feed: (event: AgentEvent) => void,
  log: Log,
  recoveryFailed: (cause: Error) => void,
  runtimeShortage: () => string | undefined,
  tokens?: Pick<ExecutorTokens, "tokenOf">,
): { readonly [K in ContainerEffectKind]: (effect: Effect<K>) => void } {
  containerizer.onThrottled((held) => feed({ kind: "containerHeldBack", ...held }));
  containerizer.onLayerData?.((found) => feed({ kind: "layerDataFound", ...found }));
  containerizer.onExit((exited) => feed({ kind: "containerExited", ...exited }));

  async function launch(spec: ContainerSpec, attempt: number): Promise<void> {
    const { containerId } = spec;
    let [subject, dueAtMs] = ["", performance.now() + progressIntervalMs / 2];
    const outcome = await containerizer.launch(spec, attempt, (step) => {
      if (step.kind === "addressed") feed({ kind: "containerAddressed", containerId, network: step.network });
      else if (step.kind === "fetching") subject = basename(step.uri.replace(/[?#].*/s, ""));
      else if (step.kind === "pulling") subject = `the image ${step.image.replace(/@.*/, "")}`;
      else if (step.kind === "received" && performance.now() >= dueAtMs) {
        dueAtMs = performance.now() + progressIntervalMs;
        const sizes = [step.bytes, step.totalBytes ?? []].flat().map((bytes) => `${(bytes / 2 ** 20).toFixed(1)} MiB`);
        feed({ kind: "launchProgressed", containerId, text: `${subject.slice(0, 150)}: ${sizes.join(" of ")}` });
      }
    });
    if (outcome.kind === "failed")
      return feed({ kind: "containerLaunchFailed", containerId, message: outcome.message, reason: outcome.reason });
    const { pid, networkInfo, generatedHostName, data } = outcome;
    feed({
      kind: "containerStarted",
      containerId,
      ...(pid === undefined ? {} : { pid }),
      ...(networkInfo === undefined ? {} : { network: networkInfo }),
      ...(generatedHostName === undefined ? {} : { generatedHostName }),
      ...(data === undefined ? {} : { data }),
    });
  }

  function watch(what: string, work: Promise<void>, failed?: (cause: Error) => void): void {
    const end = trackWork(() => what);
    const fail = (error: unknown): void => {
      const cause = error instanceof Error ? error : new Error(String(error));
      log.error(`${what} failed: ${cause.message}`);
      failed?.(cause);
    };
    void work.catch(fail).finally(end);
  }

  return {
    launchContainer: ({ spec: requested, attempt, isExecutor }) => {
      const spec = isExecutor && tokens ? withToken(requested, tokens.tokenOf(requested)) : requested;
      const { containerId, taskId, uris } = spec;
      const fetched = uris.map(({ value }) => ` with ${value.replace(/\/\/[^/@]*@/, "//").slice(0, 200)}`).join(""); // Removes passwords from the URIs.
      watch(`launching container ${containerId} for task ${taskId}${fetched}`, launch(spec, attempt), ({ message }) =>
        feed({ kind: "containerLaunchFailed", containerId, message }),
      );
    },
    killContainer: ({ containerId, signal }) => watch(`killing ${containerId}`, containerizer.kill(containerId, signal)),
    destroyContainer: ({ containerId }) => watch(`destroying ${containerId}`, containerizer.destroy(containerId)),
    resizeContainer: ({ kind: _kind, containerId, ...size }) =>
      watch(`resizing ${containerId}`, containerizer.updateResources(containerId, size)),
    measureUsage: ({ containerIds }) => watch("measuring CPU usage", measureCpuUsage(containerizer, containerIds).then(feed)),
    setContainerGpus: ({ containerId, gpus }) => {
      const event = { kind: "containerGpusSet", containerId, gpus } as const;
      const set = Promise.resolve(containerizer.setGpus?.(containerId, gpus)).then(() => feed(event));
      watch(`changing the GPUs of ${containerId}`, set, ({ message }) => feed({ ...event, error: message }));
    },
    recoverContainers: ({ containers }) => {
      const recover = containerizer.recover(containers).then((found) => {
        feed({ kind: "containersRecovered", containers: [...found].map(([containerId, state]) => ({ containerId, state })) });
      });
      watch("recovering containers", recover, recoveryFailed);
    },
    noteInSandbox: ({ containerId, sandboxDir, line }) => {
      try {
        containerizer.note(containerId, sandboxDir, line);
      } catch (error) {
        if (!isOutOfSpace(error)) throw error; // The disk is full. The message for the sandbox is lost, but that is no reason to stop the agent.
      }
    },
    runCheck: ({ checkId, containerId, probe, timeoutMs }) => {
      const finished = (result: CheckResult): void => {
        // A command check has to write files in the runtime directory. If that disk is full, a failed check is not the task's
        // fault.
        const shortage = result.kind === "failed" && probe.kind === "command" ? runtimeShortage() : undefined;
        const skipped = { kind: "failed", message: `the check could not be run: ${shortage}`, isInconclusive: true } as const;
        feed({ kind: "checkFinished", checkId, result: shortage === undefined ? result : skipped });
      };
      const run = containerizer.runProbe(containerId, probe, timeoutMs).then(finished);
      watch(`checking ${containerId}`, run, ({ message }) => finished({ kind: "failed", message }));
    },
  };
}

function withToken(spec: ContainerSpec, token: string): ContainerSpec {
  return { ...spec, environment: { ...spec.environment, [tokenVariable]: token } };
}
