// Tests a master and a Marathon against a ZooKeeper that is slow, or that fails while a leadership term begins or ends.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { marathonOptionsFromFlags, startMarathon } from "@mesolite/marathon-server";
import { masterOptionsFromFlags, startMaster } from "@mesolite/master-server";
import { createLogger, parseMarathonFlags, parseStoutFlags } from "@mesolite/runtime";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import type { Daemon } from "@mesolite/service";
import { ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper, type RequestFault } from "@mesolite/zookeeper/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";

const input = { env: {}, readFile: (): string => "", version: "1" };
type Logger = ReturnType<typeof createLogger>;

interface Kind {
  readonly name: string;
  /** The ZooKeeper node of the election. */
  readonly group: string;
  /** An endpoint that returns 200 only while the daemon leads. */
  readonly endpoint: string;
  start(zk: string, log: Logger): Promise<Daemon>;
}

const kinds: readonly Kind[] = [
  {
    name: "master",
    group: "/mesos",
    endpoint: "/state",
    start: async (zk, log) => {
      const workDir = mkdtempSync(join(tmpdir(), "mesolite-master-"));
      onTestFinished(() => rmSync(workDir, { recursive: true }));
      const argv = [
        "--ip=127.0.0.1",
        "--hostname=127.0.0.1",
        "--port=0",
        `--zk=${zk}/mesos`,
        "--quorum=1",
        `--work_dir=${workDir}`,
      ];
      const outcome = parseStoutFlags({ ...input, program: "mesos-master", specs: masterFlags, argv });
      if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
      return startMaster(await masterOptionsFromFlags(outcome.flags, log));
    },
  },
  {
    name: "Marathon",
    group: "/marathon/leader",
    endpoint: "/v2/apps",
    start: (zk, log) => {
      const argv = [
        "--hostname=127.0.0.1",
        "--http_address=127.0.0.1",
        "--http_port=0",
        `--master=${zk}/mesos`,
        `--zk=${zk}/marathon`,
      ];
      const outcome = parseMarathonFlags({ ...input, program: "marathon", specs: marathonFlags, argv });
      if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
      return startMarathon(marathonOptionsFromFlags(outcome.flags, log));
    },
  },
];

async function startServer(): Promise<FakeZooKeeper> {
  const server = await FakeZooKeeper.start();
  onTestFinished(() => server.stop());
  return server;
}

/** Starts a daemon. `leads` resolves when it leads, and rejects if it exits first. */
async function run(kind: Kind, server: FakeZooKeeper): Promise<{ leads(): Promise<void>; demotions(): number }> {
  const log = createLogger({ program: kind.name, quiet: true });
  const warn = vi.spyOn(log, "warn");
  // The client pauses only after every listed server has failed, so a longer list makes reconnecting faster.
  const daemon = await kind.start(`zk://${Array.from({ length: 8 }, () => server.connectString).join()}`, log);
  onTestFinished(() => daemon.stop());
  const responds = async (): Promise<void> => {
    expect((await fetch(daemon.url + kind.endpoint, { redirect: "manual" })).status).toBe(200);
  };
  return {
    leads: async () => expect(await Promise.race([daemon.failed, vi.waitFor(responds, { timeout: 50_000 })])).toBeUndefined(),
    demotions: () => warn.mock.calls.filter(([line]) => line.includes("no longer the leader")).length,
  };
}

describe.each(kinds)("$name", (kind) => {
  const faults: readonly RequestFault[] = ["requestLost", "responseLost", "sessionExpired", "serverError"];

  test.each(faults)("leads, steps down and leads again although each kind of request fails once: %s", async (fault) => {
    const server = await startServer();
    const operator = new ZooKeeper(`zk://${server.connectString}`);
    onTestFinished(() => operator.close());
    const failed = new Set<string>();
    let isDeposing = false;
    server.onRequest = (operation) => {
      // A real server would expire a session that can't be closed; this one never does.
      if (operation.kind === "closeSession") return undefined;
      if (isDeposing && operation.kind === "delete") {
        isDeposing = false;
        return undefined;
      }
      // All buckets count as one path, and so do all candidates.
      const path = "path" in operation ? operation.path.replace(/\/[0-9a-f]{2}(\/.*)?$|\d{10}$/, "*") : "";
      // A server error costs a pause of one second, so it is injected once per operation instead of once per path.
      const step = fault === "serverError" ? operation.kind : `${operation.kind} ${path}`;
      if (failed.has(step)) return undefined;
      failed.add(step);
      return fault;
    };
    const daemon = await run(kind, server);
    await daemon.leads();
    expect(failed.size).toBeGreaterThan(4);

    const demotions = daemon.demotions();
    for (const step of failed)
      if (step === "sync" || (step.includes(kind.group) && !step.includes("registry"))) failed.delete(step);
    isDeposing = true;
    await operator.delete(`${kind.group}/${server.tree.childrenOf(kind.group).find((name) => /\d{10}$/.test(name))}`);
    await vi.waitFor(() => expect(daemon.demotions()).toBeGreaterThan(demotions));
    await daemon.leads();
  });

  test("recovers on a slow ZooKeeper without queueing more than its pings can wait for", async () => {
    const server = await startServer();
    server.frameDelayMs = 6;
    const daemon = await run(kind, server);
    await daemon.leads();
    expect(daemon.demotions()).toBe(0);
    expect(server.maxBacklog * server.frameDelayMs).toBeLessThan(1_000);
  });
});
