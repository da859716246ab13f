import { clusterUrl } from "@mesolite/net";
import { type Command, Option } from "commander";
import { CommandError, report } from "../report.ts";
import { marathonAt, optional } from "./request.ts";
import { type Login, loginByToken, withLogin } from "./credentials.ts";

/** The URLs of the cluster. Credentials in a URL are sent with HTTP basic authentication. */
export interface Addresses {
  readonly marathon: string;
  /** Empty if only Marathon was specified and it has no master yet. */
  readonly master: string;
}

interface TypedLogin {
  readonly principal?: string;
  readonly secret?: string;
  readonly token?: string;
}

/** Adds `--marathon`, `--master` and the authentication options to a command that contacts a cluster. */
export function addAddresses(command: Command): Command {
  return command
    .addOption(
      new Option("--marathon <url>", "URL of Marathon; may include credentials, as in http://NAME:PASSWORD@HOST:PORT")
        .default("127.0.0.1:8080", '"http://127.0.0.1:8080"')
        .env("MESOLITE_MARATHON")
        .argParser(plain),
    )
    .addOption(
      new Option(
        "--master <url>",
        "URL of the Mesos master. If you set only --marathon, the default is the master that Marathon uses",
      )
        .default("127.0.0.1:5050", '"http://127.0.0.1:5050"')
        .env("MESOLITE_MASTER")
        .argParser(plain),
    )
    .addOption(new Option("--principal <name>", "user name for authentication").env("MESOLITE_PRINCIPAL"))
    .addOption(
      new Option(
        "--secret <secret>",
        "password for authentication; prefer the environment variable, because other users can see command lines",
      ).env("MESOLITE_SECRET"),
    )
    .addOption(
      new Option("--token <token>", "token to use instead of --principal and --secret; see mesolite token --help").env(
        "MESOLITE_TOKEN",
      ),
    )
    .hook("preAction", (_, action) =>
      report(async () => {
        const isTyped = ["principal", "secret"].some((name) => action.getOptionValueSource(name) === "cli");
        const login = loginOf(action.opts(), isTyped && action.getOptionValueSource("token") !== "cli");
        const logIn = (option: keyof Addresses): void => {
          const source = action.getOptionValueSource(option);
          const address = action.getOptionValue(option) as string;
          action.setOptionValueWithSource(option, withLogin(address && withScheme[option](address), login), source);
        };
        logIn("marathon");
        await findMaster(action);
        logIn("master");
      }),
    );
}

/**
 * @param isPasswordTyped whether the password was given on the command line. If so, the password overrides a token from the
 *   environment
 */
function loginOf({ principal, secret, token }: TypedLogin, isPasswordTyped: boolean): Login | undefined {
  if (token && !isPasswordTyped) return loginByToken(token);
  if (principal === undefined && secret === undefined) return undefined;
  if (principal !== undefined && secret !== undefined) return { principal, secret };
  throw new CommandError(
    `--${principal === undefined ? "principal" : "secret"} is missing: --principal and --secret must be used together`,
  );
}

/**
 * Sets `--master` if the user gave only `--marathon`. The value is the master that Marathon is connected to, because the default
 * address could belong to an unrelated master on this machine.
 */
async function findMaster(command: Command): Promise<void> {
  const isDefault = (option: keyof Addresses): boolean => command.getOptionValueSource(option) === "default";
  if (isDefault("marathon") || !isDefault("master")) return;
  command.setOptionValue("master", await masterOf(command.getOptionValue("marathon") as string));
}

/**
 * @returns the URL of Marathon's master, or an empty string if it has none
 * @throws CommandError if Marathon does not respond
 */
export async function masterOf(marathon: string): Promise<string> {
  const info = await optional(marathonAt(marathon).info());
  const url = info?.marathon_config?.["mesos_leader_ui_url"];
  return typeof url === "string" && /^https?:\/\/./.test(url) ? plain(url) : "";
}

/** Removes trailing slashes. */
function plain(address: string): string {
  return address.replace(/\/+$/, "");
}

/**
 * Adds the scheme to an address such as `127.0.0.1:5050`. LIBPROCESS_SSL_ENABLED selects https for a master's address, but has no
 * effect on Marathon's address.
 */
const withScheme: Readonly<Record<keyof Addresses, (address: string) => string>> = {
  marathon: (address) => (/^https?:\/\//.test(address) ? address : `http://${address}`),
  master: clusterUrl,
};
