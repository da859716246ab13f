import { errorMessage } from "@mesolite/base/error-message";
import type { Containerizer, DockerContainerizer } from "@mesolite/containers";
import type { OptionalParts } from "@mesolite/service";

export interface DockerEvents {
  /** Called during recovery. */
  readonly hasRebooted: () => boolean;
  readonly onChange: (isFailing: boolean) => void;
}

interface Outage extends DockerEvents {
  readonly docker: DockerContainerizer;
  readonly parts: OptionalParts;
  readonly socket: string;
  readonly cause: unknown;
  /** Rejects unless the engine responds, and supports the requested isolation. */
  readonly connect: () => Promise<void>;
}

/**
 * Lets the agent run commands until the Docker Engine responds. Recovery still fails if one of the agent's containers may be
 * running, because its task must not be reported as gone while it writes to a volume.
 */
export function awaitingDocker(all: Containerizer, outage: Outage): Containerizer {
  const { docker, parts, socket, cause, connect, hasRebooted, onChange } = outage;
  const message = errorMessage(cause);
  let isFailing = true;
  const reconnect = async (): Promise<void> => {
    if (!(await parts.retry("docker", socket, () => connect().then(() => docker.reconcile([]))))) return;
    isFailing = false;
    onChange(false);
  };
  return {
    ...all,
    launch: async (spec, attempt, progress) =>
      isFailing && spec.containerizer === "docker"
        ? { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" }
        : all.launch(spec, attempt, progress),
    async recover(specs) {
      const mayRun = docker.hasRuntimeState() || specs.some(({ containerizer }) => containerizer === "docker");
      if (mayRun && !hasRebooted()) throw new Error(`Docker containers may still be running: ${message}`);
      docker.assumeNoContainers();
      const recovered = await all.recover(specs);
      parts.failed("docker", message);
      onChange(true);
      void reconnect();
      return recovered;
    },
  };
}
