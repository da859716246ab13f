const usage = `Usage: mpirun.mjs [-n RANKS] [--cpus CPUS] [--mem MIB] [--master HOST:PORT] [options of mpirun] PROGRAM [arguments]

Each rank has CPUS (0.25) and MIB (64) of its own. PROGRAM must be on every agent, under the same path.
`;

const meaning = { "-n": "ranks", "-np": "ranks", "--cpus": "cpus", "--mem": "memMiB", "--master": "master" };

/**
 * Parses this program's options up to the first unknown argument. `words` holds the remaining arguments, for mpirun. Exits with
 * the usage text on invalid input.
 */
export function readArguments(given, { MESOLITE_MASTER: master = "127.0.0.1:5050" }) {
  const job = { ranks: 1, cpus: 0.25, memMiB: 64, master };
  const words = [...given];
  while (words[0] in meaning) {
    const [option, value] = words.splice(0, 2);
    job[meaning[option]] = option === "--master" ? value : Number(value);
  }
  const isRight = words.length > 0 && Number.isInteger(job.ranks) && [job.ranks, job.cpus, job.memMiB].every((one) => one > 0);
  if (isRight && words[0] !== "--help") return { ...job, words };
  process.stderr.write(usage);
  return process.exit(words[0] === "--help" ? 0 : 2);
}
