// @module-tag slow
// Runs real servers on loopback addresses.
import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { defaultPorts } from "@mesolite/membership";
import { makeCa } from "@mesolite/net/make-certificates";
import { creatorAcl, ZooKeeper } from "@mesolite/zookeeper";
import { need } from "../../../../tests/support/needs.ts";
import type { ProcessSpec } from "../components/process-spec.ts";
import { layoutOf } from "../machine/layout.ts";
import type { Master } from "./ensemble-plan.ts";
import { zooKeeperLogin } from "./logins.ts";
import { ManagedZooKeeper } from "./managed-zookeeper.ts";

const validity = { from: new Date(Date.now() - 60_000), until: new Date(Date.now() + 86_400_000), keyType: "ec" } as const;
const keys = {
  ca: makeCa({ name: "cluster", ...validity }),
  quorumCa: makeCa({ name: "quorum", ...validity }),
  rootKey: randomBytes(32).toString("base64"),
};
const tls = () => ({ ca: keys.ca.certificate });
const ports = { ...defaultPorts, zookeeper: 12_281, zookeeperQuorum: 12_888, zookeeperElection: 13_888 };
const plainPort = 12_181;

/** The part of a member daemon that runs ZooKeeper. */
class TestMaster {
  readonly record: Master;
  readonly layout;
  readonly zookeeper: ManagedZooKeeper;
  output = "";
  starts = 0;
  #running: { readonly spec: ProcessSpec; readonly child: ChildProcess } | undefined;

  constructor(dir: string, zookeeperId: number, ip: string) {
    this.record = { ip, ports, zookeeperId, state: "member" };
    this.layout = layoutOf(join(dir, String(zookeeperId)));
    const write = (line: string): void => void (this.output += `${line}\n`);
    const config = { ...this.record, name: `m${zookeeperId}`, flags: { zookeeper: [`--plain_port=${plainPort}`] } };
    const log = { debug: write, info: write, warn: write, error: write };
    this.zookeeper = new ManagedZooKeeper({ layout: this.layout, config, keys, log });
  }

  async ensure(masters: readonly Master[]): Promise<void> {
    const spec = await this.zookeeper.prepare(masters);
    if (isDeepStrictEqual(spec, this.#running?.spec)) return;
    await this.kill();
    const child = spawn(spec.command, spec.args, { env: spec.env, stdio: ["ignore", "ignore", "pipe"] });
    child.stderr.on("data", (chunk) => (this.output += String(chunk)));
    this.#running = { spec, child };
    this.starts += 1;
  }

  async kill(): Promise<void> {
    const child = this.#running?.child;
    this.#running = undefined;
    if (child?.exitCode === null && child.kill("SIGKILL")) await once(child, "exit");
  }
}

test(
  "an ensemble grows, replaces a dead server, refills a wiped one and recovers from one",
  { timeout: 300_000 },
  async (context) => {
    need(context, "zookeeper");
    const dir = mkdtempSync(join(tmpdir(), "mesolite-managed-zk-"));
    const subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
    const master = (id: number, host: number) => new TestMaster(dir, id, `${subnet}.${host}`);
    const [first, second, third, replacement, last] = [master(1, 1), master(2, 2), master(3, 3), master(4, 1), master(5, 5)];
    const all = [first, second, third, replacement, last];
    const clients: ZooKeeper[] = [];
    onTestFinished(async ({ task }) => {
      await Promise.all(clients.map((client) => client.detach()));
      await Promise.all(all.map((each) => each.kill()));
      if (task.result?.state === "fail") for (const each of all) console.log(each.record.zookeeperId, each.output.slice(-4000));
      rmSync(dir, { recursive: true, force: true });
    });

    let machines: Master[] = [];
    /** Runs the member daemons' loop on the `running` masters until they have these voters. */
    const settle = async (running: readonly TestMaster[], voters: readonly number[]): Promise<void> => {
      const round = async (each: TestMaster) => {
        await each.ensure(machines);
        const isSettled = await each.zookeeper.reconcile(() => Promise.resolve({ machines, nextZooKeeperId: 6 }));
        const status = await each.zookeeper.status();
        return { isSettled, isUp: status.state !== "down", voters: status.voters };
      };
      const expected = running.map(() => ({ isSettled: true, isUp: true, voters }));
      await expect.poll(() => Promise.all(running.map(round)), { interval: 500, timeout: 90_000 }).toEqual(expected);
    };
    const connect = (to: TestMaster, login?: string): ZooKeeper => {
      const servers = [{ host: to.record.ip, port: login ? ports.zookeeper : plainPort }];
      const options = { tls: login ? tls : undefined, sessionTimeoutMs: 60_000 };
      clients.push(new ZooKeeper({ servers, path: "/", credentials: login }, options));
      return clients.at(-1)!;
    };
    const expectProtectedData = async (on: TestMaster): Promise<void> => {
      const anonymous = connect(on);
      expect(await anonymous.getChildren("/")).toContain("kept");
      const { servers } = await anonymous.getConfig();
      await expect(anonymous.create("/other")).rejects.toMatchObject({ code: "NoAuth" });
      await expect(anonymous.create("/zookeeper/other")).rejects.toMatchObject({ code: "NoAuth" });
      await expect(anonymous.delete("/kept")).rejects.toMatchObject({ code: "NoAuth" });
      await expect(anonymous.reconfig(servers)).rejects.toMatchObject({ code: "NoAuth" });
      await anonymous.close();
    };

    // The first server.
    mkdirSync(dirname(first.layout.seed), { recursive: true });
    writeFileSync(first.layout.seed, "{}");
    machines = [first.record];
    await settle([first], [1]);
    const client = connect(first, zooKeeperLogin(keys));
    await client.create("/kept", undefined, { acl: creatorAcl });
    await client.create("/session", undefined, { acl: creatorAcl, mode: "ephemeral" });
    rmSync(first.layout.seed);
    await expectProtectedData(first);

    // Two servers join concurrently. They get no vote until their joins are complete, and one restarts in the meantime.
    machines = [first.record, { ...second.record, state: "joining" }, { ...third.record, state: "joining" }];
    await settle([first, second, third], [1]);
    expect((await second.zookeeper.status()).state).toBe("observer");
    await third.kill();
    await settle([first, second, third], [1]);
    machines = [first.record, second.record, third.record];
    await settle([first, second, third], [1, 2, 3]);
    expect([first.starts, second.starts, third.starts]).toEqual([1, 1, 2]);

    // The first server dies. A client that has learned the new addresses keeps its session.
    client.setServers([second, third].map(({ record }) => ({ host: record.ip, port: ports.zookeeper })));
    await first.kill();
    await expect.poll(() => client.exists("/session").catch(() => undefined)).toBeDefined();
    await client.close();

    machines = [second.record, third.record, replacement.record];
    await settle([second, third, replacement], [2, 3, 4]);
    await expectProtectedData(replacement);

    // A voter loses its directory.
    await third.kill();
    rmSync(third.layout.workDir("zookeeper"), { recursive: true });
    await settle([second, third, replacement], [2, 3, 4]);
    await expectProtectedData(third);

    // Only one server survives.
    await Promise.all(all.map((each) => each.kill()));
    const copy = await replacement.zookeeper.recover();
    expect(existsSync(join(copy, "data", "version-2", "currentEpoch"))).toBe(true);
    const machinesBeforeRecovery = machines;
    machines = [replacement.record];
    // A server of the old ensemble starts at the same time, and is treated as a server without a vote.
    await second.ensure(machinesBeforeRecovery);
    await settle([replacement], [4]);
    await expect.poll(() => second.zookeeper.status(), { interval: 500 }).toEqual({ state: "observer", voters: [4] });
    await connect(replacement, zooKeeperLogin(keys)).create("/after", undefined, { acl: creatorAcl });
    await expectProtectedData(replacement);

    // The leader hands over to a new server and leaves.
    await second.kill();
    machines = [replacement.record, last.record];
    await settle([replacement, last], [4, 5]);
    machines = [last.record];
    await settle([replacement, last], [5]);
    await replacement.kill();

    // The third server knows none of the current voters, and still finds them.
    await settle([third], [5]);
    await expectProtectedData(third);
  },
);
