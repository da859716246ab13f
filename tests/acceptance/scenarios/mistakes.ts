import { expect } from "vitest";
import { applyLines, asDeployer, expectMembers, on, poll, runningIds, step } from "../cluster.ts";
import { unixUser } from "../images.ts";
import { composeFile, expectEveryRow, whileOrdering } from "../shop.ts";

const app = { cmd: "exec sleep 100000", user: unixUser, cpus: 0.1, mem: 64 };

/** A deployer's mistakes must harm neither the database nor the cluster. */
export function mistakes(): void {
  step("apply refuses a version of the database that cannot run", async () => {
    const before = await runningIds("/shop/db");
    const moved = composeFile.replace("[machine, IS, b]", "[machine, IS, c]");
    const renamed = composeFile.replace("[machine, IS, b]", "[machine, IS, typo]").replace("  db:", "  postgres:");
    for (const file of [moved, renamed]) {
      on.laptop.write("changed.yaml", file);
      const result = await on.laptop.attempt("mesolite apply changed.yaml --context ann --timeout 20secs");
      expect(result).toEqual({ status: 1, output: expect.stringMatching(/--force[^]*Nothing was changed/) });
    }
    expect(await runningIds("/shop/db")).toEqual(before);
  });

  step("an app cannot publish the port of a daemon", async () => {
    for (const listenPort of [8443, 5051, 2281, 22]) {
      const result = await on.laptop.attempt(applyLines({ ...app, id: "/shop/port", expose: { listenPort } }, "--context ann"));
      expect(result).toEqual({ status: 1, output: expect.stringContaining(`${listenPort} is reserved`) });
    }
    expect(await asDeployer("apps")).not.toContain("/shop/port");
  });

  step("a task that fills the disk of the database's machine is stopped, and PostgreSQL keeps running", async () => {
    const before = await runningIds("/shop/db");
    const cmd = "for n in $(seq 200); do fallocate -l $((n < 11 ? 600 : 40))M junk$n; sleep 0.5; done; sleep 100000";
    const hog = { ...app, id: "/shop/hog", cmd, constraints: [["machine", "IS", "b"]], backoffSeconds: 300 };
    await whileOrdering(async () => {
      await on.laptop.run(applyLines(hog, "--context ann --no-wait"));
      await poll(() => asDeployer("history /shop/hog")).toMatch(/disk/i);
    });
    await asDeployer("remove /shop/hog --force");
    await expectMembers(["a", "b", "c"]);
    await expectEveryRow();
    expect(await runningIds("/shop/db")).toEqual(before);
    await on.b.run(`find ${on.b.dir} -name 'junk*' -delete`);
  });
}
