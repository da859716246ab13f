// The rounds of the batch benchmark. They run in a sandbox, and print their measurements as JSON.
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { root } from "../../scripts/prepare.mjs";
import { startDaemon, until } from "../peers/daemon.mjs";
import { addSecondNamespace, sh, startCluster } from "../two-machines.mjs";

const directory = process.argv[2];
const [singleRounds, arrayRounds, size] = process.argv.slice(3).map(Number);
const slots = 32;

/** The settings are those for high throughput: no accounting, no cgroups, little logging, and no delay before scheduling. */
async function startSlurm() {
  const settings = `ClusterName=bench
    SlurmctldHost=localhost
    AuthInfo=socket=${directory}/munge.socket
    StateSaveLocation=${directory}/slurm-state
    SlurmdSpoolDir=${directory}/slurm-spool
    SlurmctldPidFile=/run/slurmctld.pid
    SlurmdPidFile=/run/slurmd.pid
    SlurmctldDebug=error
    SlurmdDebug=error
    SlurmdParameters=config_overrides
    ProctrackType=proctrack/pgid
    TaskPlugin=task/none
    MpiDefault=none
    SelectType=select/cons_tres
    SelectTypeParameters=CR_CPU
    SchedulerType=sched/builtin
    SchedulerParameters=batch_sched_delay=0,sched_min_interval=0,sched_interval=1
    NodeName=localhost CPUs=${slots}
    PartitionName=all Nodes=ALL Default=YES\n`;
  writeFileSync((process.env.SLURM_CONF = `${directory}/slurm.conf`), settings.replace(/^ +/gm, ""));
  await sh("hostname localhost; mkdir slurm-state slurm-spool slurm-output; mungekey -k munge.key");
  const files = ["key", "pid", "seed"].map((name) => `--${name}-file=${directory}/munge.${name}`);
  startDaemon("munge.log", "munged", ["-Ff", "--num-threads=10", `--socket=${directory}/munge.socket`, ...files]);
  await until(() => sh("munge -n -S munge.socket"));
  for (const daemon of ["slurmctld", "slurmd"]) startDaemon(`${daemon}.log`, daemon, ["-D"]);
  await until(() => sh("sinfo -h | grep idle"));
}

async function measure(rounds, commands) {
  const times = { mesolite: [], slurm: [] };
  for (let round = 0; round < rounds; round++)
    for (const [system, command] of Object.entries(commands)) {
      await sleep(1_000);
      const startMs = performance.now();
      await sh(command);
      times[system].push(performance.now() - startMs);
    }
  return times;
}

process.chdir(directory);
process.env.HOME = directory;
await addSecondNamespace();
await startSlurm();
await startCluster([`--agent.resources=cpus:${slots};mem:${slots * 256}`]);
const run = `${process.execPath} ${root}/bin/mesolite run`;
const one = { mesolite: `${run} -- true`, slurm: "srun true" };
await measure(1, one);
const single = await measure(singleRounds, one);
// `sbatch --wait` checks ever more rarely, and would add up to 32 seconds.
const wait = 'while [ -n "$(squeue -h)" ]; do sleep 0.25; done';
const slurm = `cd slurm-output; sbatch --array=1-${size} --wrap true; ${wait}`;
const array = await measure(arrayRounds, { mesolite: `${run} --array ${size} -- true`, slurm });
if (Number(await sh("ls slurm-output | wc -l")) !== arrayRounds * size) throw new Error("Slurm has not run all members");
console.log(JSON.stringify({ single, array }));
process.exit(0);
