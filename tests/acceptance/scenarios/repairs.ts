import { expect } from "vitest";
import { testNetwork } from "../../support/machines/cluster-machines.ts";
import {
  addressOf,
  asAdmin,
  expectMembers,
  healthyHosts,
  on,
  poll,
  powerOn,
  printTime,
  setUpPublic,
  status,
  step,
  warnings,
} from "../cluster.ts";
import { expectEveryRow, expectPrivate, whileOrdering } from "../shop.ts";
import { expectServed } from "../web.ts";

const machineIds = async (): Promise<string[]> => (await status()).machines.map(({ id }) => id).sort();

async function expectRepaired(): Promise<void> {
  await expectMembers(["a", "b", "c"]);
  await expectEveryRow();
  await expectPrivate();
  await expectServed("b", "a", "b", "c");
}

export function repairs(): void {
  step("PostgreSQL keeps every committed row through a power cut of all machines", async () => {
    const servers = [on.b, on.a, on.c];
    await whileOrdering(() => Promise.all(servers.map((machine) => machine.powerOff())));
    const startedMs = Date.now();
    await Promise.all(servers.map((machine) => powerOn(machine).then(() => machine.setUp("join"))));
    await expectRepaired();
    for (const machine of servers) expect(await machine.run(`ls ${machine.dir}`)).not.toContain("damaged");
    printTime("From power-on until all rows are verified", startedMs);
    await poll(warnings).toBe("");
  });

  step("PostgreSQL keeps every committed row when its machine returns with another address", async () => {
    const before = await machineIds();
    await whileOrdering(() => on.b.powerOff());
    await powerOn(on.b, `${testNetwork}.42`);
    await setUpPublic("b", "join");
    await expectRepaired();
    expect(await machineIds()).toEqual(before);
    expect(await asAdmin("context show")).toContain(addressOf("b"));
    expect(await healthyHosts("/shop/db")).toEqual([`${testNetwork}.42`]);
    await poll(warnings).toBe("");
  });

  step("cluster status reports a hung proxy", async () => {
    on.c.signal("proxy", "SIGSTOP");
    await poll(warnings).toMatch(/\bc\b.*proxy|proxy.*\bc\b/);
    expect(await asAdmin("cluster status || true")).not.toMatch(/^c .* ready\b/m);
    on.c.signal("proxy", "SIGCONT");
    await expectServed("c", "a", "b", "c");
  });

  step("a machine with damaged ZooKeeper data, agent checkpoint and settings repairs itself, and keeps its volume", async () => {
    await whileOrdering(() => on.b.powerOff());
    await powerOn(on.b);
    await on.b.run(`cd ${on.b.dir}; truncate --size=20 $(ls zookeeper/data/version-2/snapshot.*)
      shred --iterations=1 agent/meta/*.log private/machine.json`);
    await on.b.setUp("join");
    await expectRepaired();
    expect(await on.b.run(`ls ${on.b.dir}`)).toContain("zookeeper.damaged-");
    expect(await warnings()).toContain("repaired a damaged checkpoint");
  });
}
