import { expect } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { fillLogin, openBrowserOn, useTerminal } from "../../ui/pages.ts";
import {
  addressOf,
  applyLines,
  asAdmin,
  asDeployer,
  expectMembers,
  healthyHosts,
  joinToken,
  type Name,
  on,
  poll,
  provision,
  status,
  step,
  waitMs,
  welcome,
} from "../cluster.ts";
import { addWebhook, dumpJob, messages, typesAbout } from "../notifications.ts";
import { expectServed, requestsOf, startLoad } from "../web.ts";

const shopHosts = (): Promise<string[]> => healthyHosts("/shop/web");

/** Restarts the leading daemon at least once, and until the one on machine a leads. */
async function failOverToA(daemon: "master" | "marathon"): Promise<void> {
  const leader = async (): Promise<Name | undefined> => (await status())[`${daemon}Leader`] as Name | undefined;
  let current = await eventually(`the ${daemon} has a leader`, leader, waitMs);
  for (let count = 0; count === 0 || (current !== "a" && count < 6); count++) {
    const previous = current;
    on[previous].signal(daemon, "SIGTERM");
    current = await eventually(`the ${daemon} fails over`, () => leader().then((name) => name !== previous && name), waitMs);
  }
  expect(current).toBe("a");
}

/** Adds the agent machine `worker`, and leaves both leaders on machine a. */
export function operations(): void {
  step("a revoked token is rejected", async () => {
    await provision(on.worker);
    await asAdmin(`join-token revoke ${welcome.agentToken}`);
    await expect(on.worker.setUp(`join ${welcome.agentToken}`)).rejects.toThrow(/Exit status 1 [^]*revoked/);
    expect((await status()).machines).toHaveLength(3);
  });

  step("under load, nginx scales up and moves to a new machine, and no request fails", async () => {
    const load = await startLoad("shop.test", "a", "b", "c");
    try {
      await poll(shopHosts).toHaveLength(4);
      expect(await asDeployer("explain /shop/web")).toMatch(/^\s*Autoscaling/m);
      await asDeployer("apply compose.yaml");
      expect(await shopHosts()).toHaveLength(4);

      await on.worker.setUp(`join ${await joinToken("agent")}`);
      await poll(() => asAdmin("rebalance /shop/web --dry-run")).toContain("-> worker");
      await asAdmin("rebalance /shop/web --yes");
      expect(await shopHosts()).toContain(on.worker.ip);
      expect(await asAdmin("rebalance /shop/web --dry-run")).toContain("Nothing to move");
    } finally {
      await load.stop();
    }
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
  });

  step("the new machine serves apps, and nginx scales down without load", async () => {
    await expectMembers(["a", "b", "c"], ["worker"]);
    await expectServed("worker", "a", "b", "c");
    await poll(shopHosts).toHaveLength(1);
  });

  step("a failed job is reported with its cause, and without its log", async () => {
    await addWebhook();
    await on.laptop.run(`${applyLines(dumpJob(3))}\nmesolite job run ops.dump || true`);
    await poll(() => typesAbout("ops.dump")).toEqual(["problem"]);
    const message = messages.find(({ subject }) => subject === "ops.dump");
    expect(message).toMatchObject({
      kind: "jobFailed",
      team: "ops",
      fix: expect.stringContaining("find out why the program exits"),
      cause: expect.stringContaining("status 3"),
      link: expect.toBeOneOf((["a", "b", "c"] as const).map((name) => `https://${addressOf(name)}:8443/ui/#/jobs/ops.dump`)),
    });
    expect(JSON.stringify(message)).not.toContain("42-private");
  });

  step("a browser's login, and the history and the log of a crash, survive a failover of the master and Marathon", async () => {
    await using browser = await openBrowserOn(on.laptop);
    await browser.page.goto(`https://${addressOf("b")}:8443`);
    await fillLogin(browser.page, "admin", welcome.password);
    await useTerminal(browser.page, "/web");
    await asDeployer("exec /shop/cache -- redis-cli debug segfault || true");
    await poll(() => asDeployer("history /shop/cache")).toMatch(/status 139|segmentation/i);
    await poll(() => asDeployer("exec /shop/cache -- redis-cli ping")).toBe("PONG\n");
    await failOverToA("master");
    await failOverToA("marathon");
    await poll(() => asDeployer("history /shop/cache")).toMatch(/status 139|segmentation/i);
    await poll(() => asDeployer("logs /shop/cache --previous --timestamps")).toMatch(/^\d{4}-\d\d-\d\dT\S+ .*REDIS BUG REPORT/m);
    await poll(() => on.laptop.run(`curl -ksSfu admin:${welcome.password} https://${addressOf("b")}:8443/mesos/health`)).toBe("");
    await useTerminal(browser.page, "/web");
    expect(browser.page.url()).toContain(`${addressOf("b")}:8443/ui/`);
  });
}
