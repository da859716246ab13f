import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { basicAuthorization, type Credential } from "@mesolite/http-api";
import { fetchText, hostAndPortOf, pipeStreams } from "@mesolite/net";

const connectTimeoutMs = 2_000;
const keepAliveMs = 10_000;

/** Passes the TLS connections of `--web_host` to a Marathon. They stay encrypted, because an agent machine must not see passwords. */
export class WebUiRelay {
  readonly host: string;
  readonly #urls: () => readonly string[];
  readonly #credential: Credential | undefined;
  #lastWorking: string | undefined;

  constructor(host: string, marathonUrls: () => readonly string[], credential: Credential | undefined) {
    this.#credential = credential;
    this.host = host;
    this.#urls = marathonUrls;
  }

  async accept(client: Socket, address: string): Promise<void> {
    for (const url of this.#urls().toSorted((a, b) => Number(b === this.#lastWorking) - Number(a === this.#lastWorking))) {
      const options = { noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs };
      const marathon = connect({ ...hostAndPortOf(new URL(url)), ...options }).on("error", () => {});
      try {
        await once(marathon, "connect", { signal: AbortSignal.timeout(connectTimeoutMs) });
        // If this fails, the requests count as this machine's.
        await fetchText(
          new URL(`/relayed-connections?port=${marathon.localPort}&client=${encodeURIComponent(address)}`, url).href,
          {
            method: "POST",
            authorization: this.#credential && basicAuthorization(this.#credential),
            deadlineMs: connectTimeoutMs,
          },
        ).catch(() => {});
        this.#lastWorking = url;
        return pipeStreams([client, marathon, client], () => marathon.destroy());
      } catch {
        marathon.destroy();
      }
    }
    client.destroy();
  }
}
