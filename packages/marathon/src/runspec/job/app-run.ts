/** Derives the settings of a job with `run.app` from its app. */
import type { JobDefinition as Job } from "@mesolite/api";
import { networkLabels } from "@mesolite/base";
import type { App, Container } from "../app/app.ts";
import { fullVolumeName } from "../app/named-mounts.ts";

/** These Docker parameters would take a port, a name or an address from the app, repeat the command, or wait for input. */
const instanceParameters = /^(p|P|publish|publish-all|name|ip6?|mac-address|net(work)?-alias|restart|i|interactive|t|tty)$/;

/**
 * Combines an app with the settings of a job. The result has nothing that belongs to a service, such as ports, names and checks.
 * @param own the run as it would be without the app
 */
export function runOfApp(app: App, own: App, { entrypoint }: Job["run"]): App {
  const hasCommand = own.cmd !== undefined || entrypoint !== undefined || !!own.args?.length;
  const keepsEntrypoint = own.cmd === undefined && entrypoint === undefined;
  const leading = keepsEntrypoint ? (app.args?.slice(0, app.compose?.entrypointArgs ?? 0) ?? []) : [];
  const isReplaced = (key: string): boolean =>
    (key === "entrypoint" && !keepsEntrypoint) || (/^u(ser)?$/.test(key) && own.user !== undefined);
  const { container } = app;
  const parameters = container?.docker?.parameters?.filter(({ key }) => !instanceParameters.test(key) && !isReplaced(key));
  // An agent ignores `user: root` for a Docker container, in favor of the image's user.
  const user = container?.type === "DOCKER" && own.user === "root" ? [{ key: "user", value: own.user }] : [];
  const limits = Object.entries(app.resourceLimits ?? {}) as ["cpus" | "mem", number | "unlimited"][];
  return {
    ...own,
    runOf: app.id,
    cmd: hasCommand ? own.cmd : app.cmd,
    args: hasCommand ? [...leading, ...(own.args ?? [])] : app.args,
    user: own.user ?? app.user,
    defaultUser: own.defaultUser ?? app.defaultUser,
    env: { ...app.env, ...own.env },
    secrets: { ...app.secrets, ...own.secrets },
    compose: app.compose,
    labels: { ...app.labels, ...own.labels },
    fetch: [...app.fetch, ...own.fetch],
    constraints: [...app.constraints, ...own.constraints],
    taskKillGracePeriodSeconds: own.taskKillGracePeriodSeconds ?? app.taskKillGracePeriodSeconds,
    resourceLimits: Object.fromEntries(
      limits.map(([name, limit]) => [name, limit === "unlimited" ? limit : Math.max(limit, own[name])]),
    ),
    role: app.role,
    acceptedResourceRoles: app.acceptedResourceRoles,
    executor: app.executor,
    executorResources: app.executorResources,
    sidecar: app.sidecar,
    portDefinitions: app.portDefinitions && [],
    networks: app.networks.map((network) =>
      network.labels?.[networkLabels.aliases]
        ? { ...network, labels: { ...network.labels, [networkLabels.aliases]: "" } }
        : network,
    ),
    container: container && {
      ...container,
      docker: container.docker && { ...container.docker, parameters: [...(parameters ?? []), ...user] },
      portMappings: container.portMappings && [],
      volumes: sharedVolumes(app.id, container),
    },
  };
}

/** Leaves out the persistent volumes, each of which belongs to one instance. Only the app sets the size and backups of the others. */
function sharedVolumes(appId: string, { volumes }: Container): Container["volumes"] {
  const persistent = new Set(volumes.flatMap((volume) => (volume.persistent ? volume.containerPath : [])));
  return volumes
    .filter((volume) => !volume.persistent && !persistent.has(volume.hostPath?.split("/")[0] ?? ""))
    .map((volume) => {
      const { named } = volume;
      if (!named) return volume.backup ? { ...volume, backup: undefined } : volume;
      return { ...volume, named: { ...named, name: fullVolumeName(named.name, appId), size: undefined, backup: undefined } };
    });
}

/** Returns the resources of an app, raised to the minimum of a job. */
export function resourcesOfApp({ cpus, mem, disk, gpus }: App): Pick<Job["run"], "cpus" | "mem" | "disk" | "gpus"> {
  return { cpus: Math.max(cpus, 0.01), mem: Math.max(mem, 32), disk, gpus };
}
