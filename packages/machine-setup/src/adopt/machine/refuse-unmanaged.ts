import { existsSync } from "node:fs";
import { isLoopback, shellWord } from "@mesolite/base";
import { StartError } from "@mesolite/runtime";
import { adoptionMarkFile } from "@mesolite/service/adoption-mark";
import { apacheProblem, readAgent } from "./find-agents.ts";
import type { SurveyRequest } from "./machine-survey.ts";
import { daemonText, printable, tasksText } from "./survey-lines.ts";
import { observe, workDirsOf } from "./survey-machine.ts";
import { upDirOf } from "./up-daemons.ts";

/** Keeps a new machine from leaving daemons and tasks behind. A ZooKeeper alone may serve other software. @throws StartError */
export async function refuseUnmanaged(request: SurveyRequest): Promise<void> {
  const { ip = "" } = request;
  // Such an address is chosen in order to share the host with other machines.
  if (isLoopback(ip) && ip !== "127.0.0.1") return;
  const observed = await observe(request);
  const daemons = observed.daemons.filter(({ name }) => name !== "zookeeper");
  const workDirs = new Set([...workDirsOf(daemons), ...observed.containers.map(({ workDir }) => workDir)]);
  const agents = (await Promise.all([...workDirs].map((dir) => readAgent(dir, observed)))).filter(
    ({ tasks }) => tasks.length > 0,
  );
  if (daemons.length + agents.length === 0) return;
  const found = [...daemons.map(daemonText), ...agents.map((agent) => `in ${agent.workDir}, ${tasksText(agent)}`)];
  const stops = [
    ...daemons.map(({ unit, process }) => (unit === undefined ? `kill ${process?.pid}` : `systemctl disable --now ${unit}`)),
    ...agents.map(({ workDir, flags, problem }) => {
      if (problem !== undefined || existsSync(adoptionMarkFile(`${workDir}/meta`)))
        return "# Stop the tasks with `kill` or `docker stop`.";
      if (upDirOf(workDir) !== undefined) return `mesolite down --dir ${shellWord(upDirOf(workDir) ?? "")}`;
      const names = ["runtime_dir", "cgroups_root", "containerizers", "resources"].filter((name) => name in flags);
      const words = names.flatMap((name) => (isNeeded(name, flags[name]) ? shellWord(`--${name}=${flags[name]}`) : []));
      return `mesos-agent --recover=cleanup --reconfiguration_policy=any --master=localhost:5050 --work_dir=${shellWord(workDir)} ${words.join(" ")}`;
    }),
  ];
  const isApache = daemons.some((one) => one.isApache) || agents.some(({ problem }) => problem === apacheProblem);
  const lines = [
    "This machine has daemons or tasks that the cluster would not manage:",
    ...[...new Set(found)].map((text) => `  - ${text}`),
    "Nothing was changed. Choose one of these:",
    isApache
      ? "  - Keep them: replace Apache Mesos and Marathon as docs/classic/migration.md describes, and then add --adopt."
      : "  - Keep the apps, tasks and volumes: add --adopt. It shows a plan first.",
    "  - Leave them running beside the cluster: add --ignore-existing.",
    "  - Stop them, and run this command again:",
    ...[...new Set(stops)].map((command) => `      ${command}`),
  ];
  throw new StartError(lines.map(printable).join("\n"));
}

/** An agent starts only if its resources cover the volumes on reserved and additional disks. */
function isNeeded(name: string, value = ""): boolean {
  return name !== "resources" || /"(source|reservations)"/.test(value);
}
