export { StartError } from "@mesolite/runtime";

/** A running daemon, as its program holds it. */
export interface Daemon {
  /** Where people and programs reach it: `http://127.0.0.1:5050`. */
  readonly url: string;
  /** Resolves when the daemon can't go on, with the sentence to print and the exit status. Never resolves after `stop`. */
  readonly failed: Promise<Failure>;
  /** Ends it cleanly. Tasks of an agent keep running. */
  stop(): Promise<void>;
  /** What SIGUSR1 asks for, where that means anything: an agent leaves its cluster, ends its tasks, and then `failed` resolves. */
  leave?(): void;
}

export interface Failure {
  readonly message: string;
  readonly exitStatus: number;
}

/** The one promise of a daemon's failure, and its switch. */
export function failureSwitch(): { readonly failed: Promise<Failure>; fail(message: string, exitStatus?: number): void } {
  let resolve: (failure: Failure) => void = () => {};
  const failed = new Promise<Failure>((settle) => {
    resolve = settle;
  });
  return { failed, fail: (message, exitStatus = 1) => resolve({ message, exitStatus }) };
}

/** A stop that takes longer waits for something that does not come: a disk, a peer. What was acknowledged is on disk by then. */
const stopLimitMs = 10_000;

/** Waits for a stop, but not for ever: whoever ends a daemon wants it to end. */
export async function stopInTime(stopping: Promise<void>, tell: (line: string) => void, limitMs = stopLimitMs): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<void>((resolve) => {
    timer = setTimeout(() => {
      tell(`not stopped within ${limitMs / 1_000} s; ending all the same`);
      resolve();
    }, limitMs);
  });
  await Promise.race([stopping, late]);
  clearTimeout(timer);
}
