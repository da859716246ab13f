// The modules that `machine-setup` shares with the daemon.
export { type Contents } from "./backup/archive.ts";
export { checkMastersLost } from "./backup/check-masters-lost.ts";
export { unsignedWarning } from "./backup/encrypted-keys.ts";
export { type RestoredCluster, saveAdoptedStores } from "./backup/seed.ts";
export { recordOf, type StoreName } from "./backup/stores.ts";
export { ClusterError, orThrow } from "./cluster-error.ts";
export { stopLeftoverChildren } from "./components/child-runner.ts";
export {
  cgroupsRootOf,
  componentSpecs,
  isLoopback,
  mallocVariables,
  mesoliteCommand,
  type ServiceComponent,
} from "./components/component-specs.ts";
export { isListening } from "./components/is-listening.ts";
export { dockerSocketOf, operatorFlag } from "./components/operator-flags.ts";
export { claimPidFile, identityOf, runningPid, stopProcess, stopRecorded } from "./components/pid-file.ts";
export { changedPortFlag, extractPorts, type Listener, listenersOf, type MachinePlan } from "./components/ports.ts";
export { runCleanup } from "./components/run-cleanup.ts";
export { stopOrder } from "./components/runner.ts";
export { memberUnit, quoted, Systemd, unitOf, unitText } from "./components/systemd.ts";
export { withCallback } from "./enrollment/callback.ts";
export { checkClock, checkIp, joinRequest, rejoinRequest } from "./enrollment/protocol.ts";
export { makeOnlyVoter, runRepair } from "./enrollment/run-repair.ts";
export { adoptedAgent, type AdoptedAgent, bootId, isOwnAddress } from "./machine/adopted-agent.ts";
export { caValidity, certificateSha256, issueCertificate, keySha256, loadOrCreateKey } from "./machine/certificates.ts";
export { clusterTransport, fetchCa } from "./machine/cluster-transport.ts";
export { derivedPassword } from "./machine/derived-secrets.ts";
export { type Identity, machineCredential, readIdentity } from "./machine/identity.ts";
export { positionOf, trustedCas } from "./machine/key-generations.ts";
export { type Layout, layoutOf } from "./machine/layout.ts";
export { localClients, type LocalClients } from "./machine/local-clients.ts";
export { type ClusterKeys, type MachineConfig } from "./machine/machine-config.ts";
export {
  makeMachineDirectories,
  readClusterKeys,
  readJsonFile,
  readMachineConfig,
  required,
  writeFileAtomically,
  writeIfChanged,
  writeJson,
  writeMachineConfig,
} from "./machine/machine-files.ts";
export { useLatestKeys } from "./machine/machine-keys.ts";
export { viewOf } from "./machine/machine-view.ts";
export { moveAside } from "./machine/move-aside.ts";
export { verifiersOf } from "./machine/passwords.ts";
export { hasAddress, isRunning, missingAddressError } from "./machine/presence.ts";
export { repairFromSpareCopies } from "./machine/spare-copies.ts";
export {
  canInstallPackages,
  findPrograms,
  hasProgram,
  installPackages,
  missingVolumePrograms,
} from "./machine/system-packages.ts";
export { networkNames } from "./network/network-files.ts";
export { networkHost, type NetworkHost } from "./network/network-host.ts";
export { installAdvice, missingNetworkPackages } from "./network/network-packages.ts";
export { usedRanges } from "./network/used-ranges.ts";
export { WireGuardDevice } from "./network/wireguard-device.ts";
export { Catalog, type SettingsSection } from "./settings/catalog.ts";
export { isSecret, keys, refusalOf } from "./settings/key-rules.ts";
export {
  effectiveFlags,
  type Flags,
  noSettings,
  readSettingsFile,
  runningConfig,
  valuesOfFlags,
  withoutFlags,
} from "./settings/machine-flags.ts";
export { externalSecurity, loginOf } from "./store/zookeeper-access.ts";
export { peekState } from "./store/zookeeper-state-store.ts";
export { ServerData } from "./zookeeper/damage/server-data.ts";
export { findJava, findZooKeeper } from "./zookeeper/find-zookeeper.ts";
export { installZooKeeper } from "./zookeeper/install-zookeeper.ts";
export { ManagedZooKeeper } from "./zookeeper/managed-zookeeper.ts";
export { ServerFiles, timeSuffix } from "./zookeeper/server-files.ts";
export { parseZooKeeperFlags } from "./zookeeper/zookeeper-flags.ts";
