// The response of a simulated agent to GET /monitor/usage. It has the fields of a real agent's response, with made-up amounts.

/** Returns the whole HTTP response. @param launches the RunTaskMessages of the agent's running tasks */
export function usageResponse(index, launches, withTasks) {
  const hostname = `agent${index}`;
  const agentId = launches[0]?.task.agent_id.value ?? "";
  const tasks = launches.map(({ framework_id, task: { task_id } }, i) => ({
    taskId: task_id.value,
    frameworkId: framework_id.value,
    executorId: task_id.value,
    appId: `/${task_id.value.split(".")[0].replaceAll("_", "/")}`,
    agentId,
    hostname,
    allocated: { cpus: 0.01, memMiB: 1, diskMiB: 0 },
    used: { cpus: ((index + i) % 11) / 1000, memMiB: ((index * i) % 997) / 1000, diskMiB: 0.012 },
    cpuSeconds: index + i / 100,
  }));
  const sumOf = (kind, name) => tasks.reduce((sum, task) => sum + task[kind][name], 0);
  const [allocated, used] = ["allocated", "used"].map((kind) => ({ cpus: sumOf(kind, "cpus"), memMiB: sumOf(kind, "memMiB") }));
  const agent = { agentId, hostname, sampledAtMs: Date.now(), total: { cpus: 20, memMiB: 1280 }, allocated, used };
  const body = JSON.stringify({ ...agent, taskCount: tasks.length, tasks: withTasks ? tasks : undefined });
  return `HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}
