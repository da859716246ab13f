import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { addMachineCgroups } from "../support/machines/machine-cgroups.ts";
import { need } from "../support/needs.ts";
import { repository, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

test("an agent uses cgroups from the root of a cgroup namespace, as in a privileged container", async (context) => {
  need(context, "root", "cgroups");
  const { path, remove } = scratchDir("in-container");
  onTestFinished(remove);
  const cgroups = addMachineCgroups(`mlt-container-${process.pid}`);
  onTestFinished(() => cgroups.remove());
  const [port, masterPort] = await freePorts(2);
  const flags = `--master=127.0.0.1:${masterPort} --ip=127.0.0.1 --port=${port} --containerizers=mesos --resolver_dir=`;
  const directories = `--work_dir=${path}/work --runtime_dir=${path}/run --fetcher_cache_dir=${path}/fetch`;
  const unshare = `${cgroups.enterRoots}\nexec unshare --cgroup --mount sh -ec "$0"`;
  const agent = start("/bin/sh", [
    "-ec",
    unshare,
    `${cgroups.mount}\nexec ${repository}/bin/mesos-agent ${flags} ${directories}`,
  ]);
  onTestFinished(() => agent.stop());
  const response = await eventually(
    () => agent.output(),
    () => json(`http://127.0.0.1:${port}/flags`),
  );
  expect(response).toMatchObject({ flags: { isolation: "cgroups/cpu,cgroups/mem" } });
});
