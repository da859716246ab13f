import type { marathonStorage } from "@mesolite/wire";
import type { RawContainer, RawPortMapping } from "../runspec/app/app.ts";
import { constraintOf, protocolOf, recordOf } from "./old-values.ts";

/**
 * Converts a stored container to the format that clients send. Before Marathon 1.5, Docker's network and port mappings were
 * nested in `docker`.
 */
export function containerOf(old: marathonStorage.Container): RawContainer {
  const { docker, mesos_docker: image } = old;
  const mappings = (old.port_mappings ?? []).map(portMappingOf);
  return {
    type: old.type,
    docker: docker ? dockerOf(docker) : image && mesosImageOf(image),
    linuxInfo: old.linux_info && linuxInfoOf(old.linux_info),
    volumes: (old.volumes ?? []).map(volumeOf),
    // Keep an empty list as it is. An app that declared no port mappings must not get the default mapping.
    portMappings: docker?.network === undefined ? mappings : undefined,
  };
}

type RawDocker = NonNullable<RawContainer["docker"]>;

function dockerOf(old: marathonStorage.Container_Docker): RawDocker {
  return {
    image: old.image,
    network: old.network,
    portMappings: old.network === undefined ? undefined : (old.port_mappings ?? []).map(portMappingOf),
    privileged: old.privileged,
    parameters: (old.parameters ?? []).map(({ key, value }) => ({ key, value })),
    forcePullImage: old.force_pull_image,
  };
}

function mesosImageOf({ image, credential, force_pull_image, pull_config }: marathonStorage.Container_MesosDocker): RawDocker {
  const secret = pull_config?.secret?.reference?.name;
  return {
    image,
    credential,
    forcePullImage: force_pull_image,
    pullConfig: secret === undefined ? undefined : { secret },
  };
}

function portMappingOf(old: marathonStorage.Container_PortMapping | marathonStorage.Container_OldPortMapping): RawPortMapping {
  const networkNames = "network_names" in old ? old.network_names : undefined;
  return {
    containerPort: old.container_port,
    hostPort: old.host_port,
    servicePort: old.service_port,
    protocol: protocolOf(old.protocol),
    name: old.name,
    labels: recordOf(old.labels),
    networkNames: networkNames?.length ? [...networkNames] : undefined,
  };
}

function volumeOf(old: marathonStorage.Volume): NonNullable<RawContainer["volumes"]>[number] {
  const { persistent, external, csi } = old;
  return {
    containerPath: old.container_path,
    hostPath: old.host_path,
    mode: old.mode,
    persistent: persistent && {
      type: persistent.type === "PATH" ? "path" : persistent.type === "MOUNT" ? "mount" : "root",
      size: persistent.size,
      maxSize: persistent.max_size,
      profileName: persistent.profile_name,
      constraints: persistent.constraints?.map(constraintOf),
    },
    external: external
      ? { name: external.name, provider: external.provider, size: external.size, options: recordOf(external.options) }
      : csi && { name: csi.name, provider: "csi" },
    secret: old.secret?.secret,
  };
}

function linuxInfoOf({ seccomp, ipc }: marathonStorage.Container_LinuxInfo): RawContainer["linuxInfo"] {
  return {
    ...(seccomp && { seccomp: { profileName: seccomp.profile_name, unconfined: seccomp.unconfined ?? false } }),
    ...(ipc && { ipcInfo: { mode: ipc.mode ?? "PRIVATE", shmSize: ipc.shm_size } }),
  };
}
