import { MasterClient } from "mesolite/sdk";

const master = new MasterClient();

export function readState() {
  return master.connection.get("/state");
}

/** The task IDs of the app or job /a/b start with "a_b". Those of a job continue with the ID of the run. */
export function appOf(taskId) {
  return `/${taskId.replace(/(_\d{14}\w{5})?\.instance-.*/, "").replaceAll("_", "/")}`;
}

/** Prints each framework's share of the cluster. Marathon's share is split by app. */
export async function printShares() {
  const { frameworks, slaves } = await readState();
  const holders = new Map();
  for (const { name: framework, tasks } of frameworks) {
    for (const task of tasks) {
      const holder = framework === "marathon" ? appOf(task.id) : framework;
      holders.set(holder, [...(holders.get(holder) ?? []), task]);
    }
  }
  const shareOf = (tasks, name) => [
    Number(sum(tasks, name).toFixed(2)),
    `${((100 * sum(tasks, name)) / sum(slaves, name)).toFixed(0)}%`,
  ];
  print("", "tasks", "cpus", "", "MiB", "");
  for (const [holder, tasks] of holders) print(holder, tasks.length, ...shareOf(tasks, "cpus"), ...shareOf(tasks, "mem"));
}

function sum(holders, name) {
  return holders.reduce((total, { resources }) => total + (resources[name] ?? 0), 0);
}

function print(holder, ...cells) {
  console.log(holder.padEnd(30) + cells.map((cell) => String(cell).padStart(7)).join(""));
}
