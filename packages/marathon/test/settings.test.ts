/** Tests the effect of each Marathon flag that no other test covers. Flag parsing is done by the shell and is not tested here. */
import { describe, expect, it } from "vitest";
import { frameworkInfo, wantedRoles } from "../src/launch-queue/framework-info.ts";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

describe("a flag", () => {
  it("sets the framework identity that Marathon registers with", () => {
    const flags = { frameworkName: "f", mesosUser: "u", failoverTimeoutSeconds: 5, checkpoint: false, principal: "p" };
    const { state } = cluster(0, { ...flags, hostname: "h", webuiUrl: "http://w", mesosRole: "web" }).marathon;
    expect(frameworkInfo(state, wantedRoles(state))).toMatchObject({
      name: "f",
      user: "u",
      failover_timeout: 5,
      checkpoint: false,
      principal: "p",
      hostname: "h",
      webui_url: "http://w",
      roles: ["web"],
    });
  });

  it("limits the service port range, and reports when it is exhausted", () => {
    const c = cluster(0, { localPortMin: 500, localPortMax: 502 });
    const created = c.http("POST", "/v2/apps", sleepApp("/a", 1, { ports: [0, 0] }));
    expect(created.json.portDefinitions.map(({ port }: { port: number }) => port).toSorted()).toEqual([500, 501]);
    const refused = c.http("POST", "/v2/apps", sleepApp("/b", 1, { ports: [0] }));
    expect([refused.status, refused.text]).toEqual([
      422,
      expect.stringContaining("All ports in the range [500-502) are already"),
    ]);
  });

  it("limits the number of apps", () => {
    const c = cluster(0, { maxApps: 1 });
    expect(c.http("POST", "/v2/apps", sleepApp("/a")).status).toBe(201);
    const refused = c.http("POST", "/v2/apps", sleepApp("/b"));
    expect([refused.status, refused.text]).toEqual([422, expect.stringContaining("may only handle up to 1 Apps")]);
  });

  it("gives apps in new groups the role of their top-level group", () => {
    const c = cluster(0, { newGroupEnforceRole: "top" });
    expect(c.http("POST", "/v2/apps", sleepApp("/team/a")).json.role).toBe("team");
    expect(c.http("GET", "/v2/groups//team").json.enforceRole).toBe(true);
  });

  it("sets the default acceptedResourceRoles", () => {
    const accepted = (["any", "unreserved", "reserved"] as const).map((acceptedResourceRolesDefaultBehavior) => {
      const c = cluster(0, { mesosRole: "web", acceptedResourceRolesDefaultBehavior });
      return c.http("POST", "/v2/apps", sleepApp("/a")).json.acceptedResourceRoles;
    });
    expect(accepted).toEqual([undefined, ["*"], ["web"]]);
  });

  it("allows apps without GPUs on agents with GPUs", () => {
    const running = (["restricted", "unrestricted"] as const).map((gpuSchedulingBehavior) => {
      const c = cluster(1, { gpuSchedulingBehavior });
      c.agents[0] = { ...c.agents[0]!, gpus: 1 };
      c.http("POST", "/v2/apps", sleepApp("/a"));
      c.advance(10_000);
      return c.running().length;
    });
    expect(running).toEqual([0, 1]);
  });

  it("sets the default executor", () => {
    const c = cluster(1, { executor: "/opt/run" });
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(1000);
    expect(c.running()[0]?.info.executor?.command?.value).toContain("exec '/opt/run' sleep 1000");
  });

  it("limits the instances launched per offer", () => {
    const c = cluster(1, { maxInstancesPerOffer: 2 });
    c.http("POST", "/v2/apps", sleepApp("/a", 5));
    c.advance(60_000);
    const launches = c.calls.flatMap(({ accept }) => accept?.operations?.map(({ launch }) => launch?.task_infos?.length) ?? []);
    expect([launches.every((count) => count === undefined || count <= 2), c.running()]).toEqual([
      true,
      expect.objectContaining({ length: 5 }),
    ]);
  });

  it("sets how long an unusable offer is declined", () => {
    const c = cluster(1, { declineOfferDurationMs: 7000 });
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 100 }));
    c.advance(1000);
    expect(c.calls.find(({ type }) => type === "DECLINE")?.decline?.filters?.refuse_seconds).toBe(7);
  });

  it("disables offer suppression while there is nothing to launch", () => {
    const suppressed = [true, false].map((suppressOffers) => {
      const c = cluster(1, { suppressOffers });
      c.http("POST", "/v2/apps", sleepApp("/a"));
      c.advance(30_000);
      return c.calls.some(({ type }) => type === "SUPPRESS");
    });
    expect(suppressed).toEqual([true, false]);
  });

  it("sets when unconfirmed launches release their launch tokens", () => {
    const c = cluster(1, { launchTokens: 1, launchTokenRefreshIntervalMs: 3000 });
    c.outcome = () => ["TASK_STAGING"];
    c.http("POST", "/v2/apps", sleepApp("/a", 3));
    c.advance(1000);
    expect(c.tasks.size).toBe(1);
    c.advance(20_000);
    expect(c.tasks.size).toBe(3);
  });

  it("sets the task reconciliation interval", () => {
    const c = cluster(1, { reconciliationInitialDelayMs: 1000, reconciliationIntervalMs: 4000 });
    const before = c.calls.filter(({ type }) => type === "RECONCILE").length;
    c.advance(10_000); // At 1, 5 and 9 seconds.
    expect(c.calls.filter(({ type, reconcile }) => type === "RECONCILE" && !reconcile?.tasks?.length).length - before).toBe(3);
  });

  it("sets the retry interval for kills that have no effect", () => {
    const c = cluster(1, { killRetryTimeoutMs: 2000 });
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(60_000);
    c.obeysKills = false;
    c.http("DELETE", "/v2/apps//a");
    c.advance(5000);
    expect(c.calls.filter(({ type }) => type === "KILL")).toHaveLength(3);
  });

  it("sets how long before its maintenance an agent stops receiving tasks", () => {
    const inAMinute = { start: { nanoseconds: (cluster(0).nowMs + 60_000) * 1e6 } };
    const runs = [{ drainingSeconds: 0 }, { drainingSeconds: 120 }, { drainingSeconds: 120, maintenanceMode: false }].map(
      (config) => {
        const c = cluster(1, config);
        const [agent] = c.agents;
        c.agents[0] = { ...agent!, more: { unavailability: inAMinute } };
        c.http("POST", "/v2/apps", sleepApp("/a"));
        c.advance(10_000);
        return c.running().length;
      },
    );
    expect(runs).toEqual([1, 0, 1]);
  });

  it("sets the intervals of the periodic scale and expunge checks", () => {
    const every = (ms: number) => ({
      scaleAppsInitialDelayMs: ms,
      scaleAppsIntervalMs: ms,
      taskLostExpungeInitialDelayMs: ms,
      taskLostExpungeIntervalMs: ms,
    });
    const looks = [5000, 1000].map((ms) => {
      const c = cluster(0, every(ms));
      const kinds: string[] = [];
      c.afterTimer = (event) => void (event.kind === "timer" && kinds.push(event.timer.kind));
      c.advance(10_000);
      return [kinds.filter((kind) => kind === "scaleCheck").length, kinds.filter((kind) => kind === "unreachableCheck").length];
    });
    expect(looks).toEqual([
      [2, 2],
      [10, 10],
    ]);
  });
});
