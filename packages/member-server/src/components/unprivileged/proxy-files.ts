import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { readdir, realpath, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { daemonUids } from "@mesolite/base/daemons";
import { shellWord } from "@mesolite/base";
import { KernelChanges } from "@mesolite/host-network";
import { type HostFacts, hostFactsVariable, readFirewallRules, SshPorts, settledSignature } from "@mesolite/service";
import type { Layout } from "../../machine/layout.ts";
import { readRegularFile, writeIfChanged } from "../../machine/machine-files.ts";
import { operatorFlag } from "../operator-flags.ts";
import type { ProcessSpec } from "../process-spec.ts";
import { serialQueue } from "../runner.ts";
import { type Confinement, ensureDirectory } from "./confinement.ts";
import { reachableProgram } from "./launcher.ts";

const uid = daemonUids.proxy;
const factsIntervalMs = 3_000;
const inputFlag = /^--(default_certificate|default_key|marathon_credential|cluster_network)=/i;
const outputFlags = ["work_dir", "log_dir", "access_log_file"] as const;

/** Gives the proxy a copy of each file that its flags and variables name, so that the originals can stay closed to it. */
export class ProxyFiles {
  readonly #layout: Layout;
  readonly #dir: string;
  readonly #factsFile: string;
  readonly #ssh = new SshPorts();
  readonly #enqueue = serialQueue();
  readonly #firewallChanges = new KernelChanges("iptables");
  #firewallRules = "";
  #sources: readonly string[] = [];
  #signature: string | undefined;
  #factsSignature: string | undefined;
  #factsAtMs = -Infinity;

  constructor(layout: Layout) {
    this.#layout = layout;
    this.#dir = resolve(layout.proxyInputs);
    this.#factsFile = join(this.#dir, "host.json");
  }

  /** Also updates the copies. @throws if the proxy would lack access to a file */
  async confine(spec: ProcessSpec): Promise<Confinement> {
    const workDir = resolve(this.#layout.workDir("proxy"));
    await ensureDirectory(this.#dir, 0, uid, 0o750);
    await ensureDirectory(workDir, uid, uid, 0o750);
    const outputs = [{ directory: workDir, owned: `${workDir}/.` }, ...operatorOutputs(spec)];
    // Root must not copy a file that the proxy could replace with a link. The proxy reads such a file itself.
    const sources: string[] = [];
    mapInputs(spec, (path) => {
      if (!outputs.some(({ directory }) => path.startsWith(`${directory}/`))) sources.push(path);
      return path;
    });
    this.#sources = sources;
    this.#factsSignature = undefined;
    await this.#writeFacts();
    await this.refresh();
    // For a file that root cannot read either, the proxy reports the original path.
    const { args, env } = mapInputs(spec, (path) => (existsSync(this.#copyOf(path)) ? this.#copyOf(path) : path));
    const [command, program = ""] = [reachableProgram(spec.command), args[0]];
    return {
      uid,
      bindsLowPorts: true,
      paths: [command, dirname(dirname(program)), this.#dir, ...outputs.map(({ directory }) => directory)],
      handOver: [`chown -fhR ${uid}:${uid} ${outputs.map(({ owned }) => shellWord(owned)).join(" ")}`],
      spec: { ...spec, command, args, env: { ...env, [hostFactsVariable]: this.#factsFile } },
      trialArgs: [program, "proxy", "--version"],
    };
  }

  /** Updates the facts about the host, and returns whether a file may have changed since the previous call. */
  async poll(): Promise<boolean> {
    await this.#writeFacts();
    const previous = this.#signature;
    this.#signature = settledSignature([this.#dir, ...this.#sources]);
    return previous === undefined || previous !== this.#signature;
  }

  /** Updates the copies. A copy stays while its original is missing, which it may be during a renewal. */
  refresh(): Promise<void> {
    return this.#enqueue(async () => {
      const sources = this.#sources;
      if (sources.length === 0) return;
      for (const source of sources) {
        const content = await realpath(source)
          .then(readRegularFile)
          .catch(() => undefined);
        if (content) await writeOrKeep(this.#copyOf(source), content);
      }
      const wanted = sources.map((source) => basename(this.#copyOf(source)));
      for (const name of await readdir(this.#dir))
        if (!wanted.includes(name) && !name.startsWith(basename(this.#factsFile)))
          await rm(join(this.#dir, name), { force: true });
    });
  }

  async #writeFacts(): Promise<void> {
    if (performance.now() - this.#factsAtMs < factsIntervalMs && existsSync(this.#factsFile)) return;
    this.#factsAtMs = performance.now();
    const [hasNewRules, signature] = [this.#firewallChanges.take(), settledSignature([this.#factsFile, ...this.#ssh.sources])];
    if (!hasNewRules && signature !== undefined && signature === this.#factsSignature) return;
    if (hasNewRules) this.#firewallRules = await readFirewallRules();
    const facts: HostFacts = { sshPorts: await this.#ssh.read(), firewallRules: this.#firewallRules };
    await writeOrKeep(this.#factsFile, JSON.stringify(facts));
    this.#factsSignature = signature;
  }

  #copyOf(source: string): string {
    return join(this.#dir, `${createHash("sha256").update(source).digest("hex").slice(0, 8)}-${basename(source)}`);
  }
}

/** Replaces the path of each file that the proxy reads. Daemons run in the root directory. */
function mapInputs({ args, env }: ProcessSpec, map: (path: string) => string): Pick<ProcessSpec, "args" | "env"> {
  const replace = (value: string, isPath: boolean): string => {
    if (value.startsWith("file://")) return `file://${map(resolve("/", value.slice("file://".length)))}`;
    return isPath ? map(resolve("/", value)) : value;
  };
  const isOutput = (word: string): boolean => outputFlags.some((name) => word.toLowerCase().startsWith(`--${name}=`));
  return {
    args: args.map((word) =>
      isOutput(word) ? word : word.replace(/(?<=^--\w+=).+/s, (value) => replace(value, inputFlag.test(word))),
    ),
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, replace(value, value.startsWith("/"))])),
  };
}

/** The proxy creates and rotates its logs, so it needs their directory. That may be /var/log, which only the operator can give away. */
function operatorOutputs({ args }: ProcessSpec): { readonly directory: string; readonly owned: string }[] {
  return outputFlags.flatMap((name) => {
    const value = operatorFlag({ proxy: args }, "proxy", name);
    if (!value || value === "/dev/null") return [];
    const path = resolve("/", value.replace(/^file:\/\//, ""));
    const [directory, owned] = name === "access_log_file" ? [dirname(path), path] : [path, `${path}/.`];
    if (statSync(directory, { throwIfNoEntry: false })?.uid === uid) return [{ directory, owned }];
    throw new Error(
      `proxy.${name} needs ${directory}, which the proxy does not own. Use a directory for the proxy alone, and run \`chown ${uid} DIRECTORY\``,
    );
  });
}

/** On a full or read-only disk, which has its own warning, the proxy continues with the previous content. */
async function writeOrKeep(path: string, content: string | Buffer): Promise<void> {
  await writeIfChanged(path, content, 0o400).catch((error: unknown) => {
    if (!existsSync(path)) throw error;
  });
}
