import { randomUUID } from "node:crypto";
import { createWriteStream, rmSync, statSync } from "node:fs";
import { lstat } from "node:fs/promises";
import { dirname, join } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- The destinations are new, so none is closed.
import { pipeline } from "node:stream/promises";
import { replaceFile } from "@mesolite/runtime/replace-file";
import { exitOnBrokenPipe, print } from "./print.ts";

/** Writes to a file, into a directory, or to standard output (-). An interrupted download leaves an existing file unchanged. */
export async function saveDownload(
  body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  file: string,
  name: string,
): Promise<void> {
  if (file === "-") {
    exitOnBrokenPipe([process.stdout]);
    for await (const chunk of body) await print(chunk);
    return;
  }
  const target = statSync(file, { throwIfNoEntry: false })?.isDirectory() ? join(file, name) : file;
  // A rename would replace a device, a pipe or a link.
  if ((await lstat(target).catch(() => undefined))?.isFile() === false) return pipeline(body, createWriteStream(target));
  const draft = join(dirname(target), `.download-${randomUUID()}`);
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  const onSignal = (signal: NodeJS.Signals): void => {
    rmSync(draft, { force: true });
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  for (const signal of signals) process.prependOnceListener(signal, onSignal);
  try {
    await replaceFile(target, body, { durability: "none", draft });
  } finally {
    for (const signal of signals) process.off(signal, onSignal);
  }
  await print(`Downloaded ${target}\n`);
}
