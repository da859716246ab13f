// A master that listens on all addresses advertises a PID that differs from the host name that its agents use.
import { afterEach, test } from "vitest";
import { addHosts } from "../support/machines/hosts.ts";
import { need } from "../support/needs.ts";
import { type Program, repository, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const address = "10.211.7.1";
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of cleanups.splice(0).toReversed()) await end();
});

test("an agent that is given the master's host name reconnects after a master restart", { timeout: 60_000 }, async (context) => {
  need(context, "netns");
  const scratch = scratchDir("master-restart");
  cleanups.push(() => scratch.remove());
  const hosts = addHosts([address]);
  cleanups.push(() => hosts.remove());
  const run = (program: string, ...flags: readonly string[]): Program => {
    const [enter = "", ...words] = hosts.all[0]?.prefix ?? [];
    const started = start(`/usr/bin/${enter}`, [...words, `${repository}/bin/${program}`, ...flags]);
    cleanups.push(() => started.stop("SIGKILL"));
    return started;
  };
  const masterFlags = [`--work_dir=${scratch.path}/master`, "--ip=0.0.0.0", "--no-hostname_lookup"];

  const master = run("mesos-master", ...masterFlags);
  await master.waitForOutput(`leads at master@${address}:5050`);
  const agent = run(
    "mesos-agent",
    `--work_dir=${scratch.path}/agent`,
    `--runtime_dir=${scratch.path}/run`,
    `--fetcher_cache_dir=${scratch.path}/fetch`,
    "--master=localhost:5050",
    `--ip=${address}`,
    "--no-hostname_lookup",
    "--resources=cpus:1;mem:64;disk:64",
    "--registration_backoff_factor=10ms",
  );
  await agent.waitForOutput(`Registered with master master@${address}:5050`);
  await master.stop("SIGKILL");
  await agent.waitForOutput("looking for the leading master again");
  const again = run("mesos-master", ...masterFlags);
  await again.waitForOutput(`leads at master@${address}:5050`);
  await agent.waitForOutput(`Registered again with master master@${address}:5050`, 20_000);
});
