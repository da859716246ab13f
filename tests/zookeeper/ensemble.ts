// Runs real ZooKeeper servers (the Debian package `zookeeper`) for tests, each with its own zoo.cfg, data directory, myid and
// ports on 127.0.0.1.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { eventually } from "../support/eventually.ts";
import { shortRunJvmOptions } from "../support/java.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

/** Netty is required for TLS. */
const netty = ["buffer", "codec", "common", "handler", "resolver", "transport"].map((name) => `netty-${name}`);
const jars = ["zookeeper", "slf4j-api", "slf4j-simple", ...netty].map((name) => `/usr/share/java/${name}.jar`).join(":");

export interface EnsembleOptions {
  /** ZooKeeper's tick time. Session timeouts range from 2 to 20 ticks. The default is 500. */
  readonly tickTimeMs?: number;
  /** Overrides the limit of 20 ticks. */
  readonly maxSessionTimeoutMs?: number;
  /**
   * Whether to sync the transaction log to disk. The default is false, which suits tests that write a lot and simulate no power
   * loss.
   */
  readonly sync?: boolean;
  /** Additional Java system properties. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Whether the servers also accept TLS, on a separate port. */
  readonly isSecure?: boolean;
}

export interface EnsembleServer {
  readonly host: string;
  readonly port: number;
  /** The TLS port, if TLS is enabled. */
  readonly securePort: number;
  /** Undefined if the server is not running. */
  readonly pid: number | undefined;
  /** The directory with the server's zoo.cfg, data and log. */
  readonly directory: string;
}

export interface Ensemble {
  readonly servers: readonly EnsembleServer[];
  /** "127.0.0.1:p1,127.0.0.1:p2,…", without zk:// */
  readonly connectString: string;
  /** Kills a server with SIGKILL and waits for it to exit. */
  killServer(index: number): Promise<void>;
  /** Pauses a server with SIGSTOP. It stops responding, but its connections stay open. */
  stopServer(index: number): Promise<void>;
  contServer(index: number): void;
  /** Stops a server if it is running, restarts it on the same data, and waits until it serves. */
  restart(index: number): Promise<void>;
  /** Returns "leader", "follower" or "standalone", or undefined if the server is not serving. */
  modeOf(index: number): Promise<string | undefined>;
  /** Returns the index of the leading server. */
  leader(): Promise<number>;
  /** Returns a server's log, for error messages. */
  logOf(index: number): string;
  /** Stops all servers and removes their files. */
  stop(): Promise<void>;
}

/**
 * Starts `count` servers, standalone if there is only one, and waits until all of them serve. Call `need(context, "zookeeper")`
 * first.
 */
export async function startEnsemble(count: number, options: EnsembleOptions = {}): Promise<Ensemble> {
  const scratch = scratchDir("zookeeper");
  const ports = await freePorts(count * 4);
  const addresses = Array.from({ length: count }, (_, index) => addressOf(ports.slice(index * 4, index * 4 + 4)));
  const servers = addresses.map(
    (address, index) => new Server(join(scratch.path, `${index + 1}`), index, addresses, options, address),
  );
  const killAll = (): void => servers.forEach((server) => server.child?.kill("SIGKILL"));
  process.on("exit", killAll); // Kill the servers even if the test run is interrupted.
  const at = (index: number): Server => {
    const server = servers[index];
    if (!server) throw new Error(`there is no server ${index} of ${count}`);
    return server;
  };
  const ensemble: Ensemble = {
    servers,
    connectString: addresses.map(({ client }) => `127.0.0.1:${client}`).join(","),
    killServer: (index) => at(index).kill(),
    stopServer: async (index) => {
      const pid = at(index).child?.pid;
      if (pid === undefined) return;
      process.kill(pid, "SIGSTOP");
      // On a busy machine, some threads keep running and responding for a moment.
      await eventually("all threads of the server are stopped", () => threadsOf(pid).every((state) => state === "T"));
    },
    contServer: (index) => void at(index).child?.kill("SIGCONT"),
    restart: async (index) => {
      await at(index).kill("SIGTERM");
      at(index).start();
      await at(index).serves();
    },
    modeOf: (index) => modeOf(at(index).port),
    leader: () =>
      eventually("an ensemble's leader", async () => {
        const modes = await Promise.all(servers.map((server) => modeOf(server.port)));
        const index = modes.findIndex((mode) => mode === "leader" || mode === "standalone");
        return index < 0 ? undefined : { index };
      }).then(({ index }) => index),
    logOf: (index) => at(index).log(),
    stop: async () => {
      await Promise.all(servers.map((server) => server.kill()));
      process.off("exit", killAll);
      scratch.remove();
    },
  };
  try {
    for (const server of servers) server.start();
    await Promise.all(servers.map((server) => server.serves()));
  } catch (error) {
    await ensemble.stop();
    throw error;
  }
  return ensemble;
}

interface Address {
  readonly client: number;
  readonly quorum: number;
  readonly election: number;
  readonly secure: number;
}

function addressOf(ports: readonly number[]): Address {
  const [client = 0, quorum = 0, election = 0, secure = 0] = ports;
  return { client, quorum, election, secure };
}

class Server implements EnsembleServer {
  readonly host = "127.0.0.1";
  readonly port: number;
  readonly securePort: number;
  readonly directory: string;
  readonly #properties: Readonly<Record<string, string>>;
  child?: ChildProcess;

  constructor(directory: string, index: number, all: readonly Address[], options: EnsembleOptions, own: Address) {
    this.directory = directory;
    this.port = own.client;
    this.securePort = own.secure;
    this.#properties = { "zookeeper.forceSync": options.sync ? "yes" : "no", ...options.properties };
    mkdirSync(join(directory, "data"), { recursive: true });
    writeFileSync(join(directory, "data/myid"), `${index + 1}\n`);
    writeFileSync(join(directory, "zoo.cfg"), configuration(directory, all, options, own));
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  start(): void {
    const log = openSync(join(this.directory, "log"), "a");
    const properties = {
      "zookeeper.preAllocSize": "1024",
      "org.slf4j.simpleLogger.defaultLogLevel": "info",
      "org.slf4j.simpleLogger.showDateTime": "true",
      ...this.#properties,
    };
    const flags = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
    const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
    const args = ["-Xmx256m", ...shortRunJvmOptions, ...flags, "-cp", jars, main, join(this.directory, "zoo.cfg")];
    this.child = spawn("java", args, { stdio: ["ignore", log, log] });
    closeSync(log);
  }

  async serves(): Promise<void> {
    await eventually(`ZooKeeper on port ${this.port} serves`, async () => {
      if (this.child && this.child.exitCode !== null) throw new Error(`the server exited:\n${this.log()}`);
      return modeOf(this.port);
    }).catch((error: unknown) => {
      throw new Error(`ZooKeeper is not serving; its log:\n${this.log()}`, { cause: error });
    });
  }

  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.child;
    this.child = undefined;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once("exit", resolve));
    child.kill(signal);
    child.kill("SIGCONT");
    const force = setTimeout(() => child.kill("SIGKILL"), 5000);
    await ended;
    clearTimeout(force);
  }

  log(): string {
    return readFileSync(join(this.directory, "log"), "utf8").slice(-4000);
  }
}

function configuration(directory: string, all: readonly Address[], options: EnsembleOptions, own: Address): string {
  const peers = all.map(({ quorum, election }, index) => `server.${index + 1}=127.0.0.1:${quorum}:${election}`);
  return [
    `tickTime=${options.tickTimeMs ?? 500}`,
    `maxSessionTimeout=${options.maxSessionTimeoutMs ?? -1}`,
    "initLimit=20",
    "syncLimit=10",
    `dataDir=${join(directory, "data")}`,
    `clientPort=${own.client}`,
    "clientPortAddress=127.0.0.1",
    "maxClientCnxns=0",
    "admin.enableServer=false",
    "4lw.commands.whitelist=srvr",
    ...(all.length > 1 ? peers : []),
    ...(options.isSecure ? [`secureClientPort=${own.secure}`, "secureClientPortAddress=127.0.0.1"] : []),
    "",
  ].join("\n");
}

/** Queries a server with the four-letter command `srvr`. */
async function modeOf(port: number): Promise<string | undefined> {
  const text = await new Promise<string>((resolve) => {
    let reply = "";
    const socket = connect(port, "127.0.0.1", () => socket.write("srvr"));
    socket.setTimeout(2000, () => socket.destroy());
    socket.on("data", (chunk) => (reply += chunk.toString()));
    socket.on("error", () => {});
    socket.on("close", () => resolve(reply));
  });
  return /^Mode: (\w+)$/m.exec(text)?.[1];
}

/** Returns the states of a process's threads, such as `S` or `T`. */
function threadsOf(pid: number): string[] {
  return readdirSync(`/proc/${pid}/task`).map((thread) => {
    const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, "utf8");
    return stat.slice(stat.lastIndexOf(")") + 2)[0] ?? "";
  });
}
