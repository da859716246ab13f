import { existsSync, statSync } from "node:fs";
import { isAbsolute } from "node:path";

const usage = `Usage: mpirun.mjs [options] [options of mpirun] PROGRAM [arguments]

  -n RANKS            number of ranks (default 1)
  --cpus CPUS         CPUs of each rank (default 0.25)
  --mem MIB           memory of each rank (default 64)
  --role ROLE         role whose resources the job uses (default: your team's, or *)
  --file PATH         also copy this file or directory to the agents; can be repeated
  --master HOST:PORT  address of the master (default: the cluster that "mesolite" uses)

If PROGRAM or an argument is the relative path of a file below the current directory, that file is copied to the agents.
`;

const numbers = new Map([
  ["-n", "ranks"],
  ["-np", "ranks"],
  ["--cpus", "cpus"],
  ["--mem", "memMiB"],
]);

/**
 * Parses this program's options up to the first unknown argument. `words` holds the remaining arguments, for mpirun. Exits with
 * the usage text on invalid input.
 */
export function readArguments(given, env) {
  const job = { ranks: 1, cpus: 0.25, memMiB: 64, role: "*", master: undefined };
  const files = [];
  const words = [...given];
  while ([...numbers.keys(), "--role", "--file", "--master"].includes(words[0]?.split("=")[0])) {
    const [option, value = words.shift()] = words.shift().split(/=(.*)/s);
    if (!value) reject(`${option} needs a value`);
    if (option === "--file") files.push(value);
    else if (!numbers.has(option)) job[option.slice(2)] = value;
    else if (Number(value) > 0 && Number.isFinite(Number(value))) job[numbers.get(option)] = Number(value);
    else reject(`${option} ${value}: expected a positive number`);
  }
  if (words[0] === "--help") {
    process.stdout.write(usage);
    process.exit(0);
  }
  if (words.length === 0) reject("PROGRAM is missing");
  if (!Number.isInteger(job.ranks)) reject(`-n ${job.ranks}: expected a whole number`);
  for (const file of files) if (!isLocal(file)) reject(`--file ${file}: expected an existing relative path without ".."`);
  const named = words.filter((word) => isLocal(word) && statSync(word).isFile());
  return { ...job, words, files: [...new Set([...files, ...named])], login: loginOf(env) };
}

function isLocal(path) {
  return !isAbsolute(path) && !path.split("/").includes("..") && existsSync(path);
}

/** The SDK reads these variables only without `--master`. Without them, it uses the context of `mesolite login`. */
function loginOf({ MESOLITE_TOKEN: token, MESOLITE_PRINCIPAL: principal, MESOLITE_SECRET: secret }) {
  if (token) return { token };
  return principal && secret ? { credential: { principal, secret } } : {};
}

function reject(problem) {
  process.stderr.write(`mpirun.mjs: ${problem}\n\n${usage}`);
  process.exit(2);
}
