import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { expectEveryTransaction, expectNoCorruption } from "../bank.ts";
import {
  addressOf,
  applyLines,
  asAdmin,
  expectMembers,
  healthyHosts,
  ipsOf,
  joinToken,
  logIn,
  loginAt,
  type Name,
  on,
  poll,
  powerOn,
  printTime,
  provision,
  runningIds,
  runningTasks,
  setUpPublic,
  status,
  step,
  welcome,
} from "../cluster.ts";
import { dumpJob, messages, removeWebhook, typesAbout } from "../notifications.ts";
import { expectEveryRow, expectPrivate, whileOrdering } from "../shop.ts";
import { expectResponses, expectServed, requestsOf, startLoad } from "../web.ts";

const withPassphrase = "export MESOLITE_BACKUP_PASSPHRASE='correct horse battery'";
const healthyWebHosts = (): Promise<string[]> => healthyHosts("/web");

/** Each task adds a line to a file in its volume, and prints the file. */
const db = {
  id: "/db",
  cmd: "echo started $MESOS_TASK_ID >> data/starts; cat data/starts; exec sleep 100000",
  cpus: 0.1,
  mem: 32,
  constraints: [["machine", "IS", "worker"]],
  container: { type: "MESOS", volumes: [{ containerPath: "data", persistent: { size: 10 } }] },
};

/** Takes a backup on the laptop, and returns the words that restore it on the machine. */
async function backUpFor(name: Name): Promise<string> {
  await on.laptop.run(`${withPassphrase}; mesolite backup ${name}.backup`);
  on[name].write("cluster.backup", readFileSync(on.laptop.pathOf(`${on.laptop.home}/${name}.backup`)));
  await on[name].run(`${withPassphrase}; echo "$MESOLITE_BACKUP_PASSPHRASE" > passphrase`);
  return "init --restore cluster.backup --passphrase-file passphrase --yes";
}

export function disasters(): void {
  /** The task on the agent machine, which must survive every step. */
  let dbTasks: string[];

  step("when the leading machine dies under load, its instance is shown as unconfirmed and is then replaced", async () => {
    await on.laptop.run(applyLines(db));
    dbTasks = await runningIds("/db");
    expect(dbTasks).toHaveLength(1);
    expect(await status()).toMatchObject({ masterLeader: "a", marathonLeader: "a" });
    const survivors = (await runningTasks()).filter((task) => task.host !== on.a.ip).map(({ id }) => id);
    const load = await startLoad("web.test", "b", "c", "worker");

    const diedMs = Date.now();
    await on.a.powerOff();
    const ps = (): Promise<string> => on.laptop.run("mesolite ps /web");
    await poll(ps).toContain("Agent a has been missing");
    printTime("From the failure until ps shows the agent as missing", diedMs, "15 s");
    await poll(healthyWebHosts).toEqual(ipsOf("b", "c", "worker"));
    printTime("From the failure until the replacement is healthy", diedMs, "60 s");

    const replacedMs = Date.now();
    const later = (): string[] => requestsOf(load).flatMap(({ startedMs, outcome }) => (startedMs > replacedMs ? [outcome] : []));
    await eventually("the load continues", () => later().length >= 100);
    await load.stop();
    const requests = requestsOf(load);
    const failed = requests.filter(({ outcome }) => outcome !== "200");
    const slowestMs = Math.max(...requests.map(({ durationMs }) => durationMs));
    console.log(`${failed.length} of ${requests.length} requests failed, and the slowest took ${slowestMs} ms`);
    expect(new Set(later())).toEqual(new Set(["200"]));
    // A proxy that kept using the dead instance would fail a third of the requests.
    expect(failed.length).toBeLessThan(requests.length / 20);
    expect(await runningIds()).toEqual(expect.arrayContaining(survivors));
    await poll(() => typesAbout("a")).toEqual(["problem"]);
    const { startedAt } = messages.find(({ subject }) => subject === "a");
    console.log(`From the failure until the notification: ${(Date.parse(startedAt) - diedMs) / 1_000} s (target 60 s)`);
    await on.laptop.run(`${applyLines(dumpJob(0))}\nmesolite job run ops.dump`);
  });

  step("the dead machine is removed with its key, and a replacement joins as a master", async () => {
    const peers = (): Promise<string> => on.worker.run("wg show all endpoints");
    expect(await peers()).toContain(`${on.a.ip}:`);
    await on.laptop.run("mesolite cluster remove a --yes");
    await poll(peers).not.toContain(`${on.a.ip}:`);
    await provision(on.replacement);
    await setUpPublic("replacement", `join ${await joinToken("master")}`);
    await expectMembers(["b", "c", "replacement"], ["worker"]);
    await expectServed("replacement", "b", "c", "worker");
  });

  step("the dead machine and the failed job have each caused one message and one resolution", async () => {
    for (const subject of ["a", "ops.dump"]) await poll(() => typesAbout(subject)).toEqual(["problem", "resolved"]);
    console.log(messages.map(({ type, title, cause = "" }) => `${type}: ${title}. ${cause}`).join("\n"));
    expect(await typesAbout("/web")).toEqual([]);
    await removeWebhook();
  });

  step("the keys are rotated under load with no failed request, and those of the removed master stop working", async () => {
    await on.laptop.run(`${withPassphrase}; mesolite backup first.backup`);
    const oldCa = await asAdmin("context show --ca");
    on.neighbour.write("old-ca.pem", oldCa);
    const oldLogin = (await on.b.run(`jq -r '.principal + ":" + .secret' ${on.b.dir}/private/context.json`)).trim();
    const curl = "curl -sSL --location-trusted --max-time 30 --cacert old-ca.pem -o /dev/null -w '%{http_code}\\n'";
    const codes = (login: string): string =>
      ["5050/state", "8443/v2/apps", "8444/v2/cluster/whoami"]
        .map((path) => `${curl} -u ${login} https://${on.b.ip}:${path} || true`)
        .join("; ");
    expect(await on.neighbour.run(codes(oldLogin))).toBe("200\n".repeat(3));
    const stableIds = async (): Promise<string[]> => (await runningIds()).filter((id) => !id.startsWith("shop_web"));
    const before = await stableIds();
    const load = await startLoad("web.test", "b", "c", "replacement", "worker");
    const api = on.neighbour.start(`for i in $(seq 1000); do ${codes(`admin:${welcome.password}`)}; sleep 0.5; done`);
    const startedMs = Date.now();
    const { output } = await on.laptop.attempt("mesolite cluster rotate-keys --yes --ignore-frameworks", 400_000);
    await Promise.all([load.stop(), api.stop()]);
    printTime(`The rotation, with ${requestsOf(load).length} requests to apps`, startedMs);
    expect(output).toContain("Rotated the keys");
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
    expect(new Set(api.output().match(/^\d{3}$/gm))).toEqual(new Set(["200"]));
    expect(await stableIds()).toEqual(before);
    expect(await on.neighbour.run(codes(oldLogin))).toBe("401\n".repeat(3));
    await expectMembers(["b", "c", "replacement"], ["worker"]);
    const ca = await on.worker.run(`cat ${on.worker.dir}/ca.pem`);
    expect(ca).not.toContain(oldCa);
    expect(await asAdmin("context show --ca")).toBe(ca);
  });

  step(
    "a backup from before that brings back a deleted app and user, but the secret only on request, and a truncated one is rejected",
    async () => {
      await on.laptop.run("mesolite remove /web; mesolite secret remove greeting; mesolite user remove vera");
      const truncated = await on.laptop.attempt("head -c 1000 first.backup > cut.backup; mesolite restore cut.backup --yes");
      expect(truncated).toEqual({ status: 1, output: expect.stringContaining("Nothing was changed") });
      expect(await on.laptop.run("mesolite restore first.backup --dry-run")).toContain("/web");
      expect(await runningIds("/web")).toEqual([]);

      expect(await on.laptop.run("mesolite restore first.backup --yes")).toContain("STAY SO: greeting");
      expect(await on.laptop.run("mesolite secret list")).not.toContain("greeting");
      await on.laptop.run("mesolite secret restore greeting");
      await poll(healthyWebHosts).toHaveLength(3);
      await poll(() => on.laptop.run(`curl -fsS --max-time 5 -H 'Host: web.test' http://${addressOf("b")}`)).toMatch(/ hello$/);
      expect(await on.laptop.run("mesolite user list")).toMatch(/^vera .* suspended/m);
      expect(await runningIds("/db")).toEqual(dbTasks);
    },
  );

  step("without a quorum, a virtual IP stops sending to the dead machines", async () => {
    await asAdmin("scale /web 4");
    const address = (await on.worker.run("dig +short @198.18.0.1 web.mesolite.internal")).trim();
    await expectResponses("worker", address, ["b", "c", "replacement", "worker"]);
    await whileOrdering(() => Promise.all([on.b.powerOff(), on.replacement.powerOff()]));
    const diedMs = Date.now();
    await expectResponses("worker", address, ["c", "worker"]);
    printTime("From the failure until the virtual IP avoids the dead machines", diedMs);
    await poll(() => on.c.attempt("mesolite cluster status --json")).toEqual({
      status: 1,
      output: expect.stringContaining('"hasQuorum":false'),
    });
  });

  step("cluster recover restores the quorum from one surviving master", async () => {
    const startedMs = Date.now();
    await on.c.run("mesolite cluster recover --yes");
    await expectMembers(["c"], ["worker"]);
    await poll(() => on.laptop.attempt("mesolite scale /web 2 --force --no-wait")).toMatchObject({ status: 0 });
    printTime("From cluster recover to the first change", startedMs);
    await poll(healthyWebHosts).toEqual(ipsOf("c", "worker"));
    await poll(() => runningIds("/db")).toEqual(dbTasks);
  });

  step("a master that cluster recover left out misses a key rotation, and returns with every committed row", async () => {
    expect(await on.c.run("mesolite cluster rotate-keys --yes --ignore-frameworks")).toMatch(
      /are down.*\bb\b[^]*Rotated the keys/,
    );
    await powerOn(on.b);
    await on.b.setUp("join");
    await poll(() => healthyHosts("/shop/db")).toEqual(ipsOf("b"));
    await expectEveryRow();
    await expectPrivate();
  });

  step("init --restore on the database's own machine keeps its volume", async () => {
    const restore = await backUpFor("b");
    await whileOrdering(() => Promise.all([on.b.powerOff(), on.c.powerOff()]));
    await powerOn(on.b);
    await on.b.setUp(restore);
    expect(await on.b.run("mesolite user resume --all")).toContain("Still suspended: vera.");
    await expectMembers(["b"], ["worker"]);
    await expectEveryRow();
    await expectPrivate();
  });

  step("after the loss of all masters, init --restore rebuilds the cluster, and the agent returns with its volume", async () => {
    await provision(on.rescue);
    const restore = await backUpFor("rescue");
    await on.b.powerOff();

    const startedMs = Date.now();
    await on.rescue.setUp(restore);
    await on.rescue.run("mesolite user resume --all");
    // The hash of the first CA and the administrator's password still work.
    await logIn("admin", loginAt(addressOf("rescue")));
    await expectMembers(["rescue"], ["worker"]);
    await poll(() => runningIds("/db")).toEqual(dbTasks);
    printTime("From init --restore until the agent has returned", startedMs);

    await on.laptop.run("mesolite restart /db");
    await poll(() => on.laptop.run("mesolite logs /db")).toMatch(new RegExp(`started ${dbTasks[0]}\\n.*started `));
    await expectServed("worker", "rescue", "worker");
  });

  step("the rebuilt cluster restores the lost master's database from S3, and does not start one that has no backup", async () => {
    await expectEveryTransaction();
    await expectNoCorruption();
    expect(JSON.parse(await asAdmin("volumes /shop/db --json"))).toMatchObject([{ machine: "b" }]);
    expect(await runningIds("/shop/db")).toEqual([]);
  });
}
