/**
 * Lists host ports in `--resolver_dir`, for the agent's private ports. A task shows only the access rules that it had
 * at its launch, because a change of a route restarts nothing. A Compose task of an earlier release does not show its published ports.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { restrictedHostPortsOf, restrictedIndexesOf, type ServiceEndpoint } from "@mesolite/api";
import { errorMessage, publishedPortsFileName, restrictedPortsFileName } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { replaceFile } from "@mesolite/runtime/replace-file";
import type { FollowedService } from "@mesolite/service/discovery";

interface PortListsOptions {
  readonly resolverDir: string;
  /** Whether Marathon has sent all services. A partial or outdated list would open ports. */
  readonly isLoaded: () => boolean;
  /** Returns a test for the instances that may run on this machine. */
  readonly localFilter: () => (endpoint: ServiceEndpoint) => boolean;
  readonly log: Log;
}

/** Collects several changes into one write. */
const delayMs = 500;

export class PortLists {
  readonly #options: PortListsOptions;
  /** The services with a published or a restricted port. */
  readonly #services = new Map<string, FollowedService>();
  /** The services that have or had an access rule. The agent keeps a port closed until the list has its task without it. */
  readonly #guarded: Set<string>;
  /** The content of each file. */
  readonly #written = new Map<string, string>();
  #timer: NodeJS.Timeout | undefined;
  #writing = Promise.resolve();
  #isFailing = false;
  #isStopped = false;

  constructor(options: PortListsOptions) {
    this.#options = options;
    const path = join(options.resolverDir, restrictedPortsFileName);
    this.#guarded = new Set(existsSync(path) ? readFileSync(path, "utf8").match(/(?<= )\/\S+$/gm) : []);
  }

  update(id: string, service: FollowedService | undefined): void {
    if (this.#options.resolverDir === "") return;
    if (!service) this.#guarded.delete(id);
    else if (restrictedIndexesOf(service).length > 0) this.#guarded.add(id);
    if (service && (service.publishedPorts || this.#guarded.has(id))) this.#services.set(id, service);
    // The first write replaces the lists of the previous process.
    else if (!this.#services.delete(id) && this.#written.size > 0) return;
    this.#schedule();
  }

  /** The files stay, because the tasks keep running. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    await this.#writing;
  }

  #schedule(): void {
    if (this.#timer || this.#isStopped) return;
    this.#timer = setTimeout(() => void (this.#writing = this.#writing.then(() => this.#write())), delayMs).unref();
  }

  async #write(): Promise<void> {
    this.#timer = undefined;
    const { isLoaded, localFilter, log } = this.#options;
    if (!isLoaded()) return this.#schedule();
    const services = [...this.#services.values()];
    try {
      const isLocal = localFilter();
      const restricted = services.flatMap((service) =>
        this.#guarded.has(service.id) ? restrictedLinesOf(service, isLocal) : [],
      );
      const published = services.flatMap(({ id, publishedPorts = [] }) => publishedPorts.map((port) => `${id} ${port}\n`));
      await this.#replace(restrictedPortsFileName, restricted.join(""));
      await this.#replace(publishedPortsFileName, published.join(""));
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) log.warn(`Cannot list the published and restricted ports for the agent: ${errorMessage(error)}`);
      this.#isFailing = true;
      this.#schedule();
    }
  }

  async #replace(name: string, text: string): Promise<void> {
    if (text === this.#written.get(name)) return;
    const path = join(this.#options.resolverDir, name);
    if (text !== "" || existsSync(path)) await replaceFile(path, text, { durability: "none" });
    this.#written.set(name, text);
  }
}

function restrictedLinesOf(service: FollowedService, isLocal: (endpoint: ServiceEndpoint) => boolean): readonly string[] {
  const hasRules = restrictedIndexesOf(service).length > 0;
  return [...service.endpoints.values()].filter(isLocal).flatMap((endpoint) => {
    const ports = restrictedHostPortsOf(service, endpoint.ports);
    return hasRules && ports.length === 0 ? [] : `${[endpoint.id, ...ports, service.id].join(" ")}\n`;
  });
}
