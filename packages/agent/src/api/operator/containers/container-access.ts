import { err, ok, type Result } from "@mesolite/base";
import { type HttpReply, textReply } from "@mesolite/http-api";
import type { TaskInfo } from "@mesolite/wire";
import { sandboxOf } from "../../../state/sandbox-path.ts";
import type { ApiContext } from "../../context.ts";
import { attachRefusal, callRefusal } from "../../permissions/call-refusal.ts";

export interface AccessedContainer {
  readonly sandboxDir: string;
  /** The task's named TCP ports, with the numbers that they have inside the container. */
  readonly namedPorts: ReadonlyMap<string, number>;
}

/** Authorizes port forwarding and copying, which need the permissions to open a session in the container and to write to it. */
export function containerAccess(
  context: Pick<ApiContext, "state" | "called" | "viewer">,
  containerId: string,
): Result<AccessedContainer, HttpReply> {
  const { state, called } = context;
  if (state.phase === "recovering") return err(textReply(503, "Agent has not finished recovery"));
  const owner = state.containers.get(containerId);
  const sandboxDir = owner ? sandboxOf(owner, state.config.workDir) : called?.find(containerId)?.spec?.sandboxDir;
  if (sandboxDir === undefined) return err(textReply(410, "the container is not running"));
  const session = { container_id: { value: "", parent: { value: containerId } } };
  const refusal = callRefusal("LAUNCH_NESTED_CONTAINER_SESSION", session, context) ?? attachRefusal(context, containerId);
  if (refusal) return err(refusal);
  return ok({ sandboxDir, namedPorts: namedPorts(owner && "task" in owner ? owner.task.info : (owner?.info ?? {})) });
}

function namedPorts({ discovery, container }: Pick<TaskInfo, "discovery" | "container">): ReadonlyMap<string, number> {
  const isTcp = ({ protocol = "tcp" }: { readonly protocol?: string | undefined }): boolean => protocol.toLowerCase() !== "udp";
  const mappings = [container?.docker, ...(container?.network_infos ?? [])]
    .flatMap((one) => one?.port_mappings ?? [])
    .filter(isTcp);
  const named = new Map<string, number>();
  for (const { name, number, labels } of (discovery?.ports?.ports ?? []).filter(isTcp)) {
    const isInside = labels?.labels?.some(({ key, value }) => key === "network-scope" && value === "container");
    const mapping = isInside ? undefined : mappings.find(({ host_port }) => host_port === number);
    if (name) named.set(name, mapping?.container_port ?? number);
  }
  return named;
}
