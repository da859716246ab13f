import {
  addressOf,
  addUser,
  applyLines,
  asDeployer,
  createCluster,
  expectMembers,
  on,
  poll,
  printTime,
  provision,
  step,
} from "../cluster.ts";
import { unixUser } from "../images.ts";
import { addBatch, composeFile, sql, whileOrdering } from "../shop.ts";
import { expectServed, web } from "../web.ts";

/** Creates the masters a, b and c from a released commit or the current build, and deploys /web. */
export async function startThreeMasters(commit?: string): Promise<void> {
  await Promise.all([on.laptop.install(commit), ...[on.a, on.b, on.c].map((machine) => provision(machine, commit))]);
  const startedMs = Date.now();
  await createCluster("master", "b", "c");
  await on.laptop.run(`printf hello | mesolite secret set greeting\n${applyLines(web)}`);
  for (const proxy of ["a", "b", "c"] as const) await expectServed(proxy, "a", "b", "c");
  printTime("From init to an exposed app", startedMs, "120 s");
  await expectMembers(["a", "b", "c"]);
}

export async function deployShop(): Promise<void> {
  await addUser("ann", `--role deployer --group /shop --run-as ${unixUser}`);
  on.laptop.write("compose.yaml", composeFile);
  await asDeployer("apply compose.yaml --timeout 150secs");
  await poll(() => on.laptop.run(`curl -fsS -m 5 -H 'Host: shop.test' http://${addressOf("a")}`)).toContain("Welcome to nginx");
  await poll(() => sql("select 1")).toBe("1");
}

/** Creates the cluster with the current build, and leaves three masters, /web, and /shop with some rows. */
export function setup(): void {
  step("three machines go from the package to an app that every proxy serves", () => startThreeMasters());

  step("a deployer runs PostgreSQL, Redis and nginx from a Compose file, and commits rows", async () => {
    await deployShop();
    await whileOrdering(addBatch);
  });
}
