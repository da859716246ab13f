import { randomBytes } from "node:crypto";
import { cp, mkdir, readdir, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { type EnsembleConfig, formatEnsembleServer, parseEnsembleConfig } from "@mesolite/zookeeper";
import { readRegularFile, writeIfChanged } from "../machine/machine-files.ts";
import type { Epochs } from "./damage/plan-repair.ts";
import { settledSignature } from "@mesolite/service";

export type Settings = Readonly<Record<string, string | number | boolean>>;

const dynamicPrefix = "zoo.cfg.dynamic.";

/**
 * The work directory of a ZooKeeper server. On each reconfiguration, the server itself writes the members to
 * `zoo.cfg.dynamic.VERSION` and rewrites `zoo.cfg` to refer to that file.
 */
export class ServerFiles {
  readonly dir: string;
  readonly dataDir: string;
  readonly configFile: string;
  readonly database: string;

  constructor(dir: string) {
    this.dir = dir;
    this.dataDir = join(dir, "data");
    this.configFile = join(dir, "zoo.cfg");
    this.database = join(this.dataDir, "version-2");
  }

  path(name: string): string {
    return join(this.dir, name);
  }

  async create(serverId: number): Promise<void> {
    await mkdir(this.database, { recursive: true, mode: 0o700 });
    await writeIfChanged(join(this.dataDir, "myid"), `${serverId}\n`);
  }

  async hasData(): Promise<boolean> {
    return (await readdir(this.database)).some((name) => /^(snapshot|log)\.[0-9a-f]+$/.test(name));
  }

  /** Changes with each transaction that the server writes. Undefined if it has just written one. */
  async databaseSignature(): Promise<string | undefined> {
    const logs = (await readdir(this.database).catch(() => [])).filter((name) => name.startsWith("log."));
    return settledSignature([this.database, ...logs.map((name) => join(this.database, name))]);
  }

  async readSettings(): Promise<Record<string, string>> {
    const lines = (await readOptional(this.configFile))?.matchAll(/^([^#=\n]+)=(.*)$/gm) ?? [];
    return Object.fromEntries([...lines].map(([, key = "", value = ""]) => [key, value]));
  }

  /** Returns the last configuration that the server knows, or undefined if it has none. */
  async readEnsemble(): Promise<EnsembleConfig | undefined> {
    const name = basename((await this.readSettings())["dynamicConfigFile"] ?? "");
    const text = name.startsWith(dynamicPrefix) ? await readOptional(this.path(name)) : undefined;
    const ensemble = parseEnsembleConfig(`${text ?? ""}\nversion=${name.slice(dynamicPrefix.length)}`);
    return ensemble.servers.length > 0 ? ensemble : undefined;
  }

  /** Writes the configuration and changes the revision. */
  async writeConfig(settings: Settings, { servers, version }: EnsembleConfig): Promise<void> {
    await this.changeRevision();
    const dynamicConfigFile = this.path(dynamicPrefix + version.toString(16));
    await writeIfChanged(dynamicConfigFile, servers.map((server) => `${formatEnsembleServer(server)}\n`).join(""));
    const lines = Object.entries({ ...settings, dynamicConfigFile }).map(([key, value]) => `${key}=${value}\n`);
    await writeIfChanged(this.configFile, lines.join(""));
  }

  /** Deletes the server's record of a reconfiguration that was proposed but not committed. */
  async discardProposal(): Promise<void> {
    await rm(this.path(`${dynamicPrefix}next`), { force: true });
  }

  /** A value that changes whenever a running server must restart to read its files. */
  async revision(): Promise<string> {
    return (await readOptional(this.path("revision"))) ?? "";
  }

  async changeRevision(): Promise<void> {
    await writeIfChanged(this.path("revision"), randomBytes(8).toString("hex"));
  }

  /** @returns the name of the file */
  async writeSnapshot(zxid: bigint, content: Uint8Array): Promise<string> {
    const name = `snapshot.${zxid.toString(16)}`;
    await writeIfChanged(join(this.database, name), content);
    return name;
  }

  /** A missing or invalid file gives NaN. */
  async readEpochs(): Promise<Epochs> {
    const read = async (name: keyof Epochs): Promise<number> => {
      const epoch = Number(/^\d+\n?$/.exec((await readOptional(join(this.database, name))) ?? "")?.[0]);
      return epoch < 2 ** 31 ? epoch : Number.NaN;
    };
    return { acceptedEpoch: await read("acceptedEpoch"), currentEpoch: await read("currentEpoch") };
  }

  /** The server does not start if the accepted epoch is below the current one, so the order matters. */
  async writeEpoch(epoch: number): Promise<void> {
    for (const name of ["acceptedEpoch", "currentEpoch"]) await writeIfChanged(join(this.database, name), String(epoch));
  }

  /** Copies the whole directory to a new directory next to it, and returns the path of the copy. */
  async copy(suffix: string): Promise<string> {
    const [target, partial] = [`${this.dir}.${suffix}`, `${this.dir}.partial`];
    await rm(partial, { recursive: true, force: true });
    await mkdir(partial, { mode: 0o700 });
    await cp(this.dir, partial, { recursive: true });
    await rename(partial, target);
    return target;
  }
}

/** The current time, for the name of a file. */
export function timeSuffix(): string {
  return new Date().toISOString().replace(/[-:]/g, "");
}

export async function readOptional(path: string): Promise<string | undefined> {
  try {
    return (await readRegularFile(path)).toString("latin1");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
