// mesos-cat: prints a file of a task's sandbox. `mesolite logs` needs no ids.
import { deletedText } from "@mesolite/base";
import { endWithReader, print } from "./terminal/print.ts";
import { note } from "./logs/note.ts";
import { sandboxFile, sandboxFileOptions, type SandboxFileOptions } from "./tools/sandbox-file.ts";
import { runTool } from "./tools/tool-options.ts";

endWithReader();
await runTool<SandboxFileOptions>(
  { name: "mesos-cat", about: "Prints a file from a task's sandbox.", required: sandboxFileOptions },
  async (options) => {
    const file = await sandboxFile("mesos-cat", options);
    const { start, chunks } = await file.download();
    if (start > 0) note(deletedText(start, file.name));
    for await (const chunk of chunks) await print(chunk);
  },
);
