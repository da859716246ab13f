import { expect } from "vitest";
import type { on } from "./cluster.ts";

/** Checks the IDs of a master's proxy and ZooKeeper processes, and that those IDs can read no keys and no file of the other. */
export async function expectDaemonsWithoutRoot(machine: typeof on.a): Promise<void> {
  for (const [name, id, others] of [
    ["proxy", 2_200_000_001, "zookeeper/quorum.pem"],
    ["zookeeper", 2_200_000_002, "proxy/services.jsonl run/proxy/*"],
  ] as const) {
    const status = await machine.run(`cat /proc/$(cut -d' ' -f1 ${machine.dir}/run/${name}.pid)/status`);
    expect(status).toMatch(new RegExp(`^Uid:(\\t${id}){4}\\nGid:(\\t${id}){4}$`, "m"));
    const asDaemon = `setpriv --reuid=${id} --regid=${id} --clear-groups`;
    const list = `for file in ca.pem private/* config/* ${others}; do if ${asDaemon} test -r $file; then echo $file; fi; done`;
    expect((await machine.run(`cd ${machine.dir}; ${list}`)).trim()).toBe("ca.pem");
  }
}
