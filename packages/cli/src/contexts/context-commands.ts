import { type ClientError, ClusterClient } from "@mesolite/client";
import { urlsOf } from "@mesolite/client/contexts";
import { nodeTransport } from "@mesolite/client/node";
import { type Command, Option } from "commander";
import { CommandError, report } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { trustOnly } from "./apply-context.ts";
import { type Context, isBuiltIn, localContext, localName, loginOfContext, machineName } from "./context.ts";
import { readContextFile, updateContextFile, withContext, withoutContext } from "./context-file.ts";
import { logIn, type LoginOptions, warnOfOverrides } from "./login.ts";
import { findMachineContext, machineDirOf } from "./machine-context.ts";
import { selectContext, unknownContext } from "./select-context.ts";
import { caHash } from "./server-ca.ts";

const contextHelp = `
A context has the addresses of a cluster, its CA and your credentials. "mesolite login" creates one. Two are built in: "local" is
the cluster of "mesolite up", and "machine" is the cluster that this machine joined with "init" or "join".

A command uses the first of these: --marathon and --master, their variables, --context or MESOLITE_CONTEXT, the current context,
"machine", "local". The contexts are stored in $XDG_CONFIG_HOME/mesolite/contexts.json, by default below ~/.config.
`;

/** Adds `login`, `logout` and `context`. */
export function addContextCommands(program: Command): void {
  const login = program
    .command("login")
    .description("Verify a cluster, log in, and save both as the current context")
    .argument("[url]", "URL of Marathon, such as https://10.0.0.1:8443, or a comma-separated list; default: the current context")
    .option("--name <name>", "name of the context; default: the name of the cluster")
    .option("--ca-hash <hash>", "trust the cluster's CA if its certificate has this hash, sha256:HEX, instead of asking")
    .option("--ca-file <path>", "trust the CA certificates in this PEM file")
    .addOption(new Option("--user, --principal <name>", "user name").env("MESOLITE_PRINCIPAL"))
    .option("--sso", "log in through a browser; the default in a terminal if the cluster has single sign-on")
    .option("--password-stdin", "read the password from standard input instead of a prompt or MESOLITE_SECRET")
    .addOption(new Option("--token <token>", "token to use instead of a password").env("MESOLITE_TOKEN"))
    .option("--master <urls>", "URLs of the masters of a cluster that was set up by hand; default: the one that Marathon uses")
    .option("--allow-http", "allow sending the password without TLS to another machine")
    .action((url: string | undefined, options: Omit<LoginOptions, "isPrincipalTyped">) => {
      const isTyped = (name: string): boolean => login.getOptionValueSource(name) === "cli";
      const isPrincipalTyped = isTyped("principal") && !isTyped("token");
      // The password in the environment belongs to the user name in the environment, if there is one.
      const isOtherUser = options.principal !== (process.env["MESOLITE_PRINCIPAL"] ?? options.principal);
      const secret = isOtherUser ? undefined : process.env["MESOLITE_SECRET"];
      return report(() => logIn(url, { ...options, secret, isPrincipalTyped }));
    });
  program
    .command("logout")
    .description("Delete the credentials of a context, and keep its addresses")
    .argument("[name]", "default: the current context")
    .action((name: string | undefined) => report(() => endSession(name ?? nameInUse()).then(() => logOut(name))));
  const context = program.command("context").description("List and select clusters").addHelpText("after", contextHelp);
  addListingOptions(context.command("list", { isDefault: true }).alias("ls").description("List the contexts")).action(
    (options: ListingOptions) =>
      report(() => {
        warnOfOverrides();
        return showListing(options, async () => contextListing());
      }),
  );
  context.command("use <name>").description("Make a context the current one").action(reported(use));
  context
    .command("show [name]")
    .description("Show the addresses, user and CA hash of a context; default: the one in use")
    .option("--dir <path>", "show the context of the machine that init or join set up in this directory")
    .option("--json", "print JSON")
    .option("--ca", "print only the certificate of the cluster's CA, for clients such as curl")
    .action((name: string | undefined, options: ShowOptions) => report(async () => show(name, options)));
  context.command("remove <name>").aliases(["rm", "delete"]).description("Delete a context").action(reported(remove));
}

function reported<T>(run: (argument: T) => void): (argument: T) => Promise<void> {
  return (argument) => report(async () => run(argument));
}

/** The name of the context that commands use if they get no address. */
function nameInUse(): string {
  const chosen = process.env["MESOLITE_CONTEXT"] || readContextFile().current;
  return chosen ?? (findMachineContext(machineDirOf()) ? machineName : localName);
}

function userOf({ principal, token }: Context): string {
  return token === undefined ? (principal ?? "-") : "(token)";
}

function contextListing(): Listing {
  const inUse = nameInUse();
  const hasMachine = inUse === machineName || findMachineContext(machineDirOf()) !== undefined;
  const names = [...readContextFile().contexts.keys(), ...(hasMachine ? [machineName] : []), localName];
  const contexts = names.map((name) => ({ name, isCurrent: name === inUse, ...summaryOf(name) }));
  const rows = contexts.map(({ name, isCurrent, user = "-", marathon, loginUrl, problem }) => [
    isCurrent ? "*" : "",
    name,
    user,
    problem ?? loginUrl ?? marathon.join(","),
  ]);
  return { json: contexts, text: () => columns([["", "NAME", "USER", "MARATHON"], ...rows]) };
}

function summaryOf(name: string): {
  readonly user?: string;
  readonly marathon: readonly string[];
  readonly loginUrl?: string | undefined;
  readonly problem?: string;
} {
  try {
    const context = selectContext({ context: name })?.context ?? localContext;
    const user = userOf(context);
    return { ...(user !== "-" && { user }), marathon: context.marathon, loginUrl: context.loginUrl };
  } catch (error) {
    if (error instanceof CommandError) return { marathon: [], problem: error.message };
    throw error;
  }
}

function use(name: string): void {
  selectContext({ context: name });
  updateContextFile((file) => ({ ...file, current: name }));
  writeOut(`The current context is now "${name}".\n`);
  warnOfOverrides();
}

interface ShowOptions {
  readonly ca?: boolean;
  readonly dir?: string;
  readonly json?: true;
}

function show(wanted: string | undefined, { dir, json, ca }: ShowOptions): void {
  const selected = selectContext({ context: wanted ?? (dir === undefined ? nameInUse() : undefined), dir });
  const { name = localName, context = localContext, machineDir } = selected ?? {};
  if (ca) {
    if (context.ca === undefined) throw new CommandError(`The context "${name}" has no CA of its own`);
    return writeOut(context.ca);
  }
  const { marathon, master, cluster, zookeeper, loginUrl, publicMarathon, principal } = context;
  const hash = context.ca === undefined ? undefined : hashOrProblem(context.ca);
  if (json) {
    const fields = { name, principal, marathon, master, cluster, zookeeper, loginUrl, publicMarathon, caHash: hash, machineDir };
    return writeOut(`${JSON.stringify(fields, undefined, 2)}\n`);
  }
  const rows = Object.entries({
    Name: name,
    User: userOf(context),
    "Login URL": loginUrl,
    "Public URLs": publicMarathon?.join(", "),
    Marathon: marathon.join(", "),
    Masters: master.join(", "),
    "Cluster API": cluster?.join(", "),
    ZooKeeper: zookeeper,
    "CA hash": hash,
    Directory: machineDir,
  });
  writeOut(columns(rows.flatMap(([label, value]) => (value ? [[`${label}:`, value]] : []))));
}

function hashOrProblem(ca: string): string {
  try {
    return caHash(ca);
  } catch {
    return "(the certificate is invalid; log in again)";
  }
}

function remove(name: string): void {
  if (isBuiltIn(name)) throw new CommandError(`The context "${name}" is built in, and cannot be removed`);
  updateContextFile((file) => {
    if (!file.contexts.has(name)) throw unknownContext(name);
    return withoutContext(file, name);
  });
  writeOut(`Removed the context "${name}". Commands use "${nameInUse()}".\n`);
}

/** The password of a session is twice as long as a user's. */
async function endSession(name: string): Promise<void> {
  const context = readContextFile().contexts.get(name);
  if (!context || "machineDir" in context || !/^mesolite_[\da-f]{64}$/.test(context.secret ?? "")) return;
  trustOnly(context.ca);
  const client = new ClusterClient({
    url: urlsOf(context, "cluster"),
    credential: loginOfContext(context),
    timeoutMs: 10_000,
    transport: nodeTransport,
  });
  await client.call("DELETE /sessions/{id}", { params: { id: "current" } }).catch((error: ClientError) => {
    if (error.status !== 401) writeErr(`Warning: the session stays valid until it expires: ${error.message}\n`);
  });
}

function logOut(wanted: string | undefined): void {
  const name = wanted ?? nameInUse();
  if (name === localName) return writeOut(`The context "${localName}" has no credentials.\n`);
  updateContextFile((file) => {
    const stored = file.contexts.get(name);
    if (stored === undefined && name !== machineName) throw unknownContext(name);
    if (stored === undefined || "machineDir" in stored)
      throw new CommandError(
        `The context "${name}" uses the credentials of this machine, so there is no login to delete. Select another context with "mesolite context use NAME"`,
      );
    return withContext(file, name, { ...stored, principal: undefined, secret: undefined, token: undefined });
  });
  writeOut(`Deleted the credentials of "${name}". Run "mesolite login --name ${name}" to log in again.\n`);
}
