import { expect } from "vitest";
import { addUser, applyLines, asAdmin, on, poll, step } from "../cluster.ts";
import { expectPrivate, sql } from "../shop.ts";

export function access(): void {
  step("doctor finds nothing open, and the daemons reject requests without credentials", async () => {
    expect(await asAdmin("doctor")).toContain("Containers reach DNS and virtual IPs on 3 machines");
    const urls = ["5050/state", "5051/state", "8443/v2/apps", "8444/v2/cluster/status"].map(
      (path) => `https://${on.a.ip}:${path}`,
    );
    on.neighbour.write("ca.pem", await asAdmin("context show --ca"));
    const codes = await on.neighbour.run(
      `for url in ${urls.join(" ")}; do curl -sS --cacert ca.pem -o /dev/null -w '%{http_code} ' $url; done`,
    );
    expect(codes).toBe("401 401 401 401 ");
  });

  step("a new deployer and a new viewer get their permissions without a restart", async () => {
    await addUser("bob", "--role deployer --group /blog");
    await addUser("vera", "--role viewer");
    const feed = { id: "/blog/feed", cmd: "exec sleep 100000", user: "nobody", cpus: 0.1, mem: 32 };
    await on.laptop.run(applyLines(feed, "--context bob"));
    expect(await on.laptop.run("mesolite versions /blog/feed --context vera")).toMatch(/\bbob\b/);
    const denied = { status: 1, output: expect.stringMatching(/not authorized/) };
    expect(await on.laptop.attempt(applyLines({ ...feed, id: "/other" }, "--context bob"))).toEqual(denied);
    expect(await on.laptop.attempt("mesolite scale /blog/feed 2 --context vera")).toEqual(denied);
    await on.laptop.run("mesolite remove /blog/feed --context bob");
  });

  step("the databases stay closed to the neighbour while the host's firewall is off", async () => {
    await on.b.run("ufw disable");
    await expectPrivate();
    await on.b.run("ufw --force enable");
    await poll(() => sql("select 1")).toBe("1");
  });
}
