/** Lists the access that a definition needs on an agent beyond its own sandbox. Policies are checked against this list. */
import type { LinuxInfo } from "@mesolite/api";
import { bindOptionAccess, harmlessVolumeOptions, type HostAccess, isLocalFetch } from "@mesolite/http-api";
import type { App, Network, Volume } from "../runspec/app/app.ts";
import { externalOptionsOf } from "../runspec/app/external-volumes.ts";
import type { Pod } from "../runspec/pod/pod.ts";

export function hostAccessOf(app: App): readonly HostAccess[] {
  return app.pod ? accessOfPod(app.pod) : accessOfApp(app);
}

function accessOfApp({
  user = "",
  executor,
  fetch,
  networks,
  hasProjectNetworks,
  container,
  afterStart = [],
}: App): HostAccess[] {
  const { volumes = [], docker, linuxInfo } = container ?? {};
  const persistent = new Set(volumes.flatMap((volume) => (volume.persistent ? volume.containerPath : [])));
  return [
    { rule: "users", field: "/user", value: user, hasImage: docker !== undefined },
    ...when(executor !== "" && executor !== "//cmd", "custom_executors", "/executor", executor),
    ...accessOfFetches(fetch, "/fetch"),
    // The network decides the user in the container. A job's user must not change with its project, because it owns the job's files.
    ...accessOfNetworks(hasProjectNetworks ? [{ mode: "host" }] : networks),
    ...volumes.flatMap((volume, i) => accessOfVolume(volume, `/container/volumes(${i})`, persistent)),
    ...when(docker?.privileged === true, "privileged", "/container/docker/privileged", "true"),
    ...(docker?.parameters ?? []).map(({ key, value }, i): HostAccess => ({
      rule: "docker_parameters",
      field: `/container/docker/parameters(${i})`,
      value: `${key}=${value}`,
    })),
    ...afterStart.flatMap((command, i) => [
      ...when(command.user !== undefined, "docker_parameters", `/afterStart(${i})/user`, `exec-user=${command.user}`),
      ...when(command.privileged === true, "privileged", `/afterStart(${i})/privileged`, "true"),
    ]),
    ...accessOfLinuxInfo(linuxInfo, "/container/linuxInfo"),
  ];
}

export function accessOfPod({ user, containers, volumes, networks, linuxInfo }: Pod): HostAccess[] {
  const written = new Set(
    containers.flatMap(({ volumeMounts }) => volumeMounts.flatMap(({ name, readOnly }) => (readOnly ? [] : name))),
  );
  return [
    ...containers.flatMap((container, i): HostAccess[] => [
      container.user === undefined && user !== undefined
        ? { rule: "users", field: "/user", value: user, hasImage: container.image !== undefined }
        : {
            rule: "users",
            field: `/containers(${i})/user`,
            value: container.user ?? "",
            hasImage: container.image !== undefined,
          },
      ...accessOfFetches(container.artifacts, `/containers(${i})/artifacts`),
      ...accessOfLinuxInfo(container.linuxInfo, `/containers(${i})/linuxInfo`),
    ]),
    ...volumes.flatMap(({ name, host }, i) => accessOfHostPath(host, !written.has(name), `/volumes(${i})/host`)),
    ...accessOfNetworks(networks),
    ...accessOfLinuxInfo(linuxInfo, "/linuxInfo"),
  ];
}

/** @param persistent the paths of the app's persistent volumes; a relative host path may refer to one of them */
function accessOfVolume(
  { hostPath, mode, external, backup, bindOptions }: Volume,
  field: string,
  persistent: ReadonlySet<string>,
): HostAccess[] {
  const isOwn = hostPath !== undefined && !hostPath.startsWith("/") && persistent.has(hostPath);
  const options = external ? externalOptionsOf(external) : [];
  return [
    ...(isOwn ? [] : accessOfHostPath(hostPath, mode === "RO", `${field}/hostPath`)).map((one) =>
      backup ? { ...one, isSaved: true } : one,
    ),
    ...bindOptionAccess(bindOptions, hostPath, `${field}/bindOptions`),
    ...when(external !== undefined, "external_volumes", `${field}/external/name`, external?.name ?? ""),
    ...options.flatMap(({ key }) => when(!harmlessVolumeOptions.has(key), "privileged", `${field}/external/options`, key)),
  ];
}

function accessOfHostPath(path: string | undefined, isReadOnly: boolean, field: string): HostAccess[] {
  return path === undefined ? [] : [{ rule: isReadOnly ? "read_only_host_paths" : "host_paths", field, value: path }];
}

function accessOfFetches(artifacts: readonly { readonly uri: string }[], field: string): HostAccess[] {
  return artifacts.flatMap(({ uri }, i) => when(isLocalFetch(uri), "local_fetches", `${field}(${i})/uri`, uri.trim()));
}

/** A network is identified by its name, or by its mode if it has none. */
function accessOfNetworks(networks: readonly Network[]): HostAccess[] {
  return networks.map(({ mode, name }, i) => ({
    rule: "networks",
    field: `/networks(${i})`,
    value: mode === "container" ? (name ?? "") : mode,
  }));
}

/** Agents give a container with `SHARE_PARENT` the IPC namespace of the host. */
function accessOfLinuxInfo({ seccomp, ipcInfo }: LinuxInfo = {}, field: string): HostAccess[] {
  return [
    ...when(seccomp !== undefined, "privileged", `${field}/seccomp`, seccomp?.profileName ?? "unconfined"),
    ...when(ipcInfo?.mode === "SHARE_PARENT", "privileged", `${field}/ipcInfo/mode`, "SHARE_PARENT"),
  ];
}

function when(isUsed: boolean, rule: HostAccess["rule"], field: string, value: string): HostAccess[] {
  return isUsed ? [{ rule, field, value }] : [];
}
