import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { parseInitOutput } from "../../support/machines/cluster-machines.ts";
import { laterPackage } from "../../support/machines/later-package.ts";
import {
  addressOf,
  addUser,
  applyLines,
  asAdmin,
  expectMembers,
  joinToken,
  logIn,
  loginAt,
  on,
  poll,
  provision,
  runningIds,
  step,
  userRange,
  warnings,
  welcome,
} from "../cluster.ts";
import { expectDaemonsWithoutRoot } from "../daemon-users.ts";
import { composeFile, expectPrivate } from "../shop.ts";
import { requestsOf, startLoad } from "../web.ts";
import { machineShutdown } from "./machine-shutdown.ts";
import { footprint } from "./footprint.ts";

/** Creates a cluster on the machine `solo`, adds `partner`, and ends with `leave` on both. Neither knows its public address. */
export function newCluster(): void {
  step("init and doctor print the firewall rules that containers lack, and those rules work", async () => {
    // The kernel and the services of a server with 1 GB leave about this much.
    on.solo.limitMemory(850);
    on.solo.resources = "cpus:1";
    await Promise.all([on.laptop.install(), provision(on.solo)]);
    await on.solo.run("ufw show added | sed -n '/docker0/ s/^ufw/ufw delete/p' | sh -e");
    await on.solo.setUp("init");
    await on.solo.member?.waitForOutput("Containers cannot");
    Object.assign(welcome, parseInitOutput(on.solo.member?.output() ?? ""));
    welcome.login = loginAt(addressOf("solo"));
    await logIn("admin");
    await addUser("sam", "--role deployer --group /shop");
    const report = await on.laptop.attempt("mesolite doctor");
    expect(report).toEqual({ status: 1, output: expect.stringContaining("Containers cannot") });
    await on.solo.run((report.output.match(/ufw allow .*/g) ?? []).join("\n"));
    await poll(() => asAdmin("doctor")).toContain("Containers reach DNS and virtual IPs");
  });

  footprint();

  step("a deployer runs the Compose project there with the images' own users, closed to the neighbour", async () => {
    const asSam = (words: string): Promise<string> => on.laptop.run(`MESOLITE_CONTEXT=sam mesolite ${words}`);
    const file = composeFile.replaceAll(/^ *(x-mesolite: \{ )?(user|autoscale): .*\n/gm, "");
    on.laptop.write("compose.yaml", file.replace("command: sleep", "mem_reservation: 32m\n    $&"));
    await asSam("apply compose.yaml --timeout 150secs");
    await poll(() => asSam("exec /shop/client -- pg_isready -h db")).toContain("accepting connections");
    await expectPrivate(on.solo);
    await expectDaemonsWithoutRoot(on.solo);
    expect((await on.solo.attempt("pg_isready -t 2 -h $(dig +short @198.18.0.1 db.shop.mesolite.internal)")).output).toMatch(
      /^198\.18\..* no response/,
    );
    await poll(warnings).toBe("");
  });

  step("that master has 1 GB of memory, and serves the web app while PostgreSQL is under load", async () => {
    const daemons = (): Promise<string> => on.solo.run(`cat ${on.solo.dir}/run/*.pid`);
    const before = [await runningIds(), await daemons()];
    const load = await startLoad("shop.test", "solo");
    try {
      await asAdmin("exec /shop/client -- pgbench -h db -U postgres -i -s 10 postgres");
      expect(await asAdmin("exec /shop/client -- pgbench -h db -U postgres -c 8 -T 5 postgres")).toContain(
        "failed transactions: 0 ",
      );
    } finally {
      await load.stop();
    }
    expect(new Set(requestsOf(load).map(({ outcome }) => outcome))).toEqual(new Set(["200"]));
    expect([await runningIds(), await daemons()]).toEqual(before);
    // Most of PostgreSQL's memory is shared.
    await poll(async () => Number(/([\d.]+) MiB/.exec(await asAdmin("top /shop/db"))?.[1])).toBeGreaterThan(30);
    console.log(
      await on.solo.run(
        "cd /sys/fs/cgroup; grep -sE '^(anon|shmem) ' memory.stat || grep -E '^total_(rss|shmem) ' memory/memory.stat",
      ),
    );
  });

  step("a second machine joins, and both serve IPv4 and IPv6", async () => {
    await provision(on.partner);
    await on.partner.setUp(`join ${await joinToken("agent")}`);
    await expectMembers(["solo"], ["partner"]);
    for (const machine of [on.solo, on.partner])
      for (const address of [machine.ip, "[::1]"])
        await poll(() => machine.run(`curl -gfsS -m 5 -H 'Host: shop.test' 'http://${address}'`)).toContain("Welcome to nginx");
    await poll(warnings).toBe("");
  });

  step("only the administrator can upgrade all machines, which is audited and loses no task, request or DNS query", async () => {
    on.laptop.write("next.tgz", await laterPackage("99.0.0"));
    const before = await runningIds();
    const refused = await on.laptop.attempt("MESOLITE_CONTEXT=sam mesolite cluster upgrade next.tgz --yes");
    expect(refused).toEqual({ status: 1, output: expect.stringContaining("admin") });
    const machines = [on.solo, on.partner];
    const lookups = machines.map((machine) => {
      machine.write("dns-load.mjs", readFileSync(`${import.meta.dirname}/../dns-load.mjs`));
      return machine.start("exec timeout 600 node dns-load.mjs db.shop.mesolite.internal 198.18.0.1");
    });
    const load = await startLoad("shop.test", "solo", "partner");
    try {
      expect(await on.laptop.run("mesolite cluster upgrade next.tgz --yes", 400_000)).toContain("Upgraded 2 machines to 99.0.0");
      for (const { child } of [load, ...lookups]) expect(child.exitCode).toBeNull();
    } finally {
      await Promise.all([load, ...lookups].map((program) => program.stop()));
    }
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
    for (const lookup of lookups)
      expect(new Set(requestsOf(lookup).map(({ outcome }) => outcome))).toEqual(new Set(["answered"]));
    console.log(`${requestsOf(load).length} requests and ${lookups.flatMap(requestsOf).length} queries during the upgrade`);
    for (const machine of machines) {
      expect(await machine.run("mesolite --version")).toContain("99.0.0");
      await poll(() => machine.run("pgrep -cx -r R,S,D 'mesolite-(proxy|dns)'")).toBe("2\n");
    }
    expect(await on.solo.run(`cat ${on.solo.dir}/log/*audit*`)).toMatch(/admin.*"upgrade to 99\.0\.0/);
    await poll(runningIds).toEqual(before);
  });

  step("the deployer restricts a host with passwords, and locks out one user on both machines", async () => {
    const asSam = (script: string): Promise<string> => on.laptop.run(`export MESOLITE_CONTEXT=sam; ${script}`);
    const statuses = (login: string): Promise<string[]> =>
      Promise.all(
        [addressOf("solo"), addressOf("partner")].map((ip) =>
          on.laptop.run(`curl -s -m 5 -o /dev/null -w '%{http_code}' -u ${login} -H 'Host: shop.test' http://${ip}`),
        ),
      );
    await asSam(String.raw`printf 'ann:one\nbob:two' | mesolite secret set shop/staff`);
    await asSam("sed -i 's|host: shop.test|&, basicAuth: { secret: shop/staff }|' compose.yaml; mesolite apply compose.yaml");
    await poll(() => statuses("bob:wrong")).toEqual(["401", "401"]);
    await poll(() => statuses("bob:two")).toEqual(["200", "200"]);
    expect(await asSam("echo ann:one | mesolite secret set shop/staff")).toContain("without a restart");
    await poll(() => statuses("bob:two")).toEqual(["401", "401"]);
    await poll(() => statuses("ann:one")).toEqual(["200", "200"]);
  });

  step(
    "a mapped port is closed from the start, and an access rule closes that of a running command, although the firewall is open",
    async () => {
      const kinds = {
        command: { cmd: "echo Welcome > index.html; exec busybox httpd -f -p $PORT0" },
        container: {
          container: { type: "DOCKER", docker: { image: "nginx:debian" }, portMappings: [{ containerPort: 8080, hostPort: 0 }] },
          networks: [{ mode: "container/bridge" }],
        },
      };
      await on.partner.run("ufw allow 31000:32000/tcp");
      const checks = Object.entries(kinds).map(async ([id, fields]) => {
        const app = { id, cpus: 0.1, mem: 64, constraints: [["machine", "IS", "partner"]], ...fields };
        const apply = (rules: object) => on.laptop.run(applyLines({ ...app, expose: { host: `${id}.test`, ...rules } }));
        const isServed = async (address: string, client = on.neighbour): Promise<boolean> =>
          (await client.attempt(`curl -s -m 2 -H 'Host: ${id}.test' http://${address}`)).output.includes("Welcome");
        await apply({});
        const [{ ports }] = await on.laptop.json<[{ ports: number[] }]>(`mesolite ps /${id} --json`);
        const direct = () => isServed(`${on.partner.ip}:${ports[0]}`);
        await poll(() => isServed(`${on.partner.ip}:${ports[0]}`, on.solo)).toBe(true);
        await poll(direct).toBe(id === "command");
        await apply({ allow: [userRange] });
        await poll(direct).toBe(false);
        expect(await isServed(addressOf("solo"), on.laptop)).toBe(true);
        await apply({});
        await poll(direct).toBe(id === "command");
      });
      await Promise.all(checks);
    },
  );

  step("a deployer's restricted port is closed from its launch, even while the machine's DNS server hangs", async () => {
    const app = {
      id: "/shop/admin",
      cpus: 0.1,
      mem: 64,
      cmd: "echo Welcome > index.html; exec busybox httpd -f -p $PORT0",
      constraints: [["machine", "IS", "partner"]],
      expose: { host: "admin.shop.test", allow: [userRange] },
    };
    const signalDns = (name: string) => on.partner.run(`kill -${name} $(pgrep -x mesolite-dns)`);
    await signalDns("STOP");
    try {
      await on.laptop.run(`export MESOLITE_CONTEXT=sam; ${applyLines(app)}`);
      const [{ ports }] = await on.laptop.json<[{ ports: number[] }]>(`mesolite ps ${app.id} --json`);
      const request = `curl -s -m 2 http://${on.partner.ip}:${ports[0]}`;
      await poll(() => on.solo.run(request)).toContain("Welcome");
      expect((await on.neighbour.attempt(request)).output).toBe("");
    } finally {
      await signalDns("CONT");
    }
  });

  machineShutdown();

  step("leave removes the network from the machine and from Docker", async () => {
    await on.partner.run("mesolite leave --force --yes");
    await on.solo.run("mesolite leave --force --yes");
    expect(await on.solo.run("ip link; nft list tables; iptables -S; docker network ls")).not.toContain("mesolite");
  });
}
