/** What each of Marathon's flags changes, as far as no other test shows it. The shell reads the flags; here is what they do. */
import { describe, expect, it } from "vitest";
import { frameworkInfo, wantedRoles } from "../src/launch-queue/framework-info.ts";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

describe("a flag", () => {
  it("says as whom Marathon registers", () => {
    const told = { frameworkName: "f", mesosUser: "u", failoverTimeoutSeconds: 5, checkpoint: false, principal: "p" };
    const { state } = cluster(0, { ...told, hostname: "h", webuiUrl: "http://w", mesosRole: "web" }).marathon;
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

  it("bounds the service ports, and says when none is left", () => {
    const c = cluster(0, { localPortMin: 500, localPortMax: 502 });
    const created = c.http("POST", "/v2/apps", sleepApp("/a", 1, { ports: [0, 0] }));
    expect(created.json.portDefinitions.map(({ port }: { port: number }) => port).toSorted()).toEqual([500, 501]);
    const refused = c.http("POST", "/v2/apps", sleepApp("/b", 1, { ports: [0] }));
    expect([refused.status, refused.text]).toEqual([
      422,
      expect.stringContaining("All ports in the range [500-502) are already"),
    ]);
  });

  it("bounds the apps", () => {
    const c = cluster(0, { maxApps: 1 });
    expect(c.http("POST", "/v2/apps", sleepApp("/a")).status).toBe(201);
    const refused = c.http("POST", "/v2/apps", sleepApp("/b"));
    expect([refused.status, refused.text]).toEqual([422, expect.stringContaining("may only handle up to 1 Apps")]);
  });

  it("gives apps the role of their top-level group, where groups are new", () => {
    const c = cluster(0, { newGroupEnforceRole: "top" });
    expect(c.http("POST", "/v2/apps", sleepApp("/team/a")).json.role).toBe("team");
    expect(c.http("GET", "/v2/groups//team").json.enforceRole).toBe(true);
  });

  it("says what apps accept that don't say it", () => {
    const accepted = (["any", "unreserved", "reserved"] as const).map((acceptedResourceRolesDefaultBehavior) => {
      const c = cluster(0, { mesosRole: "web", acceptedResourceRolesDefaultBehavior });
      return c.http("POST", "/v2/apps", sleepApp("/a")).json.acceptedResourceRoles;
    });
    expect(accepted).toEqual([undefined, ["*"], ["web"]]);
  });

  it("opens agents with graphics cards to apps without", () => {
    const running = (["restricted", "unrestricted"] as const).map((gpuSchedulingBehavior) => {
      const c = cluster(1, { gpuSchedulingBehavior });
      c.agents[0] = { ...c.agents[0]!, gpus: 1 };
      c.http("POST", "/v2/apps", sleepApp("/a"));
      c.advance(10_000);
      return c.running().length;
    });
    expect(running).toEqual([0, 1]);
  });

  it("names the executor of apps that have none", () => {
    const c = cluster(1, { executor: "/opt/run" });
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(1000);
    expect(c.running()[0]?.info.executor?.command?.value).toContain("exec '/opt/run' sleep 1000");
  });

  it("says how many instances one offer starts", () => {
    const c = cluster(1, { maxInstancesPerOffer: 2 });
    c.http("POST", "/v2/apps", sleepApp("/a", 5));
    c.advance(60_000);
    const launches = c.calls.flatMap(({ accept }) => accept?.operations?.map(({ launch }) => launch?.task_infos?.length) ?? []);
    expect([launches.every((count) => count === undefined || count <= 2), c.running()]).toEqual([
      true,
      expect.objectContaining({ length: 5 }),
    ]);
  });

  it("says for how long an offer stays away that is of no use", () => {
    const c = cluster(1, { declineOfferDurationMs: 7000 });
    c.http("POST", "/v2/apps", sleepApp("/big", 1, { cpus: 100 }));
    c.advance(1000);
    expect(c.calls.find(({ type }) => type === "DECLINE")?.decline?.filters?.refuse_seconds).toBe(7);
  });

  it("keeps offers coming while nothing is to be launched", () => {
    const suppressed = [true, false].map((suppressOffers) => {
      const c = cluster(1, { suppressOffers });
      c.http("POST", "/v2/apps", sleepApp("/a"));
      c.advance(30_000);
      return c.calls.some(({ type }) => type === "SUPPRESS");
    });
    expect(suppressed).toEqual([true, false]);
  });

  it("says when launches that nobody has heard of give their tokens back", () => {
    const c = cluster(1, { launchTokens: 1, launchTokenRefreshIntervalMs: 3000 });
    c.outcome = () => ["TASK_STAGING"];
    c.http("POST", "/v2/apps", sleepApp("/a", 3));
    c.advance(1000);
    expect(c.tasks.size).toBe(1);
    c.advance(20_000);
    expect(c.tasks.size).toBe(3);
  });

  it("says how often Mesos is asked which tasks there are", () => {
    const c = cluster(1, { reconciliationInitialDelayMs: 1000, reconciliationIntervalMs: 4000 });
    const before = c.calls.filter(({ type }) => type === "RECONCILE").length;
    c.advance(10_000); // At 1, 5 and 9 seconds.
    expect(c.calls.filter(({ type, reconcile }) => type === "RECONCILE" && !reconcile?.tasks?.length).length - before).toBe(3);
  });

  it("says how often a kill is repeated that ends nothing", () => {
    const c = cluster(1, { killRetryTimeoutMs: 2000 });
    c.http("POST", "/v2/apps", sleepApp("/a"));
    c.advance(60_000);
    c.obeysKills = false;
    c.http("DELETE", "/v2/apps//a");
    c.advance(5000);
    expect(c.calls.filter(({ type }) => type === "KILL")).toHaveLength(3);
  });

  it("says for how long an agent takes nothing before its maintenance", () => {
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

  it("says how often things are looked at that should have happened by themselves", () => {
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
