// Checks that the directories inside a package import in one direction.
import { dirname, join } from "node:path/posix";

/**
 * The parts of each package's `src/`, lowest first. A file may import from its own part and from earlier parts. Type imports count.
 *
 * A part is a directory (with a trailing slash) or a file. A subdirectory belongs to its parent unless it is listed itself.
 * @type {Record<string, readonly string[]>}
 */
export const directoryOrder = {
  master: [
    // Data, and pure functions of it.
    "protocol/",
    "state/",
    "permissions/",
    "snapshots/",
    // The contract with the runtime.
    "events.ts",
    "effects.ts",
    "turn.ts",
    // What every handler uses: sending, persisting, and keeping the records and the allocator consistent.
    "outbox/",
    "registry/",
    "usage/",
    "accounting/",
    "authentication/",
    // Event handlers.
    "offers/",
    "frameworks/",
    "agents/",
    "tasks/",
    "sharing/",
    "operations/",
    "registration/",
    "accept/operations/",
    "accept/",
    "schedulers/",
    // HTTP.
    "views/",
    "operator-calls/",
    "api/",
    // Entry points.
    "continue-job.ts",
    "start.ts",
    "master.ts",
    "digest.ts",
    "recorded-master.ts",
    "index.ts",
  ],
  agent: [
    // Data, the contract with the runtime, and pure functions of them.
    "state/",
    "containers/",
    "gpus/",
    // What every handler uses: persisting, sending updates, and keeping sandboxes.
    "store/",
    "updates/",
    "sandboxes/",
    // Event handlers.
    "tasks/",
    "registration/",
    "resources/",
    "operations/",
    "checks/",
    "executors/",
    "oversubscription/",
    "lifecycle/",
    // HTTP, and entry points.
    "api/",
    "agent.ts",
    "index.ts",
  ],
  marathon: [
    // Definitions, records, and pure functions of them.
    "slices.ts",
    "core-flags.ts",
    "config.ts",
    "store-keys.ts",
    "runspec/",
    "refusal.ts",
    "model/",
    // The contract with the runtime.
    "events/",
    "messages.ts",
    "state/",
    "turn.ts",
    // Decisions that read the state.
    "secrets/",
    "permissions/",
    "matching/",
    // Event handlers.
    "volume-backups/",
    "outbox/",
    "history/",
    "endpoints/",
    "probes/",
    "instances/",
    "volumes/",
    "health/",
    "scaling/",
    "relocation/",
    "versions/",
    "services/",
    "every-agent/",
    "autoscale/",
    "launch-queue/",
    "jobs/",
    "volume-operations/",
    "deployments/",
    "evacuation/",
    "scheduler/",
    // What is built on the state: diagnosis, migration and HTTP.
    "explain/",
    "dry-run/",
    "objections/",
    "releases/",
    "rebalance/",
    "takeover/",
    "backup/",
    "api/",
    // Entry points.
    "stored-records.ts",
    "recover.ts",
    "settle.ts",
    "marathon.ts",
    "index.ts",
  ],
  containers: [
    "bare-line-feeds.ts",
    "deadline.ts",
    "launch-plan.ts",
    "shortage.ts",
    "cgroup/",
    "probe/",
    // The client of the engine, which an isolator also uses.
    "docker/engine.ts",
    "sandbox/",
    "download/",
    "process/",
    "container-entry.ts",
    "fetcher/",
    "logs/",
    "sessions/",
    "pause-watchdog/",
    "containerizer.ts",
    "compose.ts",
    "container-events.ts",
    "pauses.ts",
    "contract/",
    "isolators/",
    "scripted/",
    "secrets/",
    "uploads/",
    "launching.ts",
    "docker/",
    "leftover-containers.ts",
    // A separate process, which also reads Docker's output. Its program must be next to the module that starts it.
    "logs/log-writer.ts",
    "logs/log-writer-program.ts",
    "access/",
    "nested/",
    "process/containerizer/",
    "index.ts",
  ],
  "master-server": [
    "coordination-paths.ts",
    "fault-domain.ts",
    "ignored-flags.ts",
    "flags.ts",
    "master-options.ts",
    "master-options-from-flags.ts",
    "watch-whitelist.ts",
    "http/",
    "metrics/",
    "notices/",
    "recording/",
    "secrets/",
    "master-term.ts",
    "terminals/",
    "master-http.ts",
    "server.ts",
    "index.ts",
    "service.ts",
  ],
  "agent-server": [
    "container-dns-flag.ts",
    "ignored-flags.ts",
    "image-gc-flag.ts",
    "machine.ts",
    "private-ports-flags.ts",
    "flags.ts",
    "modules-flag.ts",
    "container-logger-flag.ts",
    "oversubscription-flags.ts",
    "runtime-directory.ts",
    "executors/",
    "agent-options.ts",
    "containers/",
    "gpus/",
    "agent-options-from-flags.ts",
    "master-detection/",
    "network-probe/",
    "secrets/",
    "usage/",
    "work-dir/",
    "disk-guard/",
    "volumes/",
    "http/",
    "server.ts",
    "index.ts",
    "service.ts",
  ],
  "marathon-server": [
    "coordination-paths.ts",
    "exit-status.ts",
    "full-disk.ts",
    "ignored-flags.ts",
    "flags.ts",
    "acme-options.ts",
    "in-slices.ts",
    "marathon-options.ts",
    "auth/",
    "dry-run/",
    "health/",
    "http/",
    "artifacts/",
    "backup/",
    "marathon-options-from-flags.ts",
    "certificates/",
    "reencryptor.ts",
    "events/",
    "explain/",
    "images/",
    "import/",
    "mesos/",
    "services/",
    "usage/",
    "volumes/",
    "web/",
    "marathon-http.ts",
    "marathon-term.ts",
    "server.ts",
    "index.ts",
    "service.ts",
  ],
  "host-network": ["run-tool.ts", "rule-set.ts", "nft-table.ts", "ports/", "index.ts", "vips/", "network/"],
  "dns-server": [
    "transport/",
    "vips/",
    "flags.ts",
    "cluster/",
    "network/",
    "records/",
    "protocol/",
    "forwarding/",
    "responder.ts",
    "resolver/",
    "open-virtual-ips.ts",
    "task-resolver.ts",
    "up-network.ts",
    "container-check/",
    "settings/",
    "catalog-updater.ts",
    "open-forwarding.ts",
    "http/",
    "server.ts",
    "index.ts",
    "service.ts",
  ],
  "proxy-server": [
    "extension.ts",
    "flags.ts",
    "heap-tuning.ts",
    "reasons.ts",
    "web-ui-relay.ts",
    "backends/",
    "routing/",
    "access/",
    "peek.ts",
    "proxy-protocol.ts",
    "signed-in-connections.ts",
    "traffic.ts",
    "dialer.ts",
    "proxy-context.ts",
    "clients.ts",
    "tunnel.ts",
    "ports/",
    "tls/",
    "http/",
    "frontend.ts",
    "monitoring/",
    "traefik/",
    "start-proxy.ts",
    "index.ts",
    "service.ts",
  ],
  "member-server": [
    "cluster-error.ts",
    "for-each-paced.ts",
    "loops.ts",
    "machine/",
    "member-context.ts",
    "components/",
    "teams/",
    "zookeeper/",
    "store/",
    "masters/",
    "frameworks/",
    "health/",
    "network/",
    "settings/",
    "adopt/machine/",
    "backup/",
    "enrollment/",
    "setup/",
    "adopt/",
    "setup/index.ts",
    "sync/",
    "http/",
    "upgrade/",
    "notifications/",
    "login/",
    "rotation/",
    "start-member.ts",
    "index.ts",
  ],
  sim: [
    "violation.ts",
    // Simulated infrastructure: clock, network, disks, ZooKeeper and containers.
    "platform/",
    "coordinator/",
    "containers/",
    "coverage/",
    // The cluster: its checks, its daemons and their clients.
    "invariants/",
    "nodes/",
    "workloads/",
    "invariant-watch.ts",
    "world.ts",
    "shared-cluster.ts",
    // A run of one seed, and of many.
    "faults/",
    "final-checks.ts",
    "run-seed.ts",
    "run-backlog.ts",
    "run-networks.ts",
    "run-migrations.ts",
    "run-notifications.ts",
    "run-releases.ts",
    "run-transfers.ts",
    "batch.ts",
    "index.ts",
  ],
};

/**
 * Returns one message for each import against the order, each file outside every part, and each part without files.
 * @param {string} src the package's source directory, used in messages
 * @param {readonly string[]} order
 * @param {ReadonlyMap<string, readonly string[]>} importsByFile import specifiers by file path relative to `src`
 * @returns {string[]}
 */
export function checkDirectoryOrder(src, order, importsByFile) {
  const problems = [];
  const usedParts = new Set();
  for (const [file, specifiers] of importsByFile) {
    const part = partOf(order, file);
    if (part === undefined) {
      problems.push(`${src}/${file}: is not in any part listed in scripts/directory-order.mjs; move it or list it there`);
      continue;
    }
    usedParts.add(part);
    for (const specifier of specifiers.filter((each) => each.startsWith("."))) {
      const imported = partOf(order, join(dirname(file), specifier));
      if (order.indexOf(imported) > order.indexOf(part))
        problems.push(`${src}/${file}: imports ${specifier}, but ${imported} is above ${part} in scripts/directory-order.mjs`);
    }
  }
  for (const part of order.filter((each) => !usedParts.has(each)))
    problems.push(`${src}/${part}: has no source files; remove it from scripts/directory-order.mjs`);
  return problems;
}

/** Returns the most specific part that contains the file. */
function partOf(order, file) {
  const matches = order.filter((part) => (part.endsWith("/") ? file.startsWith(part) : file === part));
  return matches.sort((left, right) => right.length - left.length)[0];
}
