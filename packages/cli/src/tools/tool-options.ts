import { mesosVersion } from "@mesolite/runtime/mesos-version";
import { Command } from "commander";
import { report } from "../report.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { fromContext, masterGroup } from "./tool-master.ts";

/** The exit statuses of the Apache Mesos tools for a missing option and an unknown option. */
const missingStatus = 255;
const unknownStatus = 2;

interface Tool {
  readonly name: string;
  readonly about: string;
  /** Required options with their help texts. Each takes a value. */
  readonly required: Readonly<Record<string, string>>;
  readonly add?: (command: Command) => void;
}

/** Runs one of the small client tools. Options are `--name=value` or `--name value`. Ctrl-C exits with status 130. */
export async function runTool<Options extends Readonly<Record<string, unknown>>>(
  { name, about, required, add }: Tool,
  run: (options: Options) => Promise<void>,
): Promise<void> {
  const command = new Command(name)
    .description(about)
    .configureOutput({ writeOut, writeErr })
    .version(`mesos ${mesosVersion}`, "--version")
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : unknownStatus));
  for (const [option, help] of Object.entries(required)) command.option(`--${option} <${option}>`, help);
  add?.(command);
  command.parse();
  await report(async () => {
    if (command.getOptionValue("master") === undefined && masterGroup(undefined)) command.setOptionValue("master", fromContext);
  });
  const options = command.opts<Options>();
  const missing = Object.keys(required).find((option) => !options[option]);
  if (missing !== undefined) {
    writeErr(`Missing --${missing}\n\n${command.helpInformation()}`);
    process.exit(missingStatus);
  }
  process.once("SIGINT", () => writeOut("\n", () => process.exit(130)));
  await report(() => run(options));
  process.exit(0); // An open ZooKeeper session would keep the process alive.
}
