/** Gives a task its group's login for the registry of its image. No definition names the secret, so a new password restarts nothing. */
import { parseImageReference, registrySecretName } from "@mesolite/base";
import { appPolicyOf } from "@mesolite/http-api";
import type { ContainerInfo, TaskInfo } from "@mesolite/wire";
import { canDecrypt } from "../model/stored-secret.ts";
import { segmentsOf } from "../runspec/path-id.ts";
import { secretReference } from "../secrets/secret-values.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { aclIdOf } from "./permissions.ts";

type Logins = Pick<MarathonState, "config" | "secrets">;

/** Returns the name of the secret in the nearest group that has one. An app under a policy never gets the root's login. */
export function registrySecretOf(state: Logins, appId: string, image: string): string | undefined {
  const { registry } = parseImageReference(image);
  const id = aclIdOf(appId);
  const segments = segmentsOf(id);
  for (let depth = segments.length - 1; depth >= 0; depth--) {
    const secret = state.secrets.get(registrySecretName({ group: segments.slice(0, depth).join("/"), registry }));
    if (secret && canDecrypt(state, secret) && (depth > 0 || !appPolicyOf(state.config.acls, id))) return secret.name;
  }
  return undefined;
}

export function withRegistryLogin(state: Logins, appId: string, task: TaskInfo): TaskInfo {
  const { executor } = task;
  const container = loggedIn(state, appId, executor ? executor.container : task.container);
  if (!container) return task;
  return executor ? { ...task, executor: { ...executor, container } } : { ...task, container };
}

/** Returns undefined if no login applies. A `pullConfig` takes precedence. */
function loggedIn(state: Logins, appId: string, container: ContainerInfo | undefined): ContainerInfo | undefined {
  const image = container?.mesos?.image;
  const name = container?.docker?.image ?? image?.docker?.name;
  const secret = name === undefined || image?.docker?.config ? undefined : registrySecretOf(state, appId, name);
  if (!container || name === undefined || secret === undefined) return undefined;
  return { ...container, mesos: { image: { ...image, type: "DOCKER", docker: { name, config: secretReference(secret) } } } };
}
