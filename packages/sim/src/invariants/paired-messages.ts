import type { Message } from "@mesolite/membership";
import { Violation } from "../violation.ts";

/** The receiver of a channel. Each incident has one start and then one end, and the incidents of a problem do not overlap. */
export class PairedMessages {
  readonly received: Message[] = [];
  readonly #seemingRecoveries = new Set<string>();
  readonly #unrecorded = new Set<string>();
  /** The open incident of each problem. */
  readonly #open = new Map<string, string | undefined>();

  /** @param isRecorded false if the sender dies before it stores the delivery, which is the only excuse for a repetition */
  receive(message: Message, isRecorded: boolean): void {
    const { type, incident } = message;
    const id = `${type} ${incident}`;
    const isExcused = this.#unrecorded.delete(id);
    if (!isRecorded) this.#unrecorded.add(id);
    if (isExcused) return;
    if (this.received.some((one) => one.type === type && one.incident === incident))
      throw new Violation("notifications", `"${id}" was sent twice`);
    const [problem = ""] = incident.split("@");
    const open = this.#open.get(problem);
    if (open !== (type === "problem" ? undefined : incident))
      throw new Violation("notifications", `"${id}" was sent while ${open ?? "no incident"} was open`);
    this.#open.set(problem, type === "problem" ? incident : undefined);
    this.received.push(message);
  }

  /** An incident of a broken app may end at this time. Another one must then follow. */
  seemsToRun(subject: string, atMs: number): void {
    this.#seemingRecoveries.add(`${subject} ${new Date(atMs).toISOString()}`);
  }

  /** Checks the types of all messages about a subject so far. */
  expect(subject: string, types: readonly Message["type"][]): void {
    const all = this.received.filter((one) => one.subject === subject);
    const early = all
      .filter(({ endedAt }) => this.#seemingRecoveries.has(`${subject} ${endedAt}`))
      .map(({ incident }) => incident);
    const found = all.filter(({ incident }) => !early.includes(incident)).map(({ type }) => type);
    if (found.join() !== types.join())
      throw new Violation("notifications", `the messages about ${subject} are [${found.join()}] instead of [${types.join()}]`);
  }
}
