import type { Command } from "commander";
import { addServiceArguments } from "./service-arguments.ts";

/** The commands of `mesolite`. Each entry loads its code on demand, and returns a function that adds the command to the program. */
export const commands: Readonly<Record<string, () => Promise<(program: Command) => void>>> = {
  up: async () => (await import("./up/up-command.ts")).addUpCommands,
  down: async () => (await import("./up/up-command.ts")).addUpCommands,
  init: async () => (await import("./machine/machine-commands.ts")).addMachineCommands,
  join: async () => (await import("./machine/machine-commands.ts")).addMachineCommands,
  leave: async () => (await import("./machine/machine-commands.ts")).addMachineCommands,
  "volume-disk": async () => (await import("./machine/machine-commands.ts")).addMachineCommands,
  member: async () => (await import("./machine/machine-commands.ts")).addMachineCommands,
  "join-token": async () => (await import("./membership/join-token-command.ts")).addJoinTokenCommand,
  cluster: async () => (await import("./membership/cluster-command.ts")).addClusterCommand,
  example: async () => (await import("./example/example-command.ts")).addExampleCommand,
  login: async () => (await import("./contexts/context-commands.ts")).addContextCommands,
  logout: async () => (await import("./contexts/context-commands.ts")).addContextCommands,
  context: async () => (await import("./contexts/context-commands.ts")).addContextCommands,
  apply: async () => (await import("./apply/apply-command.ts")).addApplyCommand,
  plan: async () => (await import("./plan/plan-command.ts")).addPlanCommand,
  diff: async () => (await import("./diff/diff-command.ts")).addDiffCommand,
  convert: async () => (await import("./convert/convert-command.ts")).addConvertCommand,
  job: async () => (await import("./job/job-command.ts")).addJobCommand,
  project: async () => (await import("./project/project-command.ts")).addProjectCommand,
  secret: async () => (await import("./secret/secret-command.ts")).addSecretCommand,
  env: async () => (await import("./secret/env-command.ts")).addEnvCommand,
  artifact: async () => (await import("./artifact/artifact-command.ts")).addArtifactCommand,
  image: async () => (await import("./image/image-command.ts")).addImageCommand,
  registry: async () => (await import("./registry/registry-command.ts")).addRegistryCommand,
  promote: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  rollback: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  versions: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  volumes: async () => (await import("./volumes/volumes-command.ts")).addVolumesCommand,
  scale: async () => (await import("./change/change-command.ts")).addChangeCommands,
  restart: async () => (await import("./change/change-command.ts")).addChangeCommands,
  stop: async () => (await import("./change/change-command.ts")).addChangeCommands,
  start: async () => (await import("./change/change-command.ts")).addChangeCommands,
  kill: async () => (await import("./change/change-command.ts")).addChangeCommands,
  remove: async () => (await import("./change/change-command.ts")).addChangeCommands,
  apps: async () => (await import("./apps/apps-command.ts")).addAppsCommand,
  get: async () => (await import("./get/get-command.ts")).addGetCommand,
  deployments: async () => (await import("./deployments/deployments-command.ts")).addDeploymentsCommand,
  agents: async () => (await import("./agents/agents-command.ts")).addAgentsCommand,
  ps: async () => (await import("./ps/ps-command.ts")).addPsCommand,
  events: async () => (await import("./history/history-command.ts")).addHistoryCommands,
  history: async () => (await import("./history/history-command.ts")).addHistoryCommands,
  services: async () => (await import("./services/services-command.ts")).addServicesCommand,
  networks: async () => (await import("./networks/networks-command.ts")).addNetworksCommand,
  top: async () => (await import("./top/top-command.ts")).addTopCommand,
  usage: async () => (await import("./usage/usage-command.ts")).addUsageCommand,
  logs: async () => (await import("./logs/logs-command.ts")).addLogsCommand,
  cp: async () => (await import("./cp/cp-command.ts")).addCpCommand,
  exec: async () => (await import("./exec/exec-command.ts")).addExecCommand,
  "port-forward": async () => (await import("./port-forward/port-forward-command.ts")).addPortForwardCommand,
  explain: async () => (await import("./explain/explain-command.ts")).addExplainCommand,
  drain: async () => (await import("./drain/drain-command.ts")).addDrainCommands,
  undrain: async () => (await import("./drain/drain-command.ts")).addDrainCommands,
  rebalance: async () => (await import("./rebalance/rebalance-command.ts")).addRebalanceCommand,
  backup: async () => (await import("./backup/backup-command.ts")).addBackupCommands,
  restore: async () => (await import("./backup/backup-command.ts")).addBackupCommands,
  doctor: async () => (await import("./doctor/doctor-command.ts")).addDoctorCommand,
  certs: async () => (await import("./certs/certs-command.ts")).addCertsCommand,
  user: async () => (await import("./user/user-command.ts")).addUserCommand,
  notify: async () => (await import("./notify/notify-command.ts")).addNotifyCommand,
  session: async () => (await import("./user/session-command.ts")).addSessionCommand,
  config: async () => (await import("./config/config-command.ts")).addConfigCommand,
  team: async () => (await import("./team/team-command.ts")).addTeamCommand,
  run: async () => (await import("./run/run-command.ts")).addRunCommand,
  queue: async () => (await import("./run/queue-command.ts")).addQueueCommand,
  token: async () => (await import("./token/token-command.ts")).addTokenCommand,
  can: async () => (await import("./can/can-command.ts")).addCanCommand,
  framework: async () => (await import("./framework/framework-command.ts")).addFrameworkCommand,
  "spark-driver": async () => (await import("./spark-driver/spark-driver-command.ts")).addSparkDriverCommand,
  import: async () => (await import("./import/import-command.ts")).addImportCommand,
  completion: async () => (await import("./completion/completion-command.ts")).addCompletionCommand,
  replay: async () => (await import("./replay/replay-command.ts")).addReplayCommand,
};

/** The commands that run or change servers on this machine. All others also work on macOS and Windows. */
const serverCommands: ReadonlySet<string> = new Set(["up", "down", "init", "join", "leave", "volume-disk", "member"]);

/** Alternative command names that are familiar from other tools. */
export const aliases: Readonly<Record<string, string>> = {
  rm: "remove",
  delete: "remove",
  users: "user",
  teams: "team",
  artifacts: "artifact",
  images: "image",
  contexts: "context",
  volume: "volumes",
  service: "services",
  network: "networks",
  app: "apps",
  projects: "project",
  deployment: "deployments",
};

/** Returns the `mesolite` program with the given command loaded. @param name a key of `commands` */
export async function programWith(name: string): Promise<Command> {
  const [add, { newProgram }] = await Promise.all([commands[name]!(), import("./terminal/new-program.ts")]);
  const program = newProgram();
  if (serverCommands.has(name))
    program.hook("preAction", async () => (await import("./daemon/require-linux.ts")).requireLinux(`mesolite ${name}`));
  add(program);
  if (!serverCommands.has(name)) addServiceArguments(program);
  return program;
}
