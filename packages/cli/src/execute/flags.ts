import { flag, type Flags, ignoredFlag } from "@mesolite/runtime";

/** The flags of `mesos-execute`. Names and defaults are those of Mesos 1.12, and `--token` and `--revocable` are specific to Mesolite. */
export const executeFlags = [
  flag("help", "bool", "false", "Print this help and exit"),
  flag("version", "bool", "false", "Print the version and exit"),
  flag(
    "master",
    "string",
    undefined,
    "Master address, as host:port, a comma-separated list or zk://…. Default: MESOLITE_MASTER, or else the current context. If the master requires authentication, you can use http://PRINCIPAL:SECRET@host:port",
    { required: true },
  ),
  flag(
    "task",
    "content",
    undefined,
    "Complete TaskInfo to launch instead of --name and --command, as JSON or the path of a JSON file",
  ),
  flag("name", "string", undefined, "Name of the task"),
  flag("command", "string", undefined, "Command to run"),
  flag(
    "shell",
    "bool",
    "true",
    "Run the command with /bin/sh. If disabled, --command is a comma-separated list of the program and its arguments",
  ),
  flag("env", "content", undefined, "Environment variables of the task, as a JSON object or the path of a JSON file"),
  flag("resources", "string", "cpus:1;mem:128", "Resources that the task requires"),
  flag(
    "revocable",
    "bool",
    "false",
    "Run the task on revocable CPUs, from which it can be evicted. Requires an agent with --resource_estimator",
  ),
  flag("checkpoint", "bool", "false", "Enable checkpointing, so that the task survives a restart of its agent"),
  flag("docker_image", "string", undefined, "Docker image to run the task in"),
  flag("networks", "list", undefined, "Comma-separated list of networks to join. It has no effect without --docker_image"),
  flag(
    "framework_capabilities",
    "list",
    undefined,
    "Comma-separated list of additional framework capabilities. Only GPU_RESOURCES is supported",
  ),
  flag("containerizer", "string", "mesos", "Containerizer that runs the task: mesos or docker"),
  flag("role", "string", "*", "Role of the framework"),
  flag("kill_after", "duration", undefined, "Kill the task after it has been running for this long"),
  flag("principal", "string", undefined, "Principal of the framework", { extraEnv: "MESOLITE_PRINCIPAL" }),
  flag("secret", "string", undefined, "Secret of the principal, for authentication with the master", {
    extraEnv: "MESOLITE_SECRET",
  }),
  flag("token", "string", undefined, "Bearer token for authentication with the master, instead of --principal and --secret", {
    extraEnv: "MESOLITE_TOKEN",
  }),
  flag("content_type", "string", "protobuf", "Encoding of requests to the master: protobuf or json"),
  flag("tty", "bool", "false", "Allocate a terminal for the task"),
  flag(
    "partition_aware",
    "bool",
    "true",
    "Register as partition-aware, so that a task on an unreachable agent is reported as unreachable instead of lost",
  ),
  ignoredFlag(
    "task_group",
    "content",
    undefined,
    "TaskGroupInfo to launch. Not supported: mesos-execute fails if this flag is set",
    { rejected: true },
  ),
  ignoredFlag("hadoop", "string", "hadoop", "Path of the hadoop command, for --package"),
  ignoredFlag("hdfs", "string", "localhost:9000", "Address of the HDFS to which --package is uploaded"),
  ignoredFlag("package", "path", undefined, "File to upload to HDFS for the task"),
  ignoredFlag("overwrite", "bool", "false", "Overwrite the package if it already exists in HDFS"),
  ignoredFlag("appc_image", "string", undefined, "Appc image to run the task in"),
  ignoredFlag("effective_capabilities", "content", undefined, "Linux capabilities granted to the task, as JSON"),
  ignoredFlag("bounding_capabilities", "content", undefined, "Linux capabilities that the task may acquire, as JSON"),
  ignoredFlag("rlimits", "content", undefined, "Resource limits (rlimits) of the task's processes, as JSON"),
  ignoredFlag("volumes", "content", undefined, "Volumes of the container, as JSON"),
] as const;

export type ExecuteFlags = Flags<typeof executeFlags>;
