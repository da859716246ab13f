// A libmesos-style executor that exchanges libprocess messages with its agent. Each task runs until the file named in its data
// exists.
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { openLibprocessNode } from "@mesolite/net";
import { internal } from "@mesolite/wire";

const { MESOS_SLAVE_PID = "", MESOS_FRAMEWORK_ID, MESOS_EXECUTOR_ID } = process.env;
const framework_id = { value: MESOS_FRAMEWORK_ID };
const executor_id = { value: MESOS_EXECUTOR_ID };
const tasks = new Map();
const updates = new Map();

const node = await openLibprocessNode({
  host: "127.0.0.1",
  port: 0,
  listener: (_request, response) => response.writeHead(404).end(),
  onMessage: ({ name, body }) => handlers[name.replace("mesos.internal.", "")]?.(body),
  onLinkBroken: () => {},
});

const send = (name, body) => node.send("executor(1)", MESOS_SLAVE_PID, `mesos.internal.${name}`, internal[name].encode(body));

function update(task_id, state) {
  const uuid = Buffer.from(randomUUID().replaceAll("-", ""), "hex");
  const timestamp = Date.now() / 1000;
  const status = { task_id, state, uuid, timestamp, source: "SOURCE_EXECUTOR" };
  const body = { update: { framework_id, executor_id, status, timestamp, uuid }, pid: node.pid("executor(1)") };
  updates.set(uuid.toString("hex"), body.update);
  send("StatusUpdateMessage", body);
}

const handlers = {
  RunTaskMessage(body) {
    const { task } = internal.RunTaskMessage.decode(body);
    tasks.set(task.task_id.value, task);
    update(task.task_id, "TASK_RUNNING");
  },
  KillTaskMessage(body) {
    const { task_id } = internal.KillTaskMessage.decode(body);
    if (tasks.delete(task_id.value)) update(task_id, "TASK_KILLED");
  },
  StatusUpdateAcknowledgementMessage(body) {
    updates.delete(Buffer.from(internal.StatusUpdateAcknowledgementMessage.decode(body).uuid).toString("hex"));
  },
  ReconnectExecutorMessage() {
    send("ReregisterExecutorMessage", { executor_id, framework_id, tasks: [...tasks.values()], updates: [...updates.values()] });
  },
  FrameworkToExecutorMessage(body) {
    const { agent_id, data } = internal.FrameworkToExecutorMessage.decode(body);
    send("ExecutorToFrameworkMessage", { agent_id, framework_id, executor_id, data });
  },
  ShutdownExecutorMessage: () => process.exit(0),
};

setInterval(() => {
  for (const task of tasks.values()) {
    if (!existsSync(new TextDecoder().decode(task.data))) continue;
    tasks.delete(task.task_id.value);
    update(task.task_id, "TASK_FINISHED");
  }
}, 50);
send("RegisterExecutorMessage", { framework_id, executor_id });
