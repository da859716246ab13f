/** Runs member daemons in the test's process, on loopback addresses. Stand-ins replace the master, Marathon and the agent. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { ComponentName, MachinePorts, MachineRole } from "@mesolite/api";
import { ClusterClient } from "@mesolite/client";
import type { Credential } from "@mesolite/http-api";
import type { ClusterState } from "@mesolite/membership";
import { silentLog } from "@mesolite/runtime";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { freePorts, scratchDir } from "../../../tests/support/scratch.ts";
import { ChildRunner } from "../src/components/child-runner.ts";
import type { Runner } from "../src/components/runner.ts";
import { Systemd } from "../src/components/systemd.ts";
import { createCluster, type CreateClusterOptions } from "../../machine-setup/src/enrollment/create-cluster.ts";
import type { Enrollment, EnrollmentOptions } from "../../machine-setup/src/enrollment/enrollment.ts";
import { joinCluster, type JoinClusterOptions } from "../../machine-setup/src/enrollment/join-cluster.ts";
import { clusterTransport } from "../src/machine/cluster-transport.ts";
import { type Layout, layoutOf } from "../src/machine/layout.ts";
import type { MachineConfig } from "../src/machine/machine-config.ts";
import type { NetworkHost } from "../src/network/network-host.ts";
import type { SettingsSection } from "../src/settings/catalog.ts";
import { setUpMachine } from "../../machine-setup/src/setup/set-up-machine.ts";
import type { SetupRequest } from "../../machine-setup/src/setup/setup-request.ts";
import { type Member, startMember } from "../src/start-member.ts";

export const admin: Credential = { principal: "admin", secret: "0123456789abcdef0123456789abcdef" };

export class TestCluster {
  /** The agents that the stand-in masters were asked to mark as gone. */
  readonly goneAgents = new Set<string>();
  /** The pause of removals that the stand-in masters report. */
  removalPause: object | undefined;
  readonly machines: TestMachine[] = [];
  /** Returns the stand-ins' response to a request, or undefined for the default response. */
  override: (request: IncomingMessage, body: { readonly type?: string }) => object | undefined = () => undefined;
  /** The flag rows of the stand-in daemons. */
  daemons: readonly SettingsSection[] = [];
  readonly ports: MachinePorts;
  readonly dir = scratchDir("member");
  readonly subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;

  private constructor(ports: MachinePorts) {
    this.ports = ports;
  }

  static async open(): Promise<TestCluster> {
    const names = ["cluster", "agent", "master", "marathon", "zookeeper", "zookeeperQuorum", "zookeeperElection"];
    const numbers = await freePorts(names.length);
    const cluster = new TestCluster(Object.fromEntries(names.map((name, i) => [name, numbers[i]])) as MachinePorts);
    onTestFinished(async () => {
      await Promise.all(cluster.machines.map((machine) => machine.stop()));
      cluster.dir.remove();
    });
    return cluster;
  }

  machine(name: string): TestMachine {
    const machine = new TestMachine(this, name, this.machines.length + 1);
    this.machines.push(machine);
    return machine;
  }

  /** Creates and starts the first master. */
  async init(name: string, options: Partial<CreateClusterOptions> = {}): Promise<TestMachine> {
    const machine = this.machine(name);
    await createCluster({ ...machine.options, adminPassword: admin.secret, ...options });
    await (
      await machine.start()
    ).ready;
    return machine;
  }

  /** Joins and starts a machine. */
  async add(name: string, role: MachineRole, master: TestMachine): Promise<TestMachine> {
    const machine = this.machine(name);
    await machine.join(await master.token(role));
    await (
      await machine.start()
    ).ready;
    return machine;
  }
}

class TestMachine {
  readonly options: EnrollmentOptions;
  readonly layout: Layout;
  readonly url: string;
  /** The daemons that the member daemon has started. Only ZooKeeper really runs. */
  readonly running = new Set<ComponentName>();
  /** The flags of each start of a daemon, as in `agent --gc_delay=1days`. */
  readonly starts: string[] = [];
  /** A daemon with a matching flag keeps exiting. */
  crashesWith: RegExp | undefined;
  hasKilledTasks = false;
  /** Without one, the machine has no cluster network, because its address is a loopback address. */
  networkHost: NetworkHost | undefined;
  readonly #cluster: TestCluster;
  #stop = async (): Promise<void> => {};

  constructor(cluster: TestCluster, name: string, host: number) {
    const [dir, ip] = [join(cluster.dir.path, String(host)), `${cluster.subnet}.${host}`];
    this.#cluster = cluster;
    // The DNS server and the proxy have no stand-ins. Without fixed ports, the member daemon does not probe them.
    const flags = { dns: ["--http_port=0"], proxy: ["--admin_port=0"] };
    this.options = { dir, name, ip, ports: cluster.ports, supervisor: "foreground", flags };
    this.layout = layoutOf(dir);
    this.url = `https://${ip}:${cluster.ports.cluster}`;
  }

  read(file: Exclude<keyof Layout, "workDir" | "pidFile">): string {
    return readFileSync(this.layout[file], "utf8");
  }

  get auditLog(): string {
    return readFileSync(join(this.layout.logs, "member-audit.log"), "utf8");
  }

  get state(): ClusterState {
    return JSON.parse(this.read("state")) as ClusterState;
  }

  /** The credentials of the CLI on this machine. */
  get credential(): Credential {
    const { principal, secret } = JSON.parse(this.read("context")) as Credential;
    return { principal, secret };
  }

  client(credential = admin): ClusterClient {
    return new ClusterClient({
      url: this.url,
      credential,
      transport: clusterTransport({ ca: this.read("ca"), allowsAgents: true }),
    });
  }

  async token(role: MachineRole): Promise<string> {
    return (await this.client().createJoinToken({ role })).token;
  }

  join(token: string, options: Partial<JoinClusterOptions> = {}): Promise<Enrollment> {
    return joinCluster({ ...this.options, token, ...options });
  }

  /** Returns a host at another address with a copy of this machine's disk. */
  copy(): TestMachine {
    const copy = this.#cluster.machine(this.options.name);
    cpSync(this.layout.dir, copy.layout.dir, { recursive: true, filter: (path) => !/\.(draft|pid)$|\/lock[^/]*$/i.test(path) });
    return copy;
  }

  /** Runs `join --ip` with this host's address, up to the start of the member daemon. */
  setUpAgain(request: Partial<SetupRequest> = {}): Promise<MachineConfig> {
    return setUpMachine({
      goal: { command: "join", token: undefined, hasExternalZooKeeper: false },
      layout: this.layout,
      ip: this.options.ip,
      supervisor: "foreground",
      flags: {
        agent: ["--docker_socket=/dev/null"],
        dns: ["--port=0", "--http_port=0"],
        proxy: ["--port=0", "--https_port=0", "--admin_port=0"],
      },
      systemd: new Systemd(this.layout.dir, "false"),
      daemons: this.#cluster.daemons,
      report: () => {},
      mayInstall: async () => false,
      confirmDroppedFlags: async () => {},
      ...request,
    });
  }

  async start(): Promise<Member> {
    const member = await startMember({
      dir: this.layout.dir,
      log: silentLog,
      runner: this.#runner(),
      daemons: this.#cluster.daemons,
      stableMs: 0,
      networkHost: this.networkHost,
    });
    const { ports } = this.#cluster;
    const identity = { cert: this.read("certificate"), key: this.read("key") };
    const servers = [ports.master, ports.marathon, ports.agent].map((port) =>
      createServer(identity, (request, response) => void this.#respond(request, response)).listen(port, this.options.ip),
    );
    await Promise.all(servers.map((server) => once(server, "listening")));
    this.#stop = async () => {
      for (const server of servers) server.close().closeAllConnections();
      await member.stop();
    };
    return member;
  }

  stop(): Promise<void> {
    return this.#stop();
  }

  #runner(): Runner {
    const children = new ChildRunner({ layout: this.layout, config: this.options, log: silentLog });
    const { running } = this;
    const commands = new Map<ComponentName, string>();
    let crashes = 0;
    return {
      ensure: async (name, spec) => {
        running.add(name);
        const command = spec.args.slice(1).join(" ");
        if (commands.get(name) !== command) this.starts.push(command);
        commands.set(name, command);
        if (name === "zookeeper") await children.ensure(name, spec);
      },
      stop: async (name) => {
        running.delete(name);
        await children.stop(name);
      },
      stopAgentAndTasks: async () => void (this.hasKilledTasks = running.delete("agent")),
      status: () =>
        [...running].map((name) =>
          this.crashesWith?.test(commands.get(name) ?? "")
            ? { name, isRunning: false, restarts: ++crashes, lastError: "exited with status 1: bad value" }
            : { name, isRunning: true, restarts: 0 },
        ),
      close: async () => {
        running.clear();
        await children.close();
      },
    };
  }

  /** Each stand-in is its own leader, and knows a volume on every machine, and an agent on each that runs one. */
  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // The CLI tries Marathon if the member daemon is slow, but the stand-in does not forward requests.
    if (request.url?.startsWith("/v2/cluster/")) return void response.destroy();
    const { ports, machines, goneAgents } = this.#cluster;
    const { ip } = this.options;
    type Call = { readonly type?: string; readonly mark_agent_gone?: { readonly agent_id: { readonly value: string } } };
    const call = request.method === "POST" ? ((await json(request).catch(() => ({}))) as Call) : {};
    if (call.mark_agent_gone) goneAgents.add(call.mark_agent_gone.agent_id.value);
    const overridden = this.#cluster.override(request, call);
    if (overridden) return void response.end(JSON.stringify(overridden));
    const names = machines.filter(({ running }) => running.has("agent")).map(({ options }) => options.name);
    response.end(
      JSON.stringify({
        leader: `${ip}:${ports.marathon}`,
        removal_pause: this.#cluster.removalPause,
        get_master: { master_info: { address: { ip }, port: ports.master } },
        volumes: machines.map(({ options: { name, ip: host } }) => ({
          id: `volume-of-${name}`,
          agentId: `agent-of-${name}`,
          appId: "/db",
          containerPath: "data",
          host,
        })),
        slaves: names.map((name) => ({ id: `agent-of-${name}`, active: true, attributes: { machine: name } })),
      }),
    );
  }
}

/** Starts a cluster that uses an existing ensemble, with the master `a`. */
export async function withFakeZooKeeper(): Promise<{
  zookeeper: FakeZooKeeper;
  zk: string;
  cluster: TestCluster;
  a: TestMachine;
}> {
  const zookeeper = await FakeZooKeeper.start();
  onTestFinished(() => zookeeper.stop());
  const zk = `zk://${zookeeper.connectString}/test`;
  const cluster = await TestCluster.open();
  return { zookeeper, zk, cluster, a: await cluster.init("a", { zk }) };
}
