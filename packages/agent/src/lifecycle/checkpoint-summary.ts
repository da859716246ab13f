import { ok, type Result } from "@mesolite/base";
import { attributeValue, isPersistentVolume } from "@mesolite/resources";
import { type AgentInfo, DomainInfo, Resource } from "@mesolite/wire";
import { defaultAgentConfig } from "../state/config.ts";
import { isOpen } from "../state/executor-table.ts";
import { taskIdOf } from "../state/task-run.ts";
import { readStore } from "./read-store.ts";

export interface CheckpointSummary {
  readonly info: AgentInfo | undefined;
  readonly bootId: string | undefined;
  /** The flags with which an agent advertises `info` again. */
  readonly flags: Readonly<Record<string, string>>;
  readonly volumes: number;
  readonly tasks: readonly { readonly id: string; readonly containerId: string; readonly survivesRestart: boolean }[];
  readonly customExecutors: readonly { readonly containerId: string; readonly endpoint: string; readonly usesTls: boolean }[];
}

/** Describes an agent's store to a program that takes over its work directory. */
export function checkpointSummary(store: ReadonlyMap<string, Uint8Array>, workDir: string): Result<CheckpointSummary> {
  const read = readStore(store, { ...defaultAgentConfig, workDir });
  if (!read.ok) return read;
  const { info, bootId, kept } = read.value;
  const frameworks = [...read.value.frameworks.values()];
  const tasks = frameworks.flatMap((framework) =>
    [...framework.runs.values()]
      .filter(isOpen)
      .map((run) => ({ id: taskIdOf(run), containerId: run.containerId, survivesRestart: framework.info.checkpoint === true })),
  );
  const customExecutors = frameworks
    .flatMap(({ executors }) => [...executors.values()])
    .filter((executor) => executor.kind === "custom" && isOpen(executor))
    .map(({ containerId, spec }) => ({
      containerId,
      endpoint: spec?.environment["MESOS_AGENT_ENDPOINT"] ?? "",
      usesTls: ["true", "1"].includes(spec?.environment["LIBPROCESS_SSL_ENABLED"] ?? ""),
    }));
  const volumes = kept.resources.filter(isPersistentVolume).length;
  return ok({ info, bootId, flags: info ? flagsOf(info) : {}, volumes, tasks, customExecutors });
}

function flagsOf({ port = 5051, resources = [], attributes = [], domain }: AgentInfo): Record<string, string> {
  const own = attributes.filter(({ name }) => !name.startsWith("mesolite_"));
  return {
    port: String(port),
    resources: `[${resources.map((resource) => Resource.toJsonText(resource)).join()}]`,
    ...(own.length > 0 && { attributes: own.map((one) => `${one.name}:${attributeValue(one)}`).join(";") }),
    ...(domain && { domain: DomainInfo.toJsonText(domain) }),
  };
}
