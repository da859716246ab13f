// mesos-cat: prints a file from a task's sandbox. Unlike `mesolite logs`, it requires the framework and task IDs.
import { deletedText } from "@mesolite/base";
import { exitOnBrokenPipe, print } from "./terminal/print.ts";
import { note } from "./logs/note.ts";
import { sandboxFile, sandboxFileOptions, type SandboxFileOptions } from "./tools/sandbox-file.ts";
import { runTool } from "./tools/tool-options.ts";

exitOnBrokenPipe();
await runTool<SandboxFileOptions>(
  { name: "mesos-cat", about: "Prints a file from a task's sandbox.", required: sandboxFileOptions },
  async (options) => {
    const file = await sandboxFile("mesos-cat", options);
    const { start, chunks } = await file.download();
    if (start > 0) note(deletedText(start, file.name));
    for await (const chunk of chunks) await print(chunk);
  },
);
