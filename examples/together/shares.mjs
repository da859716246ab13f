import { MasterClient } from "mesolite/sdk";

const master = new MasterClient();

export function readState() {
  return master.connection.get("/state");
}

/** Prints each framework's share of the cluster. Marathon's share is split by app. */
export async function printShares() {
  const { frameworks, slaves } = await readState();
  const holders = new Map();
  for (const { name: framework, tasks } of frameworks) {
    for (const task of tasks) {
      // The app /a/b has tasks with the name "b.a".
      const holder = framework === "marathon" ? `/${task.name.split(".").toReversed().join("/")}` : framework;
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
