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

interface ListenFailure {
  readonly address: string;
  readonly message: string;
  readonly isInUse: boolean;
}

export interface ConfiguredListenersParts {
  readonly listen: (address: string, port: number) => Promise<DnsListener>;
  readonly ips: readonly string[];
  readonly port: number;
  readonly interfaces: typeof listInterfaces;
  readonly log: Log;
}

/**
 * The listeners for `--ip` and `--port`. A wildcard gets one listener for each address of the machine. A wildcard socket would
 * collide with systemd-resolved on 127.0.0.53, and could respond from another address than the one that the client queried.
 */
export class ConfiguredListeners {
  /** The port, once a listener is open. */
  port: number;
  readonly #parts: ConfiguredListenersParts;
  /** The value is undefined for an address on which listening has failed. */
  readonly #open = new Map<string, DnsListener | undefined>();
  #firstFailures: readonly ListenFailure[] | undefined;

  constructor(parts: ConfiguredListenersParts) {
    this.#parts = parts;
    this.port = parts.port;
  }

  /** The addresses to publish. Loopback addresses are included only if there are no others. */
  get addresses(): readonly string[] {
    const open = [...this.#open.values()].flatMap((listener) => listener?.address ?? []);
    const external = open.filter((address) => !address.startsWith("127.") && address !== "::1");
    return external.length > 0 ? external : open;
  }

  /**
   * A further call only checks whether `refresh` has succeeded since.
   * @throws StartError if an address in `--ip` fails, or if every address of a wildcard fails
   */
  async start(): Promise<void> {
    this.#firstFailures ??= await this.#update();
    const failures = this.#firstFailures.filter(({ address }) => !this.#open.get(address));
    const fatal = failures.find(({ address }) => this.#parts.ips.includes(address) || this.addresses.length === 0);
    if (fatal) throw new StartError(`dns: ${fatal.message}`, 1, fatal.isInUse ? "addressInUse" : "listenFailed");
    for (const { message } of failures) this.#parts.log.warn(message);
  }

  /** Follows the addresses of the machine, and retries those that have failed. */
  async refresh(): Promise<void> {
    for (const { message } of await this.#update()) this.#parts.log.warn(message);
  }

  /** Returns the failures that are new. */
  async #update(): Promise<ListenFailure[]> {
    const { ips, interfaces, listen } = this.#parts;
    const wanted = new Set(ips.flatMap((ip) => expandWildcard(ip, interfaces)));
    const failures = [];
    for (const [address, listener] of this.#open) if (!wanted.has(address) && this.#open.delete(address)) await listener?.close();
    for (const address of wanted) {
      if (this.#open.get(address)) continue;
      try {
        const listener = await listen(address, this.port);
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

function expandWildcard(ip: string, interfaces: typeof listInterfaces): readonly string[] {
  if (ip !== "0.0.0.0" && ip !== "::") return [ip];
  const all = Object.values(interfaces()).flatMap((entries = []) => entries);
  return all.filter(({ family, scopeid }) => family === "IPv4" || (ip === "::" && !scopeid)).map(({ address }) => address);
}
