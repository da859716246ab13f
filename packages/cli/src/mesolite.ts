// mesolite: everything that the old programs have no door for. What a command needs is loaded when it is asked for: who wants to know
// why an app does not run waits for no daemon's code.
import { mesosVersion } from "@mesolite/runtime/mesos-version";
import type { Command } from "commander";
import { manual } from "./help-text.ts";

/** Each adds its command, or commands, to the program. */
const commands: Readonly<Record<string, () => Promise<(program: Command) => void>>> = {
  up: async () => (await import("./up/up-command.ts")).addUpCommands,
  down: async () => (await import("./up/up-command.ts")).addUpCommands,
  apply: async () => (await import("./apply/apply-command.ts")).addApplyCommand,
  plan: async () => (await import("./plan/plan-command.ts")).addPlanCommand,
  diff: async () => (await import("./diff/diff-command.ts")).addDiffCommand,
  job: async () => (await import("./job/job-command.ts")).addJobCommand,
  secret: async () => (await import("./secret/secret-command.ts")).addSecretCommand,
  promote: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  rollback: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  versions: async () => (await import("./rollout/rollout-command.ts")).addRolloutCommands,
  volumes: async () => (await import("./volumes/volumes-command.ts")).addVolumesCommand,
  scale: async () => (await import("./change/change-command.ts")).addChangeCommands,
  restart: async () => (await import("./change/change-command.ts")).addChangeCommands,
  remove: async () => (await import("./change/change-command.ts")).addChangeCommands,
  ps: async () => (await import("./ps/ps-command.ts")).addPsCommand,
  logs: async () => (await import("./logs/logs-command.ts")).addLogsCommand,
  exec: async () => (await import("./exec/exec-command.ts")).addExecCommand,
  explain: async () => (await import("./explain/explain-command.ts")).addExplainCommand,
  drain: async () => (await import("./drain/drain-command.ts")).addDrainCommands,
  undrain: async () => (await import("./drain/drain-command.ts")).addDrainCommands,
  doctor: async () => (await import("./doctor/doctor-command.ts")).addDoctorCommand,
  certs: async () => (await import("./certs/certs-command.ts")).addCertsCommand,
  token: async () => (await import("./token/token-command.ts")).addTokenCommand,
  can: async () => (await import("./can/can-command.ts")).addCanCommand,
  "spark-driver": async () => (await import("./spark-driver/spark-driver-command.ts")).addSparkDriverCommand,
  import: async () => (await import("./import/import-command.ts")).addImportCommand,
  replay: async () => (await import("./replay/replay-command.ts")).addReplayCommand,
};

/** For hands that are used to another program. */
const aliases: Readonly<Record<string, string>> = { rm: "remove", delete: "remove", volume: "volumes" };

/** In a script that a Windows editor saved, each line ends with a carriage return: at its last word, or as one of its own. */
const typed = process.argv.slice(2).flatMap((word) => (word === "\r" ? [] : [word.replace(/\r$/, "")]));
const [first, ...rest] = typed;
// `mesolite help logs` is `mesolite logs --help`.
const [name = "help", args] = first === "help" && rest[0] !== undefined ? [rest[0], ["--help"]] : [first, rest];

// These texts contain nothing from the cluster, so they do not need print.ts.
if (name === "--version" || name === "-V") {
  process.stdout.write(`mesolite 0.1.0 (speaks Mesos ${mesosVersion})\n`);
} else if (name === "help" || name === "--help" || name === "-h") {
  process.stdout.write(manual);
} else if (Object.hasOwn(commands, aliases[name] ?? name)) {
  await run(aliases[name] ?? name);
} else {
  const { unknownCommand } = await import("./unknown-command.ts");
  process.stderr.write(`${unknownCommand(name, Object.keys(commands))}\n`);
  process.exitCode = 1;
}

async function run(command: string): Promise<void> {
  const [add, commander] = await Promise.all([commands[command]!(), import("commander")]);
  const program = new commander.Command("mesolite");
  add(program);
  await program.parseAsync([command, ...args], { from: "user" });
}
