/**
 * Gives a process container its share of the host's network link. With cgroup v1, the container's cgroup stores its traffic
 * class. With v2, nftables maps the cgroup to the class.
 *
 * In a large batch of tasks, most exit quickly and send little data, so setting up a class for them is not worth the cost. A
 * container therefore gets its class only after one second. Until then it uses the bandwidth that other containers leave unused.
 */
import { existsSync } from "node:fs";
import { rmdir } from "node:fs/promises";
import { type ContainerSpec, type ContainerUsage, ok } from "@mesolite/base";
import type { Cgroups } from "../../cgroup/cgroups.ts";
import type { Isolator } from "../isolator.ts";
import type { LinkShares, LinkUsage } from "./link-shares.ts";
import { marksOfProcess } from "./marks-of-process.ts";
import { classOf, type Mark } from "./rules.ts";
import { groupName, joinNetCls } from "./acquire-link.ts";

const classDelayMs = 1000;

export function networkIsolator(cgroups: Cgroups, shares: LinkShares): Isolator {
  const { hierarchy, root } = shares.options;
  /** Maps each nested container to its outermost ancestor. A nested container uses the bandwidth share of that ancestor. */
  const outer = new Map<string, string>();
  const pending = new Map<string, { readonly spec: ContainerSpec; readonly atMs: number }>();
  let timer: NodeJS.Timeout | undefined;

  const add = (spec: ContainerSpec, isOld: boolean): void => {
    const { containerId: id, parent, cpus, networkMbits: mbits } = spec;
    const ownerId = outer.get(id) ?? id;
    if (cgroups.version === 1)
      joinNetCls(`${hierarchy}/net_cls/${root}/${ownerId}`, classOf(shares.minorOf(ownerId)), () => cgroups.pids(id) ?? []);
    const marks: Mark[] = cgroups.version === 2 ? [{ kind: "group", value: groupName(hierarchy, `${root}/${id}`) }] : [];
    if (parent === undefined) shares.add({ id, cpus, mbits }, marks, isOld);
  };
  const poll = (): void => {
    const cutoffMs = performance.now() - classDelayMs;
    for (const [id, { spec, atMs }] of pending) {
      if (atMs > cutoffMs) break; // The map is in insertion order, so no later entry is due either.
      pending.delete(id);
      add(spec, false);
    }
    if (pending.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
  return {
    prepare({ spec }) {
      const { containerId, parent } = spec;
      if (parent !== undefined) outer.set(containerId, outer.get(parent) ?? parent);
      pending.set(containerId, { spec, atMs: performance.now() });
      timer ??= setInterval(poll, classDelayMs / 4).unref();
      return ok(undefined);
    },
    recover(spec) {
      const { containerId, parent } = spec;
      if (!cgroups.exists(containerId)) return; // The container was started before the agent used cgroups.
      if (parent !== undefined) outer.set(containerId, outer.get(parent) ?? parent);
      add(spec, true);
    },
    update: (id, { cpus, networkMbits }) => shares.update(id, cpus, networkMbits),
    throttleNotice: (id) => shares.throttleNotice(id),
    release(id) {
      outer.delete(id);
      pending.delete(id);
      shares.remove(id);
    },
    async usage({ containerId }) {
      const usage = await shares.usage(containerId);
      return usage ? usageFrom(usage) : {};
    },
  };
}

/** The engine creates the cgroups and the network of a Docker container, so its traffic can be identified only after it has started. */
export function dockerNetworkIsolator(shares: LinkShares): Isolator {
  const { hierarchy, root } = shares.options;
  const members = new Set<string>();
  /** The net_cls cgroup for a container that Docker has not put into one. */
  const ownGroup = (id: string): string => `${hierarchy}/net_cls/${root}/${id}`;
  const add = (
    { containerId: id, cpus, networkMbits: mbits, docker }: ContainerSpec,
    pid: number | undefined,
    isOld: boolean,
  ): void => {
    if (pid === undefined) return;
    const location = { hierarchy, version: shares.cgroupVersion, own: ownGroup(id) };
    members.add(id);
    const isOnClusterNetwork = docker?.networks?.some(({ name }) => name.startsWith("/"));
    shares.add({ id, cpus, mbits, isOnClusterNetwork }, marksOfProcess(pid, shares.minorOf(id), location), isOld);
  };
  return {
    started: (spec, { pid }) => add(spec, pid, false),
    recover: (spec, { pid }) => add(spec, pid, true),
    update: (id, { cpus, networkMbits }) => shares.update(id, cpus, networkMbits),
    throttleNotice: (id) => shares.throttleNotice(id),
    async usage({ containerId }) {
      const usage = await shares.usage(containerId);
      return usage ? usageFrom(usage) : {};
    },
    async release(id) {
      if (!members.delete(id)) return;
      shares.remove(id);
      // Ignore a failure to remove the cgroup, because one of the container's processes may still be exiting.
      if (existsSync(ownGroup(id))) await rmdir(ownGroup(id)).catch(() => undefined);
    },
  };
}

function usageFrom({ counters, minor, promised, ceiling, throttledTo }: LinkUsage): Partial<ContainerUsage> {
  const limits = {
    netTxRateLimit: Math.round(promised),
    netTxBurstRateLimit: Math.round(ceiling),
    ...(throttledTo !== undefined && { netRxRateLimit: Math.round(throttledTo) }),
  };
  if (!counters) return limits;
  const none = { bytes: 0, packets: 0 };
  const [arrived, received] = [counters.arrivals.get(minor) ?? none, counters.receipts.get(minor) ?? none];
  const queue = counters.classes.get(minor);
  return {
    ...limits,
    netRxBytes: received.bytes,
    netRxPackets: received.packets,
    netRxDropped: Math.max(0, arrived.packets - received.packets),
    netTxBytes: queue?.bytes ?? 0,
    netTxPackets: queue?.packets ?? 0,
    netTxDropped: queue?.drops ?? 0,
    ...(queue && { netQueue: queue }),
  };
}
