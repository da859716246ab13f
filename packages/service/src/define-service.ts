// Describes a daemon to the programs that launch it or report on it. These definitions are read by `--help`, `--version`,
// `mesolite certs` and the supervisor of `mesolite up`. To keep those lightweight, a definition imports only its flags, and loads
// the server code in `start`.
import {
  type Flags,
  type FlagsInput,
  type FlagsOutcome,
  type FlagTable,
  type Logger,
  mesosVersion,
  parseMarathonFlags,
  parseStoutFlags,
  readTextFile,
} from "@mesolite/runtime";
import type { Daemon } from "./lifecycle/daemon.ts";

/** The output of `--version` for the programs that replace an Apache Mesos program. */
export const mesosVersionText = `mesos ${mesosVersion}`;

/** A program in `bin/` that runs until it is stopped. */
export interface DaemonProgram<Table extends FlagTable = FlagTable> {
  /**
   * The command names, with the preferred one first. The name that the user invoked appears in log file names, in messages and as
   * the process name.
   */
  readonly programs: readonly [string, ...string[]];
  readonly flags: Table;
  /** Default: `mesos`, which means `--name=value`, `--no-name` and `MESOS_NAME`. */
  readonly flagSyntax?: "mesos" | "marathon";
  /** The output of `--version`. */
  readonly version: string;
  /** The exit status after an uncaught exception. Default: 1. */
  readonly crashExitStatus?: number;
  /** Loads the server's code and starts it. @throws StartError */
  start(flags: Flags<Table>, log: Logger, overrides?: StartOverrides): Promise<Daemon>;
}

/** Options that `mesolite up` sets and that have no flag. */
export interface StartOverrides {
  /**
   * The allowed hosts and ports. Requests with any other `Host` or `Origin` header are rejected, so that a web page cannot run
   * commands on the developer's machine.
   */
  readonly guardOrigin: { readonly hosts: readonly string[]; readonly ports: () => readonly number[] };
}

/** One kind of daemon in a cluster. */
export interface Service<Name extends string = string, Table extends FlagTable = FlagTable> extends DaemonProgram<Table> {
  /**
   * The service's name, as one lowercase word. `mesolite NAME` runs it, and it appears in the names of the certificate files.
   * `mesolite up` also uses it for the state directory and for the options `--NAME-port` and `--NAME.FLAG`.
   */
  readonly name: Name;
  /** The display name, such as `Mesos master`. */
  readonly title: string;
  /** The beginning of the daemon's flag reference page: a paragraph of Markdown, and a command line. */
  readonly reference: { readonly intro: string; readonly example: string };
  readonly up: UpSettings;
  readonly security: SecuritySettings;
}

/** How `mesolite up` runs the service. */
export interface UpSettings {
  readonly defaultPort: number;
  /** The daemon's port flag, which `mesolite up` sets from `--NAME-port`. */
  readonly portFlag: string;
  /** The help text of `--NAME-port`. */
  readonly portHelp: string;
  /** Returns the flags that `up` sets, as environment variables. The user's flags override them. */
  readonly env: (place: UpPlace) => Readonly<Record<string, string>>;
  /**
   * If set, `mesolite up` delays the first start of this service until the master is running. `preload` loads the server's code
   * during that wait.
   */
  readonly afterMaster?: { readonly preload: () => Promise<unknown> };
  /**
   * Set for a service that the cluster can run without. `mesolite up` starts it after Marathon, skips it with `--no-NAME`, and
   * moves it to another port if its default port is in use.
   */
  readonly optional?: OptionalUpSettings;
}

export interface OptionalUpSettings {
  /** The default of each further port, by its flag. These ports also move if they are in use. */
  readonly morePorts?: Readonly<Record<string, number>>;
  /** Returns the address that `up` prints. The default is the daemon's URL. */
  readonly addressText?: (place: UpPlace) => string;
}

export interface UpPlace {
  readonly ip: string;
  readonly port: number;
  /** The directory for this daemon's state. */
  readonly dir: string;
  /** The master's `host:port`. */
  readonly master: string;
  /** Marathon's URL. */
  readonly marathon: string;
}

/** What `mesolite doctor` and `mesolite certs` need to know. */
export interface SecuritySettings {
  /**
   * The keys are the flags that enable authentication. Each value describes what an unauthenticated client can do while that flag
   * is off.
   */
  readonly authenticationFlags: Readonly<Record<string, string>>;
  /**
   * An HTTP port that has no authentication, and so must not be reachable from other machines. `mesolite doctor` checks it by
   * requesting `path`, at the addresses that Marathon lists and those in `--NAME URL`.
   */
  readonly openPort?: { readonly flag: string; readonly path: string; readonly risk: string; readonly remedy: string };
  /** The setting that encrypts the traffic on all of the daemon's ports. */
  readonly tlsSetting: string;
  /** For a daemon that reads its certificate and key from one file: the environment variable that names the file. */
  readonly keystoreVariable?: string;
  /** The command line that `mesolite certs` shows as an example. */
  readonly exampleCommand: string;
}

/** Checks a definition, and infers the type of the flags that `start` receives. */
export function defineService<const Name extends string, Table extends FlagTable>(
  service: Service<Name, Table>,
): Service<Name, Table> {
  return service;
}

/** Parses a command line and an environment in the syntax of a daemon. */
export function parseDaemonFlags<Table extends FlagTable>(
  { flags, flagSyntax, version }: Omit<DaemonProgram<Table>, "start">,
  input: Pick<FlagsInput, "program" | "argv" | "env">,
): FlagsOutcome<Table> {
  const parse = flagSyntax === "marathon" ? parseMarathonFlags : parseStoutFlags;
  return parse({ ...input, specs: flags, readFile: readTextFile, version });
}
