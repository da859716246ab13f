/** The environment variables that tasks get. tests/docs/reference.test.ts compares these tables with real tasks, in both directions. */
import { blocks, code, table } from "./markdown.ts";

/** The name is a pattern: see name-patterns.ts. */
type Variable = readonly [name: string, description: string];

/** Set by Marathon for jobs with `parallelism` or `gang`. */
export const rankVariables: readonly Variable[] = [
  ["MARATHON_JOB_RANK", "Rank of the task, from 0 to the size minus 1. A retry keeps its rank."],
  ["MARATHON_JOB_SIZE", "Number of ranks of the run."],
  [
    "MARATHON_JOB_HOSTS",
    "Comma-separated host names of all ranks, in rank order. This and the following are set only for a gang.",
  ],
  ["MARATHON_JOB_ADDRESSES", "Comma-separated addresses or, on a network, DNS names at which the ranks listen."],
  ["MASTER_{ADDR,PORT}", "Address and a free port of rank 0, for PyTorch."],
  ["RANK", "The same as `MARATHON_JOB_RANK`."],
  ["WORLD_SIZE", "The same as `MARATHON_JOB_SIZE`."],
  ["PET_{MASTER_ADDR,MASTER_PORT,NODE_RANK,NNODES,NPROC_PER_NODE}", "Options of `torchrun`, with one process per GPU."],
];

/** Set by Marathon for apps and pods. */
export const marathonVariables: readonly Variable[] = [
  ["MESOS_TASK_ID", "ID of the task."],
  ["MARATHON_APP_ID", "ID of the app or pod, such as `/shop/web`."],
  ["MARATHON_APP_VERSION", "Version of the app or pod that the task was launched from, as a timestamp."],
  ["MARATHON_APP_LABELS", "Space-separated names of the labels, in the form that `MARATHON_APP_LABEL_<NAME>` uses."],
  [
    "MARATHON_APP_LABEL_<NAME>",
    "Value of a label. The name is in uppercase, and each run of characters other than letters, digits and underscores becomes one underscore. A label is omitted if its name or value has 512 characters or more.",
  ],
  [
    "MARATHON_APP_ENFORCE_GROUP_ROLE",
    "`TRUE` or `FALSE`: whether the top-level group enforces its role. Not set for apps and pods in the root group.",
  ],
  ["HOST", "Host name of the agent. [Compose services](../guides/compose.md) get neither `HOST` nor `PORT`."],
];

export const appVariables: readonly Variable[] = [
  [
    "MARATHON_APP_RESOURCE_{CPUS,MEM,DISK,GPUS}",
    "Resources of the task. Memory and disk are in MB. All but GPUs have a decimal point, as in `128.0`.",
  ],
  ["MARATHON_APP_DOCKER_IMAGE", "Image of the task, if the container type is `DOCKER`."],
  ["MARATHON_APP_INSTANCE_NUMBER", "Stable number of the instance, starting at 0, if the app sets `instanceNumbers`."],
  [
    "PORT<index>",
    "Port at this position in `portDefinitions` or `portMappings`, starting at `PORT0`. The value is the assigned host port, or the container port if there is no host port.",
  ],
  ["PORT_<NAME>", "The same value, by the port's `name` in uppercase."],
  [
    "PORT_<number>",
    "The same value, by the container port or, without one, the service port. For example, `PORT_80` is the host port that maps to container port 80.",
  ],
  ["PORTS", "Comma-separated list of the assigned ports."],
  ["PORT", "First port of `PORTS`."],
];

export const podVariables: readonly Variable[] = [
  ["MARATHON_CONTAINER_ID", "Name of the container in the pod."],
  ["MARATHON_CONTAINER_RESOURCE_{CPUS,MEM,DISK,GPUS}", "Resources of the container. Memory and disk are in MB."],
  ["MESOS_EXECUTOR_ID", "ID of the executor that runs the pod instance."],
  [
    "ENDPOINT_<NAME>",
    "Port to listen on for the endpoint of this name: its container port, or otherwise its host port. Every container gets the endpoints of the whole pod.",
  ],
  ["EP_HOST_<NAME>", "Host port of the endpoint, if it has one."],
  ["EP_CONTAINER_<NAME>", "Container port of the endpoint, if it has one."],
];

/** Set by the agent for tasks of the `mesos` containerizer, and for custom executors. */
export const processVariables: readonly Variable[] = [
  ["PATH", "A default search path."],
  ["MESOS_SANDBOX", "Path of the sandbox as the task sees it."],
  ["MESOS_DIRECTORY", "Path of the sandbox. Prefer `MESOS_SANDBOX`."],
  ["MESOS_FRAMEWORK_ID", "ID of the framework."],
  ["MESOS_EXECUTOR_ID", "ID of the executor."],
  ["MESOS_SLAVE_ID", "ID of the agent."],
  ["MESOS_SLAVE_PID", "Libprocess address of the agent, such as `slave(1)@10.0.0.7:5051`."],
  ["MESOS_AGENT_ENDPOINT", "IP address and port of the agent."],
  ["MESOS_DOMAIN_SOCKET", "Path of the agent's Unix domain socket, if `--http_executor_domain_sockets` is enabled."],
  ["MESOS_ALLOCATION_ROLE", "Role to which the task's resources are allocated."],
  ["MESOS_CHECKPOINT", "`1` if the framework enables checkpointing, otherwise `0`."],
  ["MESOS_RECOVERY_TIMEOUT", "Value of the agent's `--recovery_timeout`. Set only with checkpointing."],
  ["MESOS_SUBSCRIPTION_BACKOFF_MAX", "Maximum delay between an executor's attempts to resubscribe. Set only with checkpointing."],
  ["MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "Value of the agent's `--executor_shutdown_grace_period`."],
  ["MESOS_HTTP_COMMAND_EXECUTOR", "Always `0`."],
  ["LIBPROCESS_IP", "IP address that the agent advertises."],
  ["LIBPROCESS_PORT", "Always `0`, so that a libprocess program picks a free port."],
];

export const executorVariables: readonly Variable[] = [
  [
    "MESOS_EXECUTOR_AUTHENTICATION_TOKEN",
    "Token with which the executor authenticates with the agent, if `--jwt_secret_key` is set.",
  ],
  ["LIBPROCESS_SSL_ENABLED", "`true` if the executor must connect to the agent with TLS."],
];

export const dockerVariables: readonly Variable[] = [
  ["MESOS_SANDBOX", "Path at which the sandbox is mounted: the agent's `--sandbox_directory`, by default `/mnt/mesos/sandbox`."],
  ["MESOS_CONTAINER_NAME", "Name of the Docker container."],
  ["MESOS_ALLOCATION_ROLE", "Role to which the task's resources are allocated."],
];

export function taskEnvironmentPage(): string {
  const tableOf = (variables: readonly Variable[]): string =>
    table(
      ["Variable", "Description"],
      variables.map(([name, description]) => [code(name), description]),
    );
  return blocks(
    "# Task environment variables",
    "Marathon and the agent set environment variables that give a task its ports, its identity and its sandbox. This app listens on the port that was assigned to it:",
    '```json\n{ "id": "/web", "cmd": "python3 -m http.server $PORT_HTTP", "portDefinitions": [{ "port": 0, "name": "http" }] }\n```',
    "In the tables, `{A,B}` stands for one variable for each listed word, and `<NAME>` for a part that varies.",
    "## Variables set by Marathon",
    "Variables in the app's `env` or the pod's `environment` override these. Marathon's `--env_vars_prefix` is prepended to `HOST` and to the port and endpoint variables.",
    "### Apps and pods",
    tableOf(marathonVariables),
    "### Apps only",
    tableOf(appVariables),
    "### Pods only",
    tableOf(podVariables),
    "### Parallel jobs",
    "The task of a job gets the variables of an app. A job with `parallelism` or `gang` also gets these.",
    tableOf(rankVariables),
    "## Variables set by the agent",
    "These are set for the tasks of every framework. A task does not inherit the agent's own environment.",
    "### Processes",
    "Tasks of the `mesos` containerizer get these variables. A task in a task group also gets `MESOS_TASK_ID`. The agent's `--executor_environment_variables` override them, and the task's own variables override both.",
    tableOf(processVariables),
    "### Docker containers",
    "Tasks of the `docker` containerizer get only these variables from the agent. They override the task's own variables.",
    tableOf(dockerVariables),
    "### Custom executors",
    "A custom executor gets the variables for processes, even in a Docker container, and also these.",
    tableOf(executorVariables),
    "### GPUs",
    "An agent that offers GPUs also sets `CUDA_VISIBLE_DEVICES` and `NVIDIA_VISIBLE_DEVICES` for its tasks, and `CUDA_DEVICE_ORDER` if the UUIDs of the GPUs are unknown. See [GPUs](../operations/gpus.md#running-a-task).",
  );
}
