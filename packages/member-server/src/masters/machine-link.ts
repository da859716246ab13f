import { type Machine, type MachineReport, machineReportSchema, type SettingsReport, settingsReportSchema } from "@mesolite/api";
import { ClusterClient, type Transport } from "@mesolite/client";
import { machinePrincipal, machineUrl, validate } from "@mesolite/membership";
import { clusterTransport } from "../machine/cluster-transport.ts";
import { derivedPassword } from "../machine/derived-secrets.ts";
import { trustedCas } from "../machine/key-generations.ts";
import type { MemberContext } from "../member-context.ts";
import { forEachLimited } from "../loops.ts";

/** A master waits up to 3 s for its ZooKeeper server. If that server hangs, the machine must not count as missing. */
const reportTimeoutMs = 4_500;
const hintTimeoutMs = 8_000;
/** Machines that could not be asked within this time count as missing. */
const surveyTimeoutMs = 20_000;
const maxConcurrentRequests = 32;

export interface Observation {
  readonly report: MachineReport;
  /** How far the machine's clock is at least ahead of this one, or behind it if negative. */
  readonly skewMs: number;
}

/** A master's requests to the member daemons of all machines. */
export class MachineLink {
  /** The reports of this machine. A request for them could time out under load, and the machine would report itself as missing. */
  own: { report(): Promise<MachineReport>; settings(): SettingsReport } | undefined;
  readonly #context: MemberContext;
  readonly #transport: Transport;
  /** The IDs of the machines that know of this master. */
  readonly #informed = new Set<string>();
  /** The IDs of the machines that failed to respond when they were last asked. */
  readonly #silent = new Set<string>();

  constructor(context: MemberContext) {
    const { keys, config } = context;
    this.#context = context;
    const options = { ca: () => trustedCas(keys), localAddress: config.ip };
    this.#transport = clusterTransport({ ...options, allowsAgents: true, maxResponseBytes: 64_000 });
  }

  /** Returns the reports of the machines that respond, by machine ID. */
  async survey(machines: readonly Machine[]): Promise<ReadonlyMap<string, Observation>> {
    const observations = new Map<string, Observation>();
    const deadlineMs = performance.now() + surveyTimeoutMs;
    // The timeouts of many dead machines can use up the time, so those come last. The status of the quorum depends on the masters.
    const rank = ({ id, role }: Machine): number => (role === "master" ? 0 : this.#silent.has(id) ? 2 : 1);
    const ordered = machines.toSorted((a, b) => rank(a) - rank(b));
    await forEachLimited(ordered, maxConcurrentRequests, async (machine) => {
      if (performance.now() >= deadlineMs) return;
      const observation = await this.#observe(machine).catch(() => undefined);
      if (!observation) return void this.#silent.add(machine.id);
      this.#silent.delete(machine.id);
      observations.set(machine.id, observation);
    });
    return observations;
  }

  /** Never rejects. */
  async settingsOf(machine: Machine): Promise<SettingsReport | "missing"> {
    try {
      if (this.own && machine.id === this.#context.config.id) return this.own.settings();
      const signal = AbortSignal.timeout(reportTimeoutMs);
      const report = validate(settingsReportSchema, await this.clientOf(machine).call("GET /machine/settings", { signal }));
      return report.ok ? report.value : "missing";
    } catch {
      return "missing";
    }
  }

  markInformed(id: string): void {
    this.#informed.add(id);
  }

  /** Sends this master's address to the machines that may know no running master, such as the agents of a restored cluster. */
  async sendHints(signal: AbortSignal): Promise<void> {
    const { config, store } = this.#context;
    const others = store.current.machines.filter(({ id }) => id !== config.id);
    const ids = new Set(others.map(({ id }) => id));
    for (const known of [this.#informed, this.#silent]) for (const id of known) if (!ids.has(id)) known.delete(id);
    const body = { ip: config.ip, port: config.ports.cluster };
    const uninformed = others.filter(({ id, state }) => state === "member" && !this.#informed.has(id));
    await forEachLimited(uninformed, maxConcurrentRequests, async (machine) => {
      const client = new ClusterClient({
        url: machineUrl(machine, "cluster"),
        transport: this.#transport,
        timeoutMs: hintTimeoutMs,
      });
      // A machine that is down gets the hint in a later round.
      await client.call("POST /hint", { body, signal }).then(
        () => this.#informed.add(machine.id),
        () => {},
      );
    });
  }

  clientOf(machine: Machine): ClusterClient {
    // The request carries the machine's own credentials, so that a compromised machine learns nothing from it.
    const secret = derivedPassword(this.#context.keys, `machine/${machine.id}`);
    const credential = { principal: machinePrincipal(machine.name), secret };
    return new ClusterClient({ url: machineUrl(machine, "cluster"), credential, transport: this.#transport });
  }

  async #observe(machine: Machine): Promise<Observation | undefined> {
    if (this.own && machine.id === this.#context.config.id) return { report: await this.own.report(), skewMs: 0 };
    const client = this.clientOf(machine);
    const sentMs = Date.now();
    const report = validate(machineReportSchema, await client.machine({ signal: AbortSignal.timeout(reportTimeoutMs) }));
    if (!report.ok || report.value.machineId !== machine.id) return undefined;
    const { nowMs } = report.value;
    return { report: report.value, skewMs: nowMs < sentMs ? nowMs - sentMs : Math.max(0, nowMs - Date.now()) };
  }
}
