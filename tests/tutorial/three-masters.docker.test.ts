// Runs the second half of the tutorial verbatim: ZooKeeper on three hosts, three masters, two agents with Docker, three Marathons
// and nginx. It then repeats the run with password authentication and with TLS for connections between daemons and from clients.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { docker, importNginxImage } from "../docker/image.ts";
import { type PrivateDockerd, startPrivateDockerd } from "../docker/private-dockerd.ts";
import { eventually } from "../support/eventually.ts";
import { shortRunJvmOptions } from "../support/java.ts";
import { need } from "../support/needs.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { addHosts, type Host, type Hosts } from "../support/machines/hosts.ts";

const masterIps = ["192.168.144.114", "192.168.144.117", "192.168.144.118"];
const slaveIps = ["192.168.144.119", "192.168.144.120"];
const zk = masterIps.map((ip) => `${ip}:2181`).join(",");
const nginxJson = `{"id":"/nginx","container":{"type":"DOCKER","docker":{"image":"nginx","network":"HOST","parameters":[],"privileged":false,"forcePullImage":false}},"cpus":0.1,"mem":32.0,"instances":1}`;

const scratch = scratchDir("three-masters");
const programs: Program[] = [];
const zookeepers: ChildProcess[] = [];
const engines: PrivateDockerd[] = [];
let hosts: Hosts | undefined;
const isEquipped = process.getuid?.() === 0;

beforeAll(async () => {
  if (!isEquipped) return;
  hosts = addHosts([...masterIps, ...slaveIps]);
  mkdirSync(`${scratch.path}/sbin`);
  for (const name of ["mesos-master", "mesos-slave"]) symlinkSync(`${repository}/bin/${name}`, `${scratch.path}/sbin/${name}`);
  for (const ip of slaveIps) {
    const engine = await startPrivateDockerd({ netns: hostOf(ip).netns });
    engines.push(engine);
    importNginxImage(engine.socket, "nginx");
  }
}, 120_000);

afterEach(async () => {
  for (const program of programs.splice(0).toReversed()) await program.stop();
}, 60_000);

afterAll(async () => {
  for (const server of zookeepers) server.kill("SIGKILL");
  for (const engine of engines) await engine.stop();
  hosts?.remove();
  scratch.remove();
}, 120_000);

function hostOf(ip: string): Host {
  const host = hosts?.all.find((one) => one.ip === ip);
  if (!host) throw new Error(`there is no host ${ip}`);
  return host;
}

/** Runs a shell line on a host. */
function type(ip: string, line: string, env: Record<string, string> = {}): Program {
  const [program = "", ...words] = hostOf(ip).prefix;
  const path = `${scratch.path}/sbin:${process.env["PATH"]}`;
  const started = start(`/usr/bin/${program}`, [...words, "/bin/sh", "-c", `exec ${line}`], {
    env: { PATH: path, ...env },
    cwd: scratch.path,
  });
  programs.push(started);
  return started;
}

/** Starts ZooKeeper with the tutorial's zoo.cfg, data directories and myid. */
function startZooKeeper(ip: string, index: number): void {
  const directory = `${scratch.path}/zookeeper-${index + 1}`;
  mkdirSync(`${directory}/data`, { recursive: true });
  mkdirSync(`${directory}/datalog`);
  writeFileSync(`${directory}/data/myid`, `${index + 1}\n`);
  const servers = masterIps.map((server, i) => `server.${i + 1}=${server}:2888:3888`);
  const lines = [
    "tickTime=500",
    "initLimit=10",
    "syncLimit=5",
    "clientPort=2181",
    `dataDir=${directory}/data`,
    `dataLogDir=${directory}/datalog`,
    "admin.enableServer=false",
    "4lw.commands.whitelist=*",
  ];
  writeFileSync(`${directory}/zoo.cfg`, [...lines, ...servers, ""].join("\n"));
  const jars = ["zookeeper", "slf4j-api", "slf4j-simple"].map((name) => `/usr/share/java/${name}.jar`).join(":");
  const [program = "", ...words] = hostOf(ip).prefix;
  const log = openSync(`${directory}/log`, "a");
  const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
  zookeepers.push(
    spawn(program, [...words, "java", "-Xmx128m", ...shortRunJvmOptions, "-cp", jars, main, `${directory}/zoo.cfg`], {
      stdio: ["ignore", log, log],
    }),
  );
  closeSync(log);
}

/** The settings that differ between the open and the secured cluster. */
interface SecurityMode {
  readonly scheme: "http" | "https";
  readonly marathonPort: number;
  /** The ZooKeeper path of the cluster's state. */
  readonly path: string;
  readonly login: readonly string[];
  readonly flags: { readonly master: string; readonly slave: string; readonly marathon: string };
  readonly env: { readonly master: Environment; readonly slave: Environment; readonly marathon: Environment };
}

type Environment = Readonly<Record<string, string>>;

const open: SecurityMode = {
  scheme: "http",
  marathonPort: 8080,
  path: "",
  login: [],
  flags: { master: "", slave: "", marathon: "" },
  env: { master: {}, slave: {}, marathon: {} },
};

/** Follows the security docs: certificates from `mesolite certs`, and a credentials file with one line per principal. */
async function locked(): Promise<SecurityMode> {
  const [tls, secrets] = [`${scratch.path}/tls`, `${scratch.path}/secrets`];
  const made = await runProgram("mesolite", ["certs", tls, "--host", ...masterIps, ...slaveIps]);
  expect(made.status).toBe(0);
  const write = (name: string, text: string): string => {
    writeFileSync(`${secrets}-${name}`, text, { mode: 0o600 });
    return `${secrets}-${name}`;
  };
  const all = write("all", "ann a\nagent b\nmarathon c\n");
  const [own, secret] = [write("agent", "agent b"), write("marathon", "c")];
  const http = "--authenticate_http_readonly --authenticate_http_readwrite";
  const variables = (name: string): Environment =>
    Object.fromEntries(
      readFileSync(`${tls}/${name}.env`, "utf8")
        .split("\n")
        .filter((line) => /^\w+=/.test(line))
        .map((line) => [line.slice(0, line.indexOf("=")), line.slice(line.indexOf("=") + 1).replaceAll(/^['"]|['"]$/g, "")]),
    );
  return {
    scheme: "https",
    marathonPort: 8443,
    path: "/locked",
    login: ["-u", "ann:a", "--cacert", `${tls}/ca.pem`],
    flags: {
      master: ` --credentials=${all} --authenticate_agents --authenticate_frameworks --authenticate_http_frameworks ${http}`,
      slave: ` --credential=${own} --http_credentials=${all} --authenticate_http_executors --jwt_secret_key=${write("key", "k".repeat(40))} ${http}`,
      marathon: ` --zk zk://${zk}/locked/marathon --mesos_authentication_principal marathon --mesos_authentication_secret_file ${secret} --disable_http`,
    },
    env: {
      master: variables("master"),
      slave: variables("agent"),
      marathon: { ...variables("marathon"), MESOSPHERE_HTTP_CREDENTIALS: "ann:a" },
    },
  };
}

interface State {
  readonly pid: string;
  readonly leader?: string;
  readonly activated_slaves: number;
}

interface AppAnswer {
  readonly app: {
    readonly tasksRunning: number;
    readonly deployments: readonly unknown[];
    readonly tasks: readonly { readonly id: string; readonly host: string }[];
  };
}

test.for([
  { name: "open", make: () => open },
  { name: "locked", make: locked },
])(
  "the tutorial's three masters, two slaves, three Marathons and nginx, $name; nothing is lost when the leaders are killed",
  async ({ name, make }, context) => {
    need(context, "root", "docker", "netns", "zookeeper");
    context.onTestFailed(() => {
      for (const program of programs) console.log(`--- ${program.child.spawnargs.at(-1)}\n${program.output().slice(-2000)}`);
    });
    const dir = `${scratch.path}/${name}`;
    mkdirSync(dir, { recursive: true }); // On a retry, the directory already exists.
    if (zookeepers.length === 0) masterIps.forEach(startZooKeeper);
    const { scheme, marathonPort, path, login, flags, env } = await make();
    const curl = (ip: string, ...args: string[]): Promise<string> => hostOf(ip).curl(...login, ...args);
    const curlJson = async <T>(ip: string, ...args: string[]): Promise<T> => JSON.parse(await curl(ip, ...args)) as T;
    /** Returns the leading master's state through any master. A follower redirects to the leader. */
    const leaderSeenFrom = (ip: string): Promise<State> =>
      curlJson<State>(ip, "-L", "--location-trusted", `${scheme}://${ip}:5050/state`);
    const marathonAt = (ip: string): string => `${scheme}://${ip}:${marathonPort}`;

    const masters = masterIps.map((ip, i) =>
      type(
        ip,
        `mesos-master --work_dir=${dir}/m${i}/data --log_dir=${dir}/m${i}/logs --no-hostname_lookup --ip=0.0.0.0 --zk=zk://${ip}:2181${path}/mesos --quorum=2${flags.master}`,
        env.master,
      ),
    );
    const slaves = slaveIps.map((ip, i) =>
      type(
        ip,
        `mesos-slave --containerizers="mesos,docker" --work_dir=${dir}/s${i}/data --log_dir=${dir}/s${i}/logs --master=zk://${zk}${path}/mesos --no-hostname_lookup --ip=0.0.0.0${flags.slave}`,
        {
          ...env.slave,
          MESOS_DOCKER_SOCKET: engines[i]?.socket ?? "",
          MESOS_RUNTIME_DIR: `${dir}/s${i}/run`,
          MESOS_FETCHER_CACHE_DIR: `${dir}/s${i}/fetch`,
        },
      ),
    );
    const marathons = masterIps.map((ip) =>
      type(
        ip,
        `${repository}/bin/start --hostname ${ip} --master zk://${zk}${path}/mesos --http_address 0.0.0.0${flags.marathon}`,
        env.marathon,
      ),
    );

    const states = await eventually(
      "all masters agree on a leader that has both slaves",
      async () => {
        const seen = await Promise.all(masterIps.map(leaderSeenFrom));
        return new Set(seen.map((state) => state.pid)).size === 1 && seen.every((state) => state.activated_slaves === 2) && seen;
      },
      60_000,
    );
    expect(masterIps.map((ip) => `master@${ip}:5050`)).toContain(states[0]?.pid);
    // By default, Marathon stores its state next to that of the masters.
    if (name === "open") for (const marathon of marathons) await marathon.waitForOutput(`zk://${zk}/marathon`);

    writeFileSync(`${dir}/nginx.json`, nginxJson);
    const post = async (ip: string): Promise<string> =>
      curl(
        ip,
        "-o",
        "/dev/null",
        "-w",
        "%{http_code}",
        "-X",
        "POST",
        "-H",
        "Content-type: application/json",
        `${marathonAt(ip)}/v2/apps`,
        `-d@${dir}/nginx.json`,
      );
    // Any Marathon instance works, because a standby proxies the request to the leader.
    const marathonIp = masterIps[2] ?? "";
    await eventually(
      "a Marathon leads and is registered",
      async () => (await curlJson<{ frameworkId?: string }>(marathonIp, `${marathonAt(marathonIp)}/v2/info`)).frameworkId,
      60_000,
    );
    const withoutLogin = [...login.slice(2), "-o", "/dev/null", "-w", "%{http_code}"];
    for (const url of [`${scheme}://${marathonIp}:5050/state`, `${marathonAt(marathonIp)}/v2/apps`])
      expect(await hostOf(marathonIp).curl(...withoutLogin, "-L", url)).toBe(name === "locked" ? "401" : "200");
    // The public address exists only in the namespaces of these hosts.
    const agentIp = slaveIps[0] ?? "";
    for (const [ip, url] of [
      [marathonIp, `${scheme}://${marathonIp}:5050/flags`],
      [marathonIp, `${marathonAt(marathonIp)}/v2/apps`],
      [agentIp, `${scheme}://${agentIp}:5051/flags`],
    ] as const) {
      expect(await type(ip, "ip address replace 203.0.113.9/32 dev lo").exited()).toBe(0);
      const response = await curl(ip, "--interface", "203.0.113.9", "-w", "%{http_code}", url);
      expect(response).toMatch(name === "locked" ? /200$/ : /203\.0\.113\.9.*--trusted_clients.*\n403$/);
    }
    expect(await post(marathonIp)).toBe("201");
    const running = (ip: string): Promise<AppAnswer["app"]> =>
      eventually(
        `nginx runs, as ${ip} sees it`,
        async () => {
          const { app } = await curlJson<AppAnswer>(ip, `${marathonAt(ip)}/v2/apps//nginx`);
          return app.tasksRunning === 1 && app.deployments.length === 0 && app.tasks.length === 1 && app;
        },
        60_000,
      );
    const first = await running(marathonIp);
    const slave = first.tasks[0]?.host ?? "";
    expect(slaveIps).toContain(slave);
    expect(await hostOf(slave).curl(`http://${slave}`)).toContain("nginx");

    // Kill the leading master and the leading Marathon, and do not restart them.
    const leader = masterIps.findIndex((ip) => states[0]?.pid === `master@${ip}:5050`);
    await masters[leader]?.stop("SIGKILL");
    const { leader: leadingMarathon } = await curlJson<{ leader: string }>(marathonIp, `${marathonAt(marathonIp)}/v2/leader`);
    const deadMarathon = masterIps.findIndex((ip) => leadingMarathon === `${ip}:${marathonPort}`);
    await marathons[deadMarathon]?.stop("SIGKILL");
    const aliveMaster = masterIps.find((_, i) => i !== leader) ?? "";
    await eventually(
      "another master leads and has both slaves",
      async () => {
        const state = await leaderSeenFrom(aliveMaster);
        return state.pid !== states[0]?.pid && state.activated_slaves === 2;
      },
      60_000,
    );
    const aliveMarathon = masterIps.find((_, i) => i !== deadMarathon) ?? "";
    const second = await running(aliveMarathon);
    expect(second.tasks[0]?.id).toBe(first.tasks[0]?.id);
    expect(await hostOf(slave).curl(`http://${slave}`)).toContain("nginx");

    const remove = await curl(
      aliveMarathon,
      "-o",
      "/dev/null",
      "-w",
      "%{http_code}",
      "-X",
      "DELETE",
      `${marathonAt(aliveMarathon)}/v2/apps//nginx`,
    );
    expect(remove).toBe("200");
    await eventually(
      "the container is stopped",
      () => engines.every((engine) => docker(engine.socket, "ps", "-q") === ""),
      60_000,
    );
    for (const program of [...slaves]) expect(program.child.exitCode).toBeNull();
  },
  240_000,
);
