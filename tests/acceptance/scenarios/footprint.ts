// Counts that do not depend on the speed of the machine. Timeouts on a busy one add to them, so each has several attempts.
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { engineOfLaptop, on, poll, step } from "../cluster.ts";
import { importBoxImage } from "../images.ts";

/** Returns the serial round trips until the last response, or until that to a matching request. */
async function roundTrips(words: string, request = /./): Promise<number> {
  const log = await on.laptop.run(`cd ten; export MESOLITE_CONTEXT=sam
    NODE_OPTIONS=--require=../count.cjs ROUND_TRIPS=../trips mesolite ${words} > ../output 2>&1 || { cat ../output; exit 1; }; cat ../trips`);
  console.log(`mesolite ${words}\n${log.split("\n").slice(0, 50).join("\n")}`);
  return Number(
    log
      .split("\n")
      .findLast((line) => request.test(line))
      ?.split(" ")[1],
  );
}

/** Needs the master `solo` without apps, and the deployer sam. Leaves no task. */
export function footprint(): void {
  step("an idle master starts at most 8 programs, and opens at most 12 connections, in a minute", async () => {
    // Apart from `sleep`, the script starts no process.
    const script = `counts() { read _ _ _ _ pid < /proc/loadavg; while read name _ _ _ _ n _; do [ $name != Tcp: ] || opened=$n; done < /proc/net/snmp; }
      counts; p=$pid o=$opened; sleep 60; counts; echo "[$((pid - p - 1)), $((opened - o))]"`;
    await expect
      .poll(() => on.solo.json<number[]>(script), { timeout: 250_000 })
      .toSatisfy(([programs, opened]) => programs <= 8 && opened <= 12);
  });

  step("a deployer's commands for ten services take few round trips", async () => {
    importBoxImage(await engineOfLaptop());
    const common = { command: "sleep 9999", stop_signal: "SIGKILL", mem_reservation: "8m" };
    const services = { web: { ...common, build: "." } };
    for (let i = 1; i < 10; i++) services[`s${i}`] = { ...common, image: "nginx:debian", entrypoint: [], scale: 0 };
    on.laptop.write("ten/compose.yaml", JSON.stringify({ services }));
    on.laptop.write("ten/Dockerfile", "FROM box:debian\nCOPY version /\n");
    on.laptop.write("count.cjs", readFileSync(`${import.meta.dirname}/../../support/count-round-trips.cjs`));
    const change = (): Promise<number> => {
      on.laptop.write("ten/version", String(Date.now()));
      return roundTrips("apply", /POST \S+\/v2\/releases(?!.*dryRun)/);
    };
    await change();
    await poll(change).toBeLessThanOrEqual(15);
    for (const [words, limit] of Object.entries({ apps: 3, ps: 3, "logs /shop/ten/web": 4, apply: 10 }))
      await poll(() => roundTrips(words)).toBeLessThanOrEqual(limit);
    await on.laptop.run("mesolite remove -r /shop --yes");
  });
}
