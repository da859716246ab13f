/** Tells what a container would have in Docker, but lacks under its policy. */
import type { PlanWarning, WithoutText } from "@mesolite/api";
import { containerUserLabel, listsCapability, withheldCapabilities } from "@mesolite/base";
import { appPolicyOf, grantText } from "@mesolite/http-api";
import type { TaskInfo } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { App } from "../runspec/app/app.ts";
import { sharedNamespaces } from "../runspec/app/sidecar-settings.ts";
import type { Root } from "../runspec/root.ts";
import { defaultUserOf, isOnClusterNetwork, underPolicy } from "./app-policies.ts";
import { hostAccessOf } from "./host-access.ts";

type Warning = WithoutText<PlanWarning>;

export function withheldPrivileges(config: MarathonConfig, root: Root, app: App): readonly Warning[] {
  const found = appPolicyOf(config.acls, app.id);
  if (!found || found.policy.unrestricted) return [];
  const { pod, container } = app;
  const parameters = container?.docker?.parameters ?? [];
  const users =
    pod?.containers.filter(({ image }) => image).map(({ user }) => user ?? pod.user) ?? (container?.docker ? [app.user] : []);
  const mayBeRoot = users.map((user) => {
    const task = { command: { user }, container: { type: "DOCKER", docker: { image: "", parameters } } } as TaskInfo;
    const { labels } = underPolicy(config, { ...app, defaultUser: defaultUserOf(app) }, task, () => hostAccessOf(app));
    return labels?.labels?.some(({ key }) => key === containerUserLabel) === true;
  });
  const warnings: Warning[] = [];
  const isWanted = parameters.some(({ key, value }) => key === "security-opt" && value.startsWith("no-new-privileges"));
  if (mayBeRoot.includes(false) && !found.policy.privileged && !isWanted)
    warnings.push({
      code: "setuidWithheld",
      grant: found.policy.container_root ? undefined : grantText(found, "container_root", ""),
    });
  const owner = app.sidecar && sharedNamespaces(app).includes("network") ? root.apps.get(app.sidecar.of) : undefined;
  const capabilities = [...(isOnClusterNetwork(config, owner ?? app) ? [] : ["NET_RAW"]), ...withheldCapabilities].filter(
    (name) => !listsCapability(parameters, "cap-add", name) && !listsCapability(parameters, "cap-drop", name),
  );
  if (mayBeRoot.includes(true) && capabilities.length > 0 && !container?.docker?.privileged) {
    // A pod has no Docker parameters.
    const grant = pod ? undefined : grantText(found, "docker_parameters", `cap-add=${capabilities[0]}`);
    warnings.push({ code: "capabilitiesWithheld", capabilities, grant });
  }
  return warnings;
}
