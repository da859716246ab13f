import { expect } from "vitest";
import { commandsIn } from "../../examples/readme.ts";
import { installSpark } from "../../jvm/spark.ts";
import {
  addUser,
  applyLines,
  asAdmin,
  expectMembers,
  type Name,
  on,
  poll,
  powerOn,
  runningTasks,
  status,
  step,
  waitMs,
} from "../cluster.ts";
import { expectEveryRow } from "../shop.ts";
import { expectServed } from "../web.ts";

/** A short job finishes before the JVM's optimizations pay off. */
const quickJvm = "-XX:TieredStopAtLevel=1";
/** The driver downloads and starts Spark, and only then the executors do the same. */
const sparkStartMs = 4 * waitMs;
const asEtl = (lines: string): string => `export MESOLITE_CONTEXT=etl\n${lines}`;

/** Writes an example, and runs the last block of its README. */
async function followReadme(example: string): Promise<string> {
  const readme = await on.laptop.run(asEtl(`mesolite example ${example}; cat ${example}/README.md`));
  return on.laptop.run(asEtl(`cd ${example}\n${commandsIn(readme).at(-1)}`), sparkStartMs);
}

/** Adds the team `data` with the deployer `etl`, and leaves no task of it. */
export function teams(): void {
  step("a setting reaches every master, and a value that stops Marathon is rolled back", async () => {
    await asAdmin("config set marathon.max_running_deployments 77");
    for (const machine of [on.a, on.b, on.c])
      expect(await machine.run("mesolite config get marathon.max_running_deployments")).toBe("77\n");
    await expect(asAdmin("config set marathon.acme_ca_file /missing")).rejects.toThrow(/rolled back/);
    await expectServed("a", "a", "b", "c");
  });

  step("a deployer of a new team runs a command, within the team's limit", async () => {
    await asAdmin("team add data --guarantee cpus=8 --limit cpus=12 --preemptible");
    await addUser("etl", "--role deployer --group /data");
    const run = await on.laptop.attempt(asEtl("mesolite run -- sh -c 'id -un; exit 3' 2> /dev/null"));
    expect(run).toEqual({ status: 3, output: "nobody\n" });
    await on.laptop.run(asEtl(applyLines({ id: "/data/big", cmd: "exec sleep 900", cpus: 4.5, instances: 3 }, "--no-wait")));
    await poll(() => on.laptop.run(asEtl("mesolite explain /data/big || true"))).toMatch(/limit/);
    await poll(() => runningTasks("/data/big")).toHaveLength(2);
  });

  step("another team with the same Unix user can use neither its logs nor its tasks", async () => {
    await expect(asAdmin("user add bob --group /blog")).rejects.toThrow("mesolite team add blog");
    await asAdmin("team set data --limit cpus=none"); // From here on, a new user creates its team again.
    await addUser("bob", "--role deployer --group /blog");
    const [task] = await runningTasks("/data/big");
    for (const words of [`logs ${task?.id}`, `exec ${task?.id} -- true`]) {
      await on.laptop.run(asEtl(`mesolite ${words}`));
      expect((await on.laptop.attempt(`MESOLITE_CONTEXT=bob mesolite ${words}`)).status).toBe(1);
    }
    await on.laptop.run(asEtl("mesolite remove --force /data/big"));
  });

  step("the deployer runs MPI from its README, and a job survives a restart of the agents", async () => {
    expect(await followReadme("mpi")).toContain("pi is 3.141592654");
    const rank = "echo computing; until [ -e /etc/finish ]; do sleep 1; done";
    const job = on.laptop.start(asEtl(`cd mpi; exec ./submit -n 3 --ranks-per-machine 1 -- sh -c '${rank}'`));
    await poll(async () => job.output().match(/ computing$/gm)).toHaveLength(3);
    const restartMs = Date.now();
    for (const machine of [on.a, on.b, on.c]) machine.signal("agent", "SIGKILL");
    const agents = () => on.laptop.json<{ state: string; sinceMs: number }[]>("mesolite agents --json");
    await poll(async () =>
      (await agents()).filter(({ state, sinceMs }) => state === "active" && sinceMs > restartMs),
    ).toHaveLength(3);
    for (const machine of [on.a, on.b, on.c]) await machine.run("touch /etc/finish");
    expect(await job.exited(waitMs), job.output()).toBe(0);
  });

  step("an array in an image reads uploaded files, and its results are kept although one rank fails", async () => {
    const script =
      "cat word > out/$MARATHON_JOB_RANK; [ ! -e .env ] && [ $MARATHON_JOB_RANK != 1 -o -e out/tried ] || ! : > out/tried";
    for (const [path, text] of Object.entries({
      word: "kept\n",
      ".env": "",
      "out/.keep": "",
      ".gitignore": ".env",
      "convert.sh": script,
    }))
      on.laptop.write(`batch/${path}`, text);
    const options = "--image postgres:debian --entrypoint sh --cpus 0.1 --array 3 --upload . --output out";
    const { output } = await on.laptop.attempt(asEtl(`cd batch; mesolite run ${options} -- convert.sh`));
    expect(output).toContain("2 of 3 ranks succeeded. Failed: 1.");
    const [repeat, job] = /mesolite job run (\S+) --resume/.exec(output);
    expect(await on.laptop.run(asEtl(`cd batch; ${repeat}; mesolite cp ${job}:out .; cat out/*`))).toMatch(/out\n(kept\n){3}$/);
  });

  step("a program behind a shell saves its checkpoint, with and without an image", async () => {
    on.laptop.write("train/train.sh", "trap 'sleep 1; echo saved > state; exit' TERM; sleep 600 & echo training; wait");
    for (const command of ["-- sh", "--image postgres:debian --entrypoint sh --"]) {
      const run = `mesolite run -d --cpus 0.1 --upload train --output state ${command} -c 'sh train.sh; : > state' 2> /dev/null`;
      const job = (await on.laptop.run(asEtl(run))).trim();
      await poll(() => on.laptop.run(asEtl(`mesolite logs ${job}`))).toContain("training");
      await on.laptop.run(asEtl(`mesolite queue cancel ${job}`));
      await poll(() => on.laptop.run(asEtl(`mesolite job ${job}`))).toContain("canceled");
      expect(await on.laptop.run(asEtl(`mesolite cp ${job}:state -`))).toBe("saved\n");
    }
  });

  step(
    "the deployer runs Spark from its README",
    async () => {
      installSpark(); // Replaces the README's first block, because the laptop has no internet access.
      expect(await followReadme("spark")).toContain("148933 primes below 2000000, counted by 3 executors");
    },
    sparkStartMs + waitMs,
  );

  step(
    "a Spark job and a new file survive a power cut of the leading master",
    async () => {
      const name = (await status()).masterLeader as Name;
      const leader = on[name];
      const jvm = `--driver-java-options ${quickJvm} -c spark.executor.extraJavaOptions=${quickJvm}`;
      const etl = (words: string): Promise<string> => on.laptop.run(asEtl(`mesolite ${words}`));
      await on.laptop.run(asEtl("mesolite example together"));
      const job = (
        await on.laptop.run(
          asEtl(
            `cd together; spark/submit --detach --constraint machine:UNLIKE:${name} ${jvm} -c spark.executor.cores=3 -c spark.cores.max=9 slow-sum.py 2> /dev/null`,
          ),
        )
      ).trim();
      await expect.poll(() => etl(`logs ${job}`), { interval: 3_000, timeout: sparkStartMs }).toContain("slow-sum has started");
      expect(await etl(`explain ${job}`)).toContain("slow-sum");
      const forward = on.laptop.start(asEtl(`exec mesolite port-forward ${job} 4040`));
      await poll(() => on.laptop.run("curl -fsS 127.0.0.1:4040/api/v1/applications")).toContain("slow-sum");
      await forward.stop();
      await on.laptop.run(asEtl("echo acknowledged | mesolite artifact put - /data/note"));
      await leader.powerOff();
      await poll(() => etl("artifact get /data/note -")).toBe("acknowledged\n");
      await poll(() => etl(`exec ${job} -- touch done`)).toBe("");
      await expect.poll(() => etl(`job ${job}`), { interval: 2_000, timeout: 2 * waitMs }).toMatch(/succeeded|failed/);
      expect(await etl(`logs ${job}`)).toContain("the sum is 19900\n");
      await poll(() => runningTasks("slow-sum")).toEqual([]);

      await powerOn(leader);
      await leader.setUp("join");
      await expectMembers(["a", "b", "c"]);
      await expectServed("a", "a", "b", "c");
      await expectEveryRow();
    },
    2 * sparkStartMs,
  );
}
