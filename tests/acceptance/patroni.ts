// The project from `mesolite example postgres`, and a client in another project that records its acknowledged transactions.
import { execFileSync } from "node:child_process";
import { readdirSync, realpathSync } from "node:fs";
import { expect } from "vitest";
import { importImage } from "../docker/image.ts";
import { addUser, healthyHosts, ipsOf, type Name, on, poll, printTime, engineOfLaptop } from "./cluster.ts";

/**
 * Stands in for the base image of the example's Dockerfile. The machines reach no mirror, so it already has the files of this host's
 * packages, and its `apt-get` does nothing.
 */
function importDebianImage(socket: string): void {
  const version = readdirSync("/usr/lib/postgresql").at(-1);
  const postgres = `/usr/lib/postgresql/${version}`;
  // Patroni would also load these optional modules if the host has them.
  const listModules = `import sys
sys.modules.update(cryptography=None, requests=None, httpx=None, setuptools=None)
import patroni.__main__, patroni.api, patroni.ctl, patroni.ha, patroni.dcs.etcd3, encodings.idna
print(*(getattr(module, "__file__", "") for module in list(sys.modules.values())))`;
  const modules = execFileSync("/usr/bin/python3", ["-Ic", listModules], { encoding: "utf8" });
  const packages = "/usr/lib/python3/dist-packages";
  const library = realpathSync("/usr/bin/python3").replace("bin", "lib");
  const tools = "dash cat cut grep install locale rm sleep true uname python3 patroni patronictl etcd etcdctl";
  importImage(socket, "debian:12-slim", {
    programs: [
      ...tools.split(" ").map((name) => `/usr/bin/${name}`),
      "/usr/sbin/haproxy",
      ...readdirSync(`${postgres}/bin`).map((name) => `${postgres}/bin/${name}`),
      ...["plpgsql", "dict_snowball", "libpqwalreceiver"].map((name) => `${postgres}/lib/${name}.so`),
      ...(modules.match(/\S+\.so\b/g) ?? []),
    ],
    copies: [
      ...readdirSync(library).flatMap((name) => (/^(config-|test$)/.test(name) ? [] : `${library}/${name}`)),
      ...new Set(modules.match(new RegExp(`${packages}/[^/\\s]+`, "g"))),
      ...readdirSync(packages).flatMap((name) => (name.endsWith("-info") ? `${packages}/${name}` : [])),
      `/usr/share/postgresql/${version}`,
      "/usr/share/zoneinfo/UTC",
      "/usr/lib/locale/C.utf8",
    ],
    files: {
      "/etc/passwd": "root:x:0:0::/:/bin/sh\npostgres:x:101:104::/tmp:/bin/sh\n",
      "/etc/group": "root:x:0:\npostgres:x:104:\n",
    },
    links: { "/bin/sh": "/usr/bin/dash", "/usr/bin/apt-get": "true" },
    changes: [`ENV PATH=${postgres}/bin:/usr/sbin:/usr/bin:/bin`],
  });
}

/** Every machine has a client, so that one survives any failure. */
const clientFile = `services:
  client:
    build: ../postgres/image
    command: sleep infinity
    init: true
    deploy: { mode: global }
    networks: [postgres_default]
    secrets: [password]
networks:
  postgres_default: { external: true }
secrets:
  password: { external: true, name: ledger/postgres/password }
`;

/**
 * Eight connections, so that some use each HAProxy. Each prints its number and the ID of a receipt after the commit.
 * They have the connection options of the guide.
 */
const writers = 8;
const load = `import os, psycopg2, threading, time, uuid
def write(number):
    end = time.time() + 600
    while time.time() < end:
        try:
            connection = psycopg2.connect("postgres://postgres@primary?connect_timeout=5&keepalives_idle=5&keepalives_interval=5",
                                          password=open("/run/secrets/password").read())
            connection.autocommit = True
            while time.time() < end:
                id = str(uuid.uuid4())
                connection.cursor().execute("insert into receipts values (%s)", [id])
                os.write(1, f"{number} {id} {time.time() * 1000:.0f}\\n".encode())
                time.sleep(0.2)
        except psycopg2.Error:
            time.sleep(1)
for number in range(${writers}): threading.Thread(target=write, args=[number]).start()
`;

const committed: string[] = [];

/** Runs shell lines as the team's deployer, in the example's directory. */
export const inExample = (lines: string): Promise<string> =>
  on.laptop.run(`export MESOLITE_CONTEXT=lena; cd postgres\n${lines}`, 400_000);

export async function sql(statement: string): Promise<string> {
  return (
    await inExample(`mesolite exec --any db psql -h primary -qAtc "${statement}" 2> ../errors || { cat ../errors; exit 1; }`)
  ).trim();
}

export async function deployExample(): Promise<void> {
  importDebianImage(await engineOfLaptop());
  await on.laptop.run("mesolite team add ledger");
  await addUser("lena", "--role deployer --group /ledger");
  await on.laptop.run("MESOLITE_CONTEXT=lena mesolite example postgres");
  expect(await inExample("mesolite apply --timeout 300secs")).not.toMatch(/warning/i);
  on.laptop.write("till/compose.yaml", clientFile);
  await inExample("mesolite apply ../till");
  await expectReplication(["a", "b", "c"]);
  await sql("create table receipts (id uuid primary key)");
}

/** Waits until each machine has healthy members, and one of the two standbys is synchronous. */
export async function expectReplication(machines: readonly Name[]): Promise<void> {
  for (const service of ["etcd", "db"]) await poll(() => healthyHosts(`/ledger/postgres/${service}`)).toEqual(ipsOf(...machines));
  await poll(() => sql("select sync_state from pg_stat_replication where state = 'streaming' order by 1")).toBe("async\nsync");
}

export async function machineOfPrimary(machines: readonly Name[]): Promise<Name> {
  const address = await sql("select host(inet_server_addr())");
  for (const name of machines) if ((await on[name].run("docker inspect $(docker ps -q)")).includes(`"${address}"`)) return name;
  throw new Error(`No machine has the primary's address ${address}`);
}

/**
 * Commits from a client on a machine before and during `work`, and until every connection commits again. Then checks that the database
 * has every acknowledged transaction.
 */
export async function whileCommitting(what: string, from: Name, work: () => Promise<unknown>): Promise<void> {
  on[from].write("load.py", load);
  const container = (await on[from].run("docker ps --no-trunc | grep 'sleep infinity' | cut -c-12")).trim();
  const client = on[from].start(`exec docker exec -i ${container} sh -c 'echo $$ > /tmp/pid; exec python3' < load.py`);
  const receipts = () =>
    [...client.output().matchAll(/^(\d) (\S{36}) (\d{13})$/gm)].map(([, writer, id = "", atMs]) => ({
      writer,
      id,
      atMs: Number(atMs),
    }));
  // A response that was on its way does not count.
  const expectCommits = (sinceMs = Date.now() + 1_000) =>
    poll(async () => new Set(receipts().flatMap(({ writer, atMs }) => (atMs > sinceMs ? writer : []))).size).toBe(writers);
  try {
    await expectCommits();
    const startedMs = Date.now();
    await work();
    await expectCommits();
    printTime(`From ${what} until every connection commits`, startedMs);
  } finally {
    await on[from].attempt(`docker exec ${container} sh -c 'kill $(cat /tmp/pid)'`);
    await client.stop("SIGKILL");
  }
  const gapsMs = receipts().map(({ atMs }, i, all) => atMs - (all[i - 1]?.atMs ?? atMs));
  console.log(`${gapsMs.length} commits; the longest time without one was ${Math.max(...gapsMs) / 1_000} s (target 60 s)`);
  committed.push(...receipts().map(({ id }) => id));
  await expectEveryReceipt();
}

export async function expectEveryReceipt(): Promise<void> {
  await poll(() => sql("select 1")).toBe("1");
  const stored = new Set((await sql("select id from receipts")).split("\n"));
  expect(committed.filter((id) => !stored.has(id))).toEqual([]);
}
