// Entry point of `mesolite`, which has the commands that Mesos and Marathon do not. Each command's code is loaded on demand, so
// that client commands do not wait for daemon code to load.
import { readFileSync } from "node:fs";
import { mesosVersion } from "@mesolite/runtime/mesos-version";
import { aliases, commands, programWith } from "./commands.ts";
import { fullHelp, shortHelp } from "./help-text.ts";

/** In a script with Windows line endings, the carriage return ends up in the last argument or becomes a separate argument. */
const words = withCommandFirst(process.argv.slice(2));
/** The arguments after `run --` belong to another program, and stay unchanged. */
const ownCount = words[0] === "run" && words.includes("--") ? words.indexOf("--") : words.length;
const typed = words.flatMap((word, i) => (i > ownCount ? [word] : word === "\r" ? [] : [word.replace(/\r$/, "")]));
const [first, ...rest] = typed;
// `mesolite help logs` is the same as `mesolite logs --help`.
const [name = "help", args] = first === "help" && /^\w/.test(rest[0] ?? "") ? [rest[0], ["--help"]] : [first, rest];

// These texts contain no data from the cluster, so they do not need the escaping in print.ts. The console ignores a closed pipe.
if (name === "--version" || name === "-V") {
  // This file always runs from dist/. Importing `mesoliteVersion` would load three more files.
  const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as { version: string };
  console.log(`mesolite ${version} (speaks Mesos ${mesosVersion})`);
} else if (name === "help" || name === "--help" || name === "-h") {
  console.log((args.includes("--all") || args.includes("-a") ? fullHelp : shortHelp).trimEnd());
} else if (name === "__complete") {
  await (await import("./completion/print-completions.ts")).printCompletions(args);
} else if (Object.hasOwn(commands, aliases[name] ?? name)) {
  await run(aliases[name] ?? name);
} else {
  await runService();
}

/** As with Docker and kubectl, `--context` may precede the command. */
function withCommandFirst(all: readonly string[]): readonly string[] {
  const count = all[0] === "--context" ? 2 : all[0]?.startsWith("--context=") ? 1 : 0;
  if (count > 0) process.env["MESOLITE_CONTEXT"] = all[count - 1]?.replace(/^--context=/, "") ?? "";
  return all.slice(count);
}

/** Runs the daemon that has this name. The service definitions are loaded only here, so that other commands start without them. */
async function runService(): Promise<void> {
  const { services } = await import("@mesolite/cluster/services");
  const service = services.find((each) => each.name === name);
  if (service === undefined) {
    const { unknownCommand } = await import("./unknown-command.ts");
    console.error(unknownCommand(name, [...Object.keys(commands), ...services.map((each) => each.name)]));
    process.exitCode = 1;
    return;
  }
  const { runDaemon } = await import("./daemon/run-daemon.ts");
  process.argv.splice(2, Infinity, ...args);
  await runDaemon(service);
}

async function run(command: string): Promise<void> {
  const program = await programWith(command);
  await program.parseAsync([command, ...args], { from: "user" });
}
