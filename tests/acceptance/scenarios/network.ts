import { expect } from "vitest";
import { addUser, asAdmin, asDeployer, on, poll, runningIds, step, waitMs, warnings } from "../cluster.ts";
import { importZooKeeperImage } from "../images.ts";
import { expectPrivate, sql } from "../shop.ts";

const servers = ["a", "b", "c"] as const;
const as = (user: string, words: string): Promise<string> => on.laptop.run(`MESOLITE_CONTEXT=${user} mesolite ${words}`);

/** A member is healthy only in a quorum, so the members must find each other first. Only the image knows the ports. */
const ensemble = `name: zoo
services:
${servers
  .map(
    (machine, index) => `  zoo${index + 1}:
    image: zookeeper:debian
    environment: { ID: ${index + 1} }
    healthcheck: { test: "bash /ask 127.0.0.1 | grep -q Mode", interval: 2s, retries: 100 }
    networks: { default: { aliases: [member_${machine}] } }
    x-mesolite: { constraints: [[machine, IS, ${machine}]] }`,
  )
  .join("\n")}
`;

/** It shares a machine with a member, and has the name of another one. */
const rival = `name: rival
services:
  shell:
    image: zookeeper:debian
    hostname: zoo3
    command: sleep 100000
    stop_grace_period: 1s
    x-mesolite: { constraints: [[machine, IS, a]] }
`;

const askFromMember = (host: string): Promise<string> => as("keeper", `exec /zoo/zoo1 -- bash /ask ${host}`);
const addressOf = async (name: string): Promise<string> =>
  (await as("keeper", `exec /zoo/${name} -- getent hosts ${name}`)).split(" ")[0] ?? "";

/** Returns the hosts whose ZooKeeper accepts a connection from a command of the second team. */
async function openToRival(command: string, hosts: readonly string[]): Promise<string[]> {
  const probes = hosts.map((host) => `(timeout 3 bash -c ": < /dev/tcp/${host}/2181" && echo open ${host}) &`).join(" ");
  const output = await as("rita", `${command} -- bash -c '${probes} wait; echo finished'`);
  expect(output).toMatch(/^finished$/m);
  return hosts.filter((host) => output.includes(`open ${host}\n`));
}

/** Turns isolation on, and leaves no task. */
export function network(): void {
  const inContainer = "exec /rival/shell";
  const onHost = "run --cpus 0.1";
  let hosts: string[];

  step("a ZooKeeper ensemble forms across three machines from a Compose file without ports", async () => {
    for (const name of servers) importZooKeeperImage(on[name].pathOf("/run/docker.sock"));
    await addUser("keeper", "--role deployer --group /zoo");
    await addUser("rita", "--role deployer --group /rival");
    on.laptop.write("zoo.yaml", ensemble);
    on.laptop.write("rival.yaml", rival);
    await as("rita", "apply rival.yaml --timeout 150secs");
    await as("keeper", "apply zoo.yaml --timeout 150secs");
    const modes = async () =>
      (await Promise.all(["zoo1", "member_b", "zoo3"].map(askFromMember)))
        .join()
        .match(/(?<=Mode: )\w+/g)
        ?.sort();
    await poll(modes).toEqual(["follower", "follower", "leader"]);
    for (const name of servers) expect(await on[name].run("docker ps --format '{{.Ports}}'")).not.toContain("->");
  });

  step("a second team reaches it until isolation is turned on as doctor recommends", async () => {
    hosts = [await addressOf("zoo1"), await addressOf("zoo2"), "zoo3.zoo.mesolite.internal"];
    for (const command of [inContainer, onHost]) expect(await openToRival(command, hosts)).toEqual(hosts);
    const tasks = await runningIds();
    await on.laptop.run(/mesolite config set network\.isolation[ =]\w+/.exec(await asAdmin("doctor"))?.[0] ?? "false");
    await poll(() => openToRival(inContainer, hosts)).toEqual([]);
    expect(await openToRival(onHost, hosts)).toEqual([]);
    expect(await askFromMember("zoo2")).toContain("Mode:");
    expect(await runningIds()).toEqual(tasks);
  });

  step("a capture on the link shows no plaintext, and wireguard-go has a large receive buffer", async () => {
    const captures = ["eth0", "mesolite-br"].map((device) => on.b.start(`exec tcpdump -lnA --immediate-mode -i ${device}`));
    try {
      for (const capture of captures) await capture.waitForOutput("listening on", waitMs);
      await askFromMember("zoo2");
      await captures[1]?.waitForOutput("Zookeeper version", waitMs);
      await captures[0]?.waitForOutput(`${on.b.ip}.8444 > ${on.a.ip}.8444: UDP`, waitMs);
    } finally {
      for (const capture of captures) await capture.stop();
    }
    expect(await on.b.run("ss -4ulpnm sport = :8444")).not.toMatch(/wireguard[^]*,rb\d{1,6},/);
    expect(captures[0]?.output()).not.toMatch(/Zookeeper version|\.2181\b/);
  });

  step("psql works from the laptop through port-forward, but not for another team", async () => {
    const forward = on.laptop.start("exec mesolite port-forward --context ann /shop/db 15432:5432");
    try {
      await forward.waitForOutput("Forwarding 127.0.0.1:15432", waitMs);
      const count = "select count(*) from orders";
      expect(await on.laptop.run(`psql -h 127.0.0.1 -p 15432 -U postgres -Atc '${count}'`)).toBe(`${await sql(count)}\n`);
    } finally {
      await forward.stop();
    }
    expect((await on.laptop.attempt("mesolite port-forward --context rita /shop/db 15432:5432")).status).toBe(1);
    await asDeployer("cp /shop/db:/start copied"); // The image has no tar.
    expect(await on.laptop.run("cat copied")).toContain("initdb");
  });

  step("explain names the step that fails, and cluster status names the port of a blocked link", async () => {
    const failedStep = async (target: string): Promise<string> =>
      JSON.parse(await asAdmin(`explain /zoo/zoo1 --to ${target} --json 2> /dev/null || true`)).failedStep ?? "none";
    const targets = ["zoo2:2181", "zoo4:2181", "db.shop.mesolite.internal:5432", "zoo2:2182"];
    expect(await Promise.all(targets.map(failedStep))).toEqual(["none", "name", "network", "listener"]);
    const rule = `INPUT -s ${on.a.ip} -p udp --dport 8444 -j DROP`;
    await on.b.run(`iptables -I ${rule}`);
    expect(await failedStep("zoo2:2181")).toBe("link");
    await poll(warnings).toMatch(/UDP port 8444/);
    await on.b.run(`iptables -D ${rule}`);
    await poll(warnings).not.toMatch(/UDP port 8444/);
  });

  step("traffic needs no daemon, and a flushed firewall lets nobody in", async () => {
    await poll(() => askFromMember("zoo2")).toContain("Mode:");
    for (const name of ["a", "b"] as const) on[name].signal("dns", "SIGSTOP");
    expect(await askFromMember(hosts[1] ?? "")).toContain("Mode:");
    const deleteTables = "nft list tables | sed -n '/mesolite/ s/^/delete /p' | nft -f -";
    for (const name of ["a", "b"] as const) await on[name].run(deleteTables);
    expect(await openToRival(inContainer, hosts.slice(0, 2))).toEqual([]);
    for (const name of ["a", "b"] as const) on[name].signal("dns", "SIGCONT");
    await poll(() => askFromMember("zoo2")).toContain("Mode:");
    await expectPrivate();
    await Promise.all([as("keeper", "remove -r /zoo"), as("rita", "remove -r /rival")]);
  });
}
