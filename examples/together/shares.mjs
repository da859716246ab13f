// Prints each framework's share of the cluster. Marathon's share is split by top-level app or group.
const master = (process.env.MESOLITE_MASTER ?? "127.0.0.1:5050").replace(/^(?!http)/, "http://");
const { frameworks, slaves } = await (await fetch(`${master}/state`)).json();

const sum = (of, name) => of.reduce((total, { resources }) => total + (resources[name] ?? 0), 0);
const all = { cpus: sum(slaves, "cpus"), mem: sum(slaves, "mem") };
const holders = new Map();
for (const { name: framework, tasks } of frameworks) {
  for (const task of tasks) {
    // The app /hadoop/namenode is the task "namenode.hadoop".
    const holder = framework === "marathon" ? `${framework} /${task.name.split(".").at(-1)}` : framework;
    holders.set(holder, [...(holders.get(holder) ?? []), task]);
  }
}

const rows = [...holders].map(([holder, tasks]) => [holder, tasks.length, ...shareOf(tasks, "cpus"), ...shareOf(tasks, "mem")]);
print(["", "tasks", "cpus", "", "MiB", ""]);
for (const row of rows) print(row);

function shareOf(tasks, name) {
  const held = sum(tasks, name);
  return [Number(held.toFixed(2)), `${((100 * held) / all[name]).toFixed(0)}%`];
}

function print([holder, ...cells]) {
  console.log(holder.padEnd(24) + cells.map((cell) => String(cell).padStart(7)).join(""));
}
