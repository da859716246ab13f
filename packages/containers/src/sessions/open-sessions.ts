import { err, type Result } from "@mesolite/base";
import type { Session } from "./session.ts";

/** Tracks a containerizer's sessions by container, so that no session outlives its container. */
export class OpenSessions {
  readonly #sessions = new Map<Session, string>();

  /** @param isRunning checked again after the session has opened, because the container may have exited in the meantime */
  async open(containerId: string, opening: Promise<Result<Session>>, isRunning: () => boolean): Promise<Result<Session>> {
    const opened = await opening;
    if (!opened.ok) return opened;
    const session = opened.value;
    this.#sessions.set(session, containerId);
    void session.ended.finally(() => this.#sessions.delete(session));
    if (isRunning()) return opened;
    session.close();
    return err("the container has exited");
  }

  /** Resolves when all processes of the sessions have exited. */
  async close(containerId?: string): Promise<void> {
    const closing = [...this.#sessions].filter(([, its]) => containerId === undefined || its === containerId);
    for (const [session] of closing) session.close();
    await Promise.all(closing.map(([session]) => session.ended));
  }
}
