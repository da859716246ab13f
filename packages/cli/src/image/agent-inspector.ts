import { setTimeout as sleep } from "node:timers/promises";
import type { AppInput, ImageInspection } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import { type Inspect } from "@mesolite/compose";
import { marathonAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

/** An agent limits its concurrent inspections, and each needs a connection. */
const concurrentImages = 5;

/** Inspects images on the agents that may run an app, and waits while one of them pulls. */
export class AgentInspector {
  readonly #marathon: string;
  readonly #timeoutMs: number;
  readonly #running = new Set<Promise<unknown>>();

  constructor(marathon: string, timeoutMs: number) {
    this.#marathon = marathon;
    this.#timeoutMs = timeoutMs;
  }

  /** @param locate also find out whether only some agents can get the image */
  of({ id, role, constraints, secrets, container }: AppInput, locate: boolean): Inspect {
    return async (image, forcePullImage = false) => {
      while (this.#running.size >= concurrentImages) await Promise.race(this.#running);
      const docker = { ...container?.docker, image, forcePullImage };
      const found = this.#poll({ id, role, constraints, secrets, container: { type: container?.type, docker } }, image, locate);
      this.#running.add(found);
      try {
        return await found;
      } finally {
        this.#running.delete(found);
      }
    };
  }

  async #poll(body: Readonly<Record<string, unknown>>, image: string, locate: boolean): Promise<ImageInspection | undefined> {
    const [id, untilMs] = [String(body["id"]), performance.now() + this.#timeoutMs];
    for (let polls = 0; ; polls++) {
      const request = marathonAt(this.#marathon).write<ImageInspection>("POST", "/v2/images::inspect", {
        body,
        query: { locate },
        isReadOnly: true,
      });
      // The dry run reports an invalid or forbidden app, with its position in the file.
      if (await request.then(() => false, isRejection)) return undefined;
      const found = (await optional(request))?.body;
      if (found?.state !== "pending") return found;
      if (performance.now() > untilMs)
        throw new CommandError(`${id}: an agent is still pulling ${image}. Nothing was changed; run the command again later`);
      if (polls === 1) writeErr(`${id}: pulling ${image}\n`);
      await sleep(250);
    }
  }
}

function isRejection(error: unknown): boolean {
  return error instanceof ClientError && error.isDeclined && [400, 403, 422].includes(error.status);
}
