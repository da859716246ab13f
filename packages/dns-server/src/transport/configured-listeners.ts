import { networkInterfaces } from "node:os";
import { listenFault } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { portHolderText, StartError } from "@mesolite/service";
import type { DnsListener } from "./dns-listeners.ts";

const flags = { address: "--ip", port: "--port" };

/** Returns the machine's network interfaces, or none if the system does not allow listing them. */
export function listInterfaces(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces();
  } catch {
    return {};
  }
}

/**
 * The listeners for `--ip` and `--port`. A wildcard gets one listener for each address of the machine. A wildcard socket would
 * collide with systemd-resolved on 127.0.0.53, and could respond from another address than the one that the client queried.
 */
export class ConfiguredListeners {
  /** The port, once a listener is open. */
  port: number;
  readonly #listen: (address: string, port: number) => Promise<DnsListener>;
  readonly #ips: readonly string[];
  readonly #log: Log;
  /** The value is undefined for an address on which listening has failed. */
  readonly #open = new Map<string, DnsListener | undefined>();

  constructor(listen: (address: string, port: number) => Promise<DnsListener>, ips: readonly string[], port: number, log: Log) {
    this.#listen = listen;
    this.#ips = ips;
    this.port = port;
    this.#log = log;
  }

  /** The addresses to publish. Loopback addresses are included only if there are no others. */
  get addresses(): readonly string[] {
    const open = [...this.#open.values()].flatMap((listener) => listener?.address ?? []);
    const external = open.filter((address) => !address.startsWith("127.") && address !== "::1");
    return external.length > 0 ? external : open;
  }

  /** @throws StartError if an address in `--ip` fails, or if every address of a wildcard fails */
  async start(): Promise<void> {
    const failures = await this.#update();
    const fatal = failures.find(({ address }) => this.#ips.includes(address) || this.addresses.length === 0);
    if (fatal) throw new StartError(`dns: ${fatal.message}`, 1, fatal.isInUse ? "addressInUse" : "listenFailed");
    for (const { message } of failures) this.#log.warn(message);
  }

  /** Follows the addresses of the machine, and retries those that have failed. */
  async refresh(): Promise<void> {
    for (const { message } of await this.#update()) this.#log.warn(message);
  }

  /** Returns the failures that are new. */
  async #update(): Promise<{ readonly address: string; readonly message: string; readonly isInUse: boolean }[]> {
    const wanted = new Set(this.#ips.flatMap(expandWildcard));
    const failures = [];
    for (const [address, listener] of this.#open) if (!wanted.has(address) && this.#open.delete(address)) await listener?.close();
    for (const address of wanted) {
      if (this.#open.get(address)) continue;
      try {
        const listener = await this.#listen(address, this.port);
        this.#open.set(address, listener);
        this.port = listener.port;
      } catch (error) {
        if (this.#open.has(address)) continue;
        this.#open.set(address, undefined);
        const isInUse = (error as NodeJS.ErrnoException).code === "EADDRINUSE";
        failures.push({
          address,
          isInUse,
          message: listenFault(error, address, this.port, flags, isInUse ? portHolderText(this.port) : ""),
        });
      }
    }
    return failures;
  }
}

function expandWildcard(ip: string): readonly string[] {
  if (ip !== "0.0.0.0" && ip !== "::") return [ip];
  const all = Object.values(listInterfaces()).flatMap((entries = []) => entries);
  return all.filter(({ family, scopeid }) => family === "IPv4" || (ip === "::" && !scopeid)).map(({ address }) => address);
}
