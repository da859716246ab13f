import { createHash } from "node:crypto";
import { mkdir, readFile } from "node:fs/promises";
import { err, errorMessage, type MachineNetwork, ok, type Result } from "@mesolite/base";
import { replaceFile, syncDirectory } from "@mesolite/runtime/replace-file";
import type { SavedLeases } from "./lease-table.ts";

export interface LeaseFileContent extends SavedLeases {
  /** Without its machines. It shows what to remove if the subnet has changed while the server was down. */
  readonly network: MachineNetwork;
}

interface Stored extends LeaseFileContent {
  readonly format: number;
  readonly serial: number;
}

const format = 1;

/** Returns a line of JSON with its checksum. */
export function checkedLine(value: unknown): string {
  const text = JSON.stringify(value);
  return `${hashOf(text)} ${text}`;
}

/** The checksum shows that the value is as this program wrote it. @returns undefined if the line is damaged */
export function parseCheckedLine(line: string): unknown {
  const text = line.slice(line.indexOf(" ") + 1);
  return line.startsWith(`${hashOf(text)} `) ? JSON.parse(text) : undefined;
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

/** Stores the leases twice, because a container whose lease is lost has no network until it restarts. */
export class LeaseFile {
  readonly #dir: string;
  readonly #paths: readonly string[];
  #serial = 0;

  constructor(dir: string) {
    this.#dir = dir;
    this.#paths = [`${dir}/leases`, `${dir}/leases.copy`];
  }

  /** Returns undefined if both copies are missing or damaged. */
  async read(): Promise<LeaseFileContent | undefined> {
    const texts = await Promise.all(this.#paths.map((path) => readFile(path, "utf8").catch(() => "")));
    const copies = texts.flatMap((text) => (parseCheckedLine(text) as Stored | undefined) ?? []);
    const [newest] = copies.filter((copy) => copy.format === format).sort((a, b) => b.serial - a.serial);
    this.#serial = newest?.serial ?? 0;
    return newest;
  }

  /** Calls must not overlap. */
  async write(content: LeaseFileContent): Promise<Result<void>> {
    const text = checkedLine({ ...content, format, serial: ++this.#serial } satisfies Stored);
    try {
      await mkdir(this.#dir, { recursive: true });
      const writes = this.#paths.map((path) => replaceFile(path, text, { durability: "content", mode: 0o600 }));
      for (const outcome of await Promise.allSettled(writes)) if (outcome.status === "rejected") throw outcome.reason;
      await syncDirectory(this.#dir);
      return ok(undefined);
    } catch (error) {
      return err(`cannot save the leases: ${errorMessage(error)}`);
    }
  }
}
