import { defaultMachineDir } from "@mesolite/member-server/layout";
import { type Command, Option } from "commander";
import { CommandError, report } from "../report.ts";
import type { LeaveOptions } from "./leave.ts";
import type { InitOptions, JoinOptions, SetupOptions } from "./set-up.ts";
import type { VolumeDiskOptions } from "./volume-disk.ts";

const flagsHelp = `
Running the command again is safe. It finishes an interrupted run, and starts the installed version of Mesolite.

Daemon flags follow "--", as for "mesolite up". A flag goes to every daemon that has it, or with a prefix to one of master, agent,
marathon, dns, proxy, zookeeper and member. The flags that create a cluster become its settings (see "mesolite config"), unless they
describe the machine, as resources, addresses, ports and files do. All other flags are stored on this machine. Another run with "--"
replaces them, lists those that it drops, and asks for confirmation in a terminal.
`;

/** Adds `init`, `join`, `leave`, `volume-disk` and `member`. */
export function addMachineCommands(program: Command): void {
  const init = program
    .command("init")
    .usage("[options] [-- daemon flags]")
    .description("Create a cluster with TLS and authentication, with this machine as its first master");
  addSetupOptions(init)
    .option("--cluster-name <name>", "name of the cluster, which the web UI and contexts show")
    .option("--network-range <cidr>", "addresses of the containers; default: a private /11 that no route of this machine uses")
    .option("--zk <url>", "use an existing ZooKeeper ensemble, such as zk://zk1:2181,zk2:2181/mesolite")
    .option(
      "--restore <source>",
      "rebuild a cluster whose masters are all lost, from a backup file or repository; a machine of that cluster keeps its volumes",
    )
    .option("--passphrase-file <file>", "read the passphrase of the backup from this file")
    .addHelpText(
      "after",
      `${flagsHelp}
Examples
  sudo mesolite init
  sudo mesolite init --ip 10.0.0.5 -- --attributes=rack:a --proxy.port=8000
  sudo mesolite init --adopt --dry-run
  sudo -E mesolite init --restore s3:https://s3.example.com/backups
  sudo mesolite init --foreground --dir /tmp/a --ip 127.0.0.71 --name a`,
    )
    .action((options: InitOptions) =>
      report(async () => (await import("./set-up.ts")).init({ ...options, daemonFlags: splitArguments(init, 0).daemonFlags })),
    );

  const join = program
    .command("join")
    .usage("[options] [TOKEN] [-- daemon flags]")
    .description('Add this machine to a cluster. TOKEN is from "mesolite join-token", and "-" reads it from standard input');
  addSetupOptions(join)
    .option("--external-zk", "do not check for ZooKeeper, because the cluster was created with --zk")
    .option("--recover", "on a master with a new address: become the only master if no other one responds")
    .addHelpText(
      "after",
      `${flagsHelp}
A machine that has already joined needs no token. With a new token, it learns the current addresses of the masters.
Run the command after the machine's address has changed, or after "mesolite cluster recover" has dropped it. It keeps its identity
and its volumes.

Examples
  sudo mesolite join TOKEN
  sudo mesolite join TOKEN --adopt
  sudo mesolite join --ip 10.0.0.22
  ssh a sudo mesolite join-token agent --quiet | sudo mesolite join - -- --attributes=rack:b`,
    )
    .action((options: JoinOptions) =>
      report(async () => {
        const { operands, daemonFlags } = splitArguments(join, 1);
        await (await import("./set-up.ts")).join(operands[0], { ...options, daemonFlags });
      }),
    );

  program
    .command("leave")
    .description("Move the tasks off this machine, remove it from its cluster, and stop its daemons")
    .addOption(dirOption())
    .option("-y, --yes", "do not ask for confirmation (required without a terminal, with --force or persistent volumes)")
    .option("--move-volumes", "move persistent volumes and their apps to other machines first")
    .option("--leave-data", "start apps with a writable host path on other machines, without that data")
    .option("--timeout <time>", "fail if Marathon's instances have not moved within this time; default: wait indefinitely")
    .option(
      "--force",
      "kill the tasks instead of moving them, and leave even if the cluster is unreachable or this is its last master",
    )
    .addHelpText(
      "after",
      `
Persistent volumes and other data stay on this machine, and the command prints their directory. Without --move-volumes, apps with
volumes on this machine stay down until "mesolite volumes restore". If a move fails, the machine stays in the cluster.
To repair a machine and keep its volumes, use "mesolite join" instead.

On a copy of a machine, such as a cloned VM, the command resets only the copy.

After Ctrl-C or a timeout, run the command again to finish, or "mesolite undrain NAME" to cancel.`,
    )
    .action((options: LeaveOptions) => report(async () => (await import("./leave.ts")).leave(options)));

  program
    .command("volume-disk")
    .description("Put this machine's volumes on XFS, which shortens the pause of their backups")
    .addOption(dirOption())
    .addOption(new Option("--device <path>", "format this empty disk or partition").conflicts("size"))
    .option("--size <size>", "use a preallocated file of this size, or enlarge that file")
    .option("-y, --yes", "do not ask for confirmation (required without a terminal)")
    .addHelpText(
      "after",
      `
The volumes are copied while the apps run. All tasks on the machine then stop for the last changes, and start again. After an
interruption, run the command again.

Without options, the command shows the disk, mounts it if necessary, and uses the new space of an enlarged device.

Examples
  sudo mesolite volume-disk --device /dev/sdb
  sudo mesolite volume-disk --size 100GB`,
    )
    .action((options: VolumeDiskOptions) => report(async () => (await import("./volume-disk.ts")).volumeDisk(options)));

  program
    .command("member")
    .description("Run the daemon that manages a machine from init or join. The unit mesolite.service runs this command")
    .addOption(dirOption())
    .action((options: Pick<SetupOptions, "dir">) => report(async () => (await import("./set-up.ts")).member(options)));
}

function dirOption(): Option {
  return new Option("--dir <path>", "directory for the machine's keys, data and logs")
    .default(defaultMachineDir)
    .env("MESOLITE_DIR");
}

function addSetupOptions(command: Command): Command {
  return command
    .allowExcessArguments()
    .option(
      "--ip <address>",
      "address at which other machines reach this one; default: that of the outgoing route, but init prefers a private network card",
    )
    .option("--public-address <host>", "address or name at which users reach this machine, if it differs from --ip")
    .option("--name <name>", "unique name of this machine; default: its host name")
    .addOption(dirOption())
    .option("--foreground", "run the daemons as child processes instead of installing systemd units")
    .addOption(
      new Option(
        "--adopt",
        'take over the daemons that were configured by hand or started by "mesolite up"; tasks keep running',
      ).conflicts(["restore", "recover", "ignoreExisting"]),
    )
    .addOption(
      new Option("--adopt-dir <path>", 'like --adopt, for this directory of "mesolite up" or this work directory').implies({
        adopt: true,
      }),
    )
    .option("--dry-run", "with --adopt: only print the plan")
    .addOption(new Option("--undo", "with --adopt: go back to the old daemons, unless an agent has moved").conflicts("dryRun"))
    .option("--ignore-existing", "set the machine up although it has other daemons or tasks, which stay unmanaged")
    .option(
      "-y, --yes",
      "do not ask before an adoption, or before stored flags are dropped or a backup is restored (required in a script)",
    )
    .option("--install-packages", "install WireGuard, restic, rsync, and on a master Java and ZooKeeper, without a prompt")
    .option("--install-zookeeper", "same as --install-packages");
}

/** Commander drops the `--`, so its position comes from the process's arguments. */
function splitArguments(
  command: Command,
  maxOperands: number,
): Pick<SetupOptions, "daemonFlags"> & { operands: readonly string[] } {
  const separator = process.argv.indexOf("--");
  const count = command.args.length - (separator < 0 ? 0 : process.argv.length - separator - 1);
  // The error does not quote the argument, which may be a token.
  if (count > maxOperands) throw new CommandError(`Too many arguments. See mesolite ${command.name()} --help`);
  return { operands: command.args.slice(0, count), daemonFlags: separator < 0 ? undefined : command.args.slice(count) };
}
