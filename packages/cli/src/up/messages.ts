import { delimiter, dirname, relative } from "node:path";
import { errorMessage, shellWord } from "@mesolite/base";
import { services } from "@mesolite/cluster/services";
import { type AllInOne, defaultUpOptions, type UpOptions } from "@mesolite/cluster/up";
import { localContext } from "../contexts/context.ts";
import { selectContext } from "../contexts/select-context.ts";

/** Returns the message that is printed once the cluster is up. */
export function startupMessage({ urls, notes }: AllInOne, { dir }: UpOptions, tookMs: number): string {
  const target = targetOptions(urls.marathon[0] ?? "", urls.master[0] ?? "");
  const addresses = services.flatMap(({ name, title }) => {
    const [first, ...others] = urls[name];
    if (first === undefined) return [];
    return `    ${title.padEnd(14)} ${first}${others.length === 0 ? "" : ` and ${others.length} more`}`;
  });
  return `
  Mesolite is up (${(tookMs / 1000).toFixed(1)} s); state and logs in ${dir}

${addresses.join("\n")}
${notes.map((note) => `\n  ${note}`).join("")}${notes.length === 0 ? "" : "\n"}
  Try this in another terminal:
    echo '{"id": "/web", "cmd": "python3 -m http.server $PORT0", "cpus": 0.1, "mem": 32}' | ${typed("mesolite")} apply -${target}
    ${typed("mesolite")} ps${target}

  Ctrl-C ends it; tasks keep running.

`;
}

/** Returns the options that direct a command to this cluster, so that the example cannot be deployed to another one. */
function targetOptions(marathon: string, master: string): string {
  const isDefault = localContext.marathon.includes(marathon) && localContext.master.includes(master);
  if (process.env["MESOLITE_MASTER"]) return ` --marathon ${marathon} --master ${master}`;
  return isDefault && !process.env["MESOLITE_MARATHON"] && contextNote() === "" ? "" : ` --marathon ${marathon}`;
}

/** Returns a note if other commands would not contact the cluster of `up`, and otherwise an empty string. */
export function contextNote(): string {
  const variable = process.env["MESOLITE_CONTEXT"];
  const remedy = variable ? "unset MESOLITE_CONTEXT" : `${typed("mesolite")} context use local`;
  try {
    const selected = selectContext({ context: variable });
    if (selected === undefined) return "";
    const { name, context } = selected;
    return `  Note: commands use the context "${name}" (${context.marathon[0]}). To use the local cluster:\n    ${remedy}\n\n`;
  } catch (error) {
    return `  Note: ${errorMessage(error)}\n\n`;
  }
}

/**
 * Returns the message that is printed on shutdown.
 * @param running the number of running tasks, or undefined if it is unknown
 */
export function shutdownMessage(running: number | undefined, dir: string): string {
  if (running === 0) return "\nMesolite is down. No task is running.\n";
  const tasks = running === undefined ? "Its tasks keep" : running === 1 ? "1 task keeps" : `${running} tasks keep`;
  const own = dir === defaultUpOptions.dir ? [] : ["--dir", dir];
  const [up, down] = [commandLine("up", process.argv.slice(3)), commandLine("down", own)];
  return `\nMesolite is down. ${tasks} running.\n  ${up}   restarts the cluster and recovers running tasks\n  ${down}   stops all tasks\n`;
}

function commandLine(command: string, args: readonly string[]): string {
  const isScript = process.env["npm_lifecycle_event"] === "up";
  const quoted = args.map(shellWord);
  const start = isScript ? ["npm", "run", command, ...(args.length === 0 ? [] : ["--"])] : [typed("mesolite"), command];
  return [...start, ...quoted].join(" ");
}

/** Returns the command that runs `program`, which is in the same directory as the current `script`. */
export function typed(
  program: string,
  script = process.argv[1] ?? "",
  { PATH, npm_lifecycle_event: event } = process.env,
): string {
  if (event === "npx") return `npx ${program}`; // npx adds the directory to PATH only temporarily, so the user must type `npx` again.
  const directory = dirname(script);
  if ((PATH ?? "").split(delimiter).includes(directory)) return program;
  // With `npm run up`, the script path has no directory. The working directory is then the checkout, so use `bin/`.
  return directory === "." ? `bin/${program}` : `${relative(process.cwd(), directory) || "."}/${program}`;
}
