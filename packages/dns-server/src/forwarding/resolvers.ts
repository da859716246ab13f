import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { parseResolvConf } from "@mesolite/base";
import { settledSignature } from "@mesolite/service";

export interface Resolver {
  readonly address: string;
  readonly port: number;
}

export function resolverText({ address, port }: Resolver): string {
  return `${address}:${port}`;
}

/** Parses `IP`, `IP:PORT` or `[IPV6]:PORT`. */
export function parseResolver(text: string): Resolver | undefined {
  if (isIP(text) !== 0) return { address: text, port: 53 };
  const [, bracketed, plain = "", portText] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  const [address, port] = [bracketed ?? plain, Number(portText)];
  return isIP(address) !== 0 && port >= 1 && port <= 65_535 ? { address, port } : undefined;
}

/** The name servers in a resolv.conf file. */
export class SystemResolvers {
  current: readonly Resolver[] = [];
  readonly #path: string;
  #signature: string | undefined;
  #text: string | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Reads the file again. The last list stays in effect while the file is missing. */
  async refresh(): Promise<void> {
    const signature = settledSignature([this.#path]);
    if (signature !== undefined && signature === this.#signature) return;
    this.#signature = signature;
    const text = await readFile(this.#path, "utf8").catch(({ code }: NodeJS.ErrnoException) => {
      if (code !== "ENOENT") this.#signature = undefined;
      return this.#text ?? "";
    });
    if (text === this.#text) return;
    this.#text = text;
    const { nameservers } = parseResolvConf(text);
    this.current = nameservers.flatMap((address) => parseResolver(address) ?? []);
  }
}
