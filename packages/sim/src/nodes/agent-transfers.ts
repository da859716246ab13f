import type { Random, TransferStatus } from "@mesolite/base";
import type { MarathonEffect, MarathonEvent, TransferOrder } from "@mesolite/marathon";
import type { master } from "@mesolite/wire";
import { type CompleteCopies, uuidOf, volumesOf } from "../invariants/complete-copies.ts";
import type { EventQueue } from "../platform/event-queue.ts";
import type { AgentNode } from "./agent-node.ts";
import type { MasterNode } from "./master-node.ts";

type TransferEffect = Extract<MarathonEffect, { kind: "startTransfer" | "endTransfer" | "reserveOnMaster" }>;

interface Cluster {
  readonly queue: EventQueue;
  readonly agents: readonly AgentNode[];
  readonly leadingMaster: MasterNode | undefined;
  readonly copies: CompleteCopies;
}

interface Running {
  readonly targets: readonly string[];
  result?: TransferStatus;
  report: (status: TransferStatus) => void;
}

/**
 * The transfers of all agents, and the server's requests for them. A transfer takes time, survives a failover of Marathon, and
 * fails if either agent restarts. Some fail at random, as on a full disk.
 */
export class AgentTransfers {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #running = new Map<string, Running>();

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
  }

  perform(effect: TransferEffect, respond: (event: MarathonEvent) => void): void {
    if (effect.kind === "reserveOnMaster") return this.#reserve(effect.calls);
    if (effect.kind === "endTransfer") return void this.#running.delete(effect.id);
    const { operationId, order } = effect;
    const report = (status: TransferStatus): void =>
      respond({ kind: "transferReported", operationId, transferId: order.id, status });
    const known = this.#running.get(order.id);
    if (!known) this.#start(order, report);
    else if (known.result) report(known.result);
    else known.report = report;
  }

  #reserve([call, ...rest]: readonly master.Call[]): void {
    if (call) this.#cluster.leadingMaster?.request(call, (status) => status === 202 && this.#reserve(rest.splice(0)));
  }

  #start({ id, agentId, transfer }: TransferOrder, report: Running["report"]): void {
    const { queue, agents, copies } = this.#cluster;
    const nodeOf = (wanted: string): AgentNode | undefined => agents.find(({ agent }) => agent?.state.info.id?.value === wanted);
    const [target, source] = [nodeOf(agentId), nodeOf(transfer.kind === "copy" ? transfer.sourceAgentId : agentId)];
    const volumes = "volumes" in transfer ? [...transfer.volumes] : [transfer];
    const targets = volumes.flatMap((one) => ("to" in one ? uuidOf(one.to.persistenceId) : []));
    const sources = volumes.flatMap((one) => ("from" in one ? uuidOf(one.from.persistenceId) : []));
    if (!target || !source) return report(failure("an agent is not reachable"));
    if (transfer.kind === "outdate") return report({ state: "done", doneBytes: 0 });
    const exist = (): boolean => targets.every((uuid) => has(target, uuid)) && sources.every((uuid) => has(source, uuid));
    if (!exist()) return report(failure("a volume does not exist"));
    const isFinal = transfer.kind !== "copy" || transfer.isFinal;
    const isUsed = source.host.busy().some((spec) => volumesOf(spec).some((uuid) => sources.includes(uuid)));
    // A real agent checks this again at the end. Leaving that out shows whether Marathon keeps the users stopped.
    if (transfer.kind === "copy" && isFinal && isUsed) return report(failure("the source is in use"));
    for (const [other, running] of this.#running)
      if (running.targets.some((uuid) => targets.includes(uuid))) this.#running.delete(other);
    const running: Running = { targets, report };
    this.#running.set(id, running);
    const incarnations = (): string => [target, source].map(({ process }) => process.up && process.incarnation).join();
    const [before, launches] = [incarnations(), sources.map((uuid) => copies.launchesOn(uuid))];
    for (const uuid of targets) copies.written(uuid, undefined);
    queue.after(1 + this.#random.int(isFinal ? 10_000 : 30_000), () => {
      if (this.#running.get(id) !== running) return;
      if (before !== incarnations() || !exist()) running.result = failure("an agent has restarted");
      else if (this.#random.chance(0.1)) running.result = failure("the disk is full", this.#random.chance(0.5));
      else {
        running.result = { state: "done", doneBytes: 1 };
        for (const [i, uuid] of targets.entries()) copies.written(uuid, isFinal ? (launches[i] ?? 0) : undefined);
      }
      running.report(running.result);
    });
  }
}

function has({ agent }: AgentNode, uuid: string): boolean {
  return agent?.state.kept.resources.some(({ disk }) => disk?.persistence?.id.endsWith(uuid)) ?? false;
}

function failure(message: string, isRetryable = true): TransferStatus {
  return { state: "failed", doneBytes: 0, message, isRetryable };
}
