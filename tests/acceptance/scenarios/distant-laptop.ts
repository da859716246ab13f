import { expect } from "vitest";
import { publicAddressOf } from "../../support/machines/hosts.ts";
import { applyLines, asAdmin, logIn, on, poll, step, waitMs, welcome } from "../cluster.ts";

const app = {
  id: "/far",
  cmd: "echo hello | tee index.html; exec python3 -m http.server $PORT0",
  cpus: 0.1,
  mem: 64,
  constraints: [["machine", "IS", "c"]],
  healthChecks: [{ protocol: "HTTP", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 0 }],
  expose: { host: "*", path: "/index.html" },
};

/** Needs the masters a, b and c. It must be the last scenario, because the laptop stays behind NAT and machine b stays off. */
export function distantLaptop(): void {
  step("a laptop behind NAT logs in at a public address, and deploys an app", async () => {
    on.laptop.host.moveBehindNat([80, 8443]);
    const address = publicAddressOf(on.b.ip);
    await logIn(`${welcome.login.replace(on.a.ip, address)} --name admin`, "admin", welcome.password);
    expect(await on.laptop.run(applyLines(app))).toContain(`/far is at http://${address}/index.html`);
    await poll(() => on.laptop.run(`curl -fs http://${address}/index.html`)).toBe("hello\n");
  });

  step("every kind of command works through that one port", async () => {
    expect(await asAdmin("exec /far -- cat index.html")).toBe("hello\n");
    expect(await asAdmin("cp /far:index.html copy; cat copy")).toContain("hello");
    expect(await asAdmin("logs /far")).toContain("hello");
    expect(await on.laptop.json("mesolite agents --json")).toHaveLength(3);
    expect(await asAdmin("doctor")).toContain("the cluster API on 3 machines");
    const forward = on.laptop.start("exec mesolite port-forward /far 9000:default");
    await forward.waitForOutput("Forwarding 127.0.0.1:9000", waitMs);
    expect(await on.laptop.run("curl -fsS http://127.0.0.1:9000")).toBe("hello\n");
    await forward.stop();
  });

  step("the laptop fails over to the public address of another master", async () => {
    const address = publicAddressOf(on.a.ip);
    await asAdmin(`cluster public-address a ${address}`);
    await poll(() => on.a.run("ss -Hltn sport = :8443")).toContain("0.0.0.0:8443");
    await poll(() => asAdmin("services /far")).toContain(`http://${address}/index.html`);
    await on.b.powerOff();
    await poll(() => asAdmin("exec /far -- cat index.html")).toContain("hello\n");
  });
}
