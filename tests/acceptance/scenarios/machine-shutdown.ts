import { expect } from "vitest";
import { applyLines, asAdmin, on, poll, powerOn, runningTasks, step } from "../cluster.ts";
import { requestsOf, startLoad } from "../web.ts";

/** Every response is still in progress for a second, and SIGTERM ends the server immediately. */
const server = `require("http").createServer((_, response) => {
  response.write("slow");
  setTimeout(() => response.end(), 1000);
}).listen(process.env.PORT0)`;

/** Reboots the machine `partner`. tests/debian/deb.sh covers systemd's part. */
export function machineShutdown(): void {
  step("a machine that shuts down leaves the load balancers first, and its tasks return without a crash", async () => {
    const app = {
      id: "/slow",
      cmd: `exec /run/npm/bin/node -e '${server}'`,
      instances: 2,
      cpus: 0.01,
      mem: 64,
      constraints: [["hostname", "UNIQUE"]],
      healthChecks: [{ protocol: "TCP", intervalSeconds: 2, timeoutSeconds: 1 }],
      expose: { host: "slow.test" },
    };
    await on.laptop.run(applyLines(app));
    const load = await startLoad("slow.test", "solo");
    try {
      on.partner.signal("member", "SIGPWR");
      expect(await on.partner.member?.exited(120_000)).toBe(0);
      expect(await on.partner.run("docker ps --quiet; pgrep -f 'creat[e]Server' || true; sync -f /var/lib/mesolite")).toBe("");
      await on.partner.powerOff();
      await powerOn(on.partner);
    } finally {
      await load.stop();
    }
    expect(requestsOf(load).filter(({ outcome }) => outcome !== "200")).toEqual([]);
    await on.partner.setUp("join");
    await poll(() => runningTasks(app.id)).toHaveLength(2);
    const history = await asAdmin(`history ${app.id}`);
    expect(history).toContain("The machine is shutting down");
    expect(history).not.toMatch(/failed|crash/i);
    await asAdmin(`remove ${app.id} --yes`);
  });
}
