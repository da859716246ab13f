import type { ProcessSpec } from "../components/process-spec.ts";
import type { ClusterKeys, MachineConfig } from "../machine/machine-config.ts";
import type { ZooKeeperInstallation } from "./find-zookeeper.ts";
import { superuserDigest } from "./logins.ts";
import { storesOf } from "./server-certificates.ts";
import type { ServerFiles, Settings } from "./server-files.ts";
import type { ZooKeeperFlags } from "./zookeeper-flags.ts";
import { mallocVariables } from "../components/component-specs.ts";

/** Returns the content of zoo.cfg. ZooKeeper turns each key that it does not know into the system property `zookeeper.KEY`. */
export function serverSettings(
  files: ServerFiles,
  { ip, ports }: Pick<MachineConfig, "ip" | "ports">,
  keys: ClusterKeys,
  { plainPort }: ZooKeeperFlags,
): Settings {
  const { client, quorum } = storesOf(files);
  return {
    dataDir: files.dataDir,
    // The followers replace a silent leader after 3 s. Every session then starts again, so this time adds to a failover.
    tickTime: 500,
    initLimit: 60,
    syncLimit: 6,
    maxSessionTimeout: 60_000,
    maxClientCnxns: 300,
    enforceQuota: true, // For the state of frameworks.
    // The default lets a server that missed an election wait up to a minute before it contacts the others again.
    "fastleader.maxNotificationInterval": 2000,
    standaloneEnabled: false,
    reconfigEnabled: true,
    // A server without data then neither votes nor creates an empty database. It waits for a leader and copies the leader's data.
    "db.autocreate": false,

    "autopurge.snapRetainCount": 3,
    "autopurge.purgeInterval": 1,
    snapCount: 20_000,
    snapSizeLimitInKb: 256 * 1024,
    preAllocSize: 4096,
    // A follower that is far behind gets a snapshot. The leader would otherwise send its old logs, even if one of them is missing.
    snapshotSizeFactor: -1,

    "admin.enableServer": false,
    "4lw.commands.whitelist": "srvr",
    "DigestAuthenticationProvider.superDigest": superuserDigest(keys),
    serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
    secureClientPortAddress: ip,
    secureClientPort: ports.zookeeper,
    ...(plainPort === undefined ? {} : { clientPortAddress: ip, clientPort: plainPort }),
    "ssl.clientAuth": "none",
    "ssl.keyStore.location": client.keyStore,
    "ssl.trustStore.location": client.trustStore,
    sslQuorum: true,
    // At the end of a key rotation, the old CA leaves the trust store without a second restart.
    sslQuorumReloadCertFiles: true,
    "ssl.quorum.clientAuth": "need",
    "ssl.quorum.keyStore.location": quorum.keyStore,
    "ssl.quorum.trustStore.location": quorum.trustStore,
    // The check would also apply to the source address of a connection, which can be any address of the machine. The quorum CA
    // signs only the certificates of these servers.
    "ssl.quorum.hostnameVerification": false,
  };
}

export function serverProcess(
  { java, classpath }: ZooKeeperInstallation,
  files: ServerFiles,
  { heapMiB }: ZooKeeperFlags,
  revision: string,
): ProcessSpec {
  const heap = ["-Xms8m", `-Xmx${heapMiB}m`, "-XX:MinHeapFreeRatio=10", "-XX:MaxHeapFreeRatio=20"];
  const jvm = [...heap, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"];
  const logging = Object.entries({
    defaultLogLevel: "warn",
    showDateTime: true,
    dateTimeFormat: "yyyy-MM-dd'T'HH:mm:ss.SSSZ",
    showShortLogName: true,
    // This class logs a stack trace for every attempt to reach a server that is down.
    "log.org.apache.zookeeper.server.quorum.QuorumCnxManager": "error",
  }).map(([key, value]) => `-Dorg.slf4j.simpleLogger.${key}=${value}`);
  return {
    command: java,
    args: [
      ...jvm,
      "-XX:+ExitOnOutOfMemoryError",
      "-Dzookeeper.jmx.log4j.disable=true",
      // A follower tries to reach a new leader five times. With the default of 100 ms, it gives up on a leader that is a second
      // late, and that leader then waits for it until `initLimit` has passed. The first try usually fails, so the delay adds
      // to every election.
      "-Dzookeeper.leaderConnectDelayDuringRetryMs=500",
      // Netty then allocates its buffers in chunks of 512 KiB instead of 16 MiB.
      "-Dio.netty.allocator.maxOrder=6",
      // Returns the memory that the compiler has freed. The option is missing or experimental in older versions of Java.
      "-XX:+IgnoreUnrecognizedVMOptions",
      "-XX:+UnlockExperimentalVMOptions",
      "-XX:TrimNativeHeapInterval=30000",
      ...logging,
      "-cp",
      classpath.join(":"),
      "org.apache.zookeeper.server.quorum.QuorumPeerMain",
      files.configFile,
    ],
    // ZooKeeper ignores the revision. A new value makes the runner restart the server.
    env: { ...mallocVariables, ZOOKEEPER_CONFIG_REVISION: revision },
  };
}
