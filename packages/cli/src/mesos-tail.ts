// mesos-tail: prints a file from a task's sandbox from the start, and follows it until interrupted.
import { setTimeout as delay } from "node:timers/promises";
import { deletedText } from "@mesolite/base";
import { exitOnBrokenPipe, print } from "./terminal/print.ts";
import { note } from "./logs/note.ts";
import { sandboxFile, sandboxFileOptions, type SandboxFileOptions } from "./tools/sandbox-file.ts";
import { runTool } from "./tools/tool-options.ts";

const pollMs = 500;

exitOnBrokenPipe();
await runTool<SandboxFileOptions>(
  {
    name: "mesos-tail",
    about: "Prints a file from a task's sandbox and follows it until interrupted.",
    required: sandboxFileOptions,
  },
  async (options) => {
    const file = await sandboxFile("mesos-tail", options);
    let offset = 0;
    for (;;) {
      const { text, next, deletedBytes } = await file.read(offset);
      if (deletedBytes !== undefined) note(deletedText(deletedBytes, file.name));
      await print(Buffer.from(text));
      if (next === offset) await delay(pollMs);
      offset = next;
    }
  },
);
