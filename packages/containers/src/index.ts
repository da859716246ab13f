export type * from "./containerizer.ts";
export type * from "./sessions/session.ts";
export * from "./access/index.ts";
export { type CgroupRoots } from "./cgroup/cgroup-v1.ts";
export { type Cgroups } from "./cgroup/cgroups.ts";
export { executorsSlice } from "./cgroup/executors-slice.ts";
export { selectCgroups } from "./cgroup/select-cgroups.ts";
export { composeContainerizers } from "./compose.ts";
export { type Behaviour, type ContractCase, type ContractHarness, containerizerContract } from "./contract/cases.ts";
export { hasLeftoverContainers } from "./leftover-containers.ts";
export { DockerContainerizer, type DockerContainerizerOptions } from "./docker/docker-containerizer.ts";
export { removeEngineNetwork } from "./docker/cluster-network/engine-network.ts";
export { EngineError } from "./docker/engine.ts";
export { type ImageGcConfig } from "./docker/image-gc.ts";
export type { ArtifactContent, ArtifactSource } from "./fetcher/artifact-source.ts";
export { type FetchStatistics } from "./fetcher/fetcher.ts";
export { type DockerConfig, parseDockerConfig } from "./docker/registry-auth.ts";
export { within } from "./deadline.ts";
export { DiskWatch, type DiskWatchOptions } from "./isolators/disk/disk-watch.ts";
export { VolumeMeter } from "./isolators/disk/volume-meter.ts";
export { type DnsOptions, type DockerDnsDefault } from "./isolators/dns/dns-isolator.ts";
export { setRootCpuWeight } from "./isolators/cpu/root-cpu-weight.ts";
export { ioLimit } from "./isolators/blkio/io-limit.ts";
export { hostProcessLimit, pidsLimit } from "./isolators/pids/pids-limit.ts";
export { LinkShares, type LinkRules } from "./isolators/network/link-shares.ts";
export { type LinkFlags } from "./isolators/network/interfaces.ts";
export { shareLink } from "./isolators/network/share-link.ts";
export { releaseLink, acquireLink } from "./isolators/network/acquire-link.ts";
export { describeEngineMethod, readEngineGpuSupport } from "./isolators/gpu/engine-gpu-support.ts";
export { type ContainerEdits, type GpuDevice, type GpuIsolatorOptions } from "./isolators/gpu/gpu-device.ts";
export { ownNodes } from "./isolators/gpu/own-nodes.ts";
export { findProgram } from "./process/system-program.ts";
export {
  chooseIsolators,
  namesGpuIsolator,
  unsupportedIsolators,
  measuresDisk,
  sharesLink,
  requiredControllers,
} from "./isolators/table.ts";
export { defaultLoggerSettings, type LoggerSettings, loggerSettingsOf } from "./logs/log-rotation.ts";
export { httpGet } from "./probe/http-get.ts";
export { getErrorText, probeTcp } from "./probe/network-probes.ts";
export { NestedContainers, type NestingError, type AttachedInput } from "./nested/nested-containers.ts";
export { type Launching, type LaunchingOptions, startLaunching } from "./launching.ts";
export { canMountResolver } from "./process/resolver-mounts.ts";
export { ownerTag } from "./process/script-runner.ts";
export { ProcessContainerizer, type ProcessContainerizerOptions } from "./process/containerizer/process-containerizer.ts";
export { type PauseWatchdog, startPauseWatchdog } from "./pause-watchdog/pause-watchdog.ts";
export { withPauses } from "./pauses.ts";
export { isAccessGroup } from "./sandbox/access-group.ts";
export { hasFilesAt } from "./sandbox/directory-handle.ts";
export { restrictVolume } from "./sandbox/persistent-volumes.ts";
export { withDecryptedSecrets, type SecretOptions } from "./secrets/decrypt-secrets.ts";
export * from "./scripted/index.ts";
export { isAddressOrRange } from "@mesolite/host-network";
export { PrivatePortsIsolator } from "./isolators/ports/private-ports-isolator.ts";
export { type MachineMemory, MemoryMeter } from "./cgroup/machine-memory.ts";
export { CommandNetworks } from "./isolators/cluster-network/command-networks.ts";
export type { OnBytes } from "./download-progress.ts";
