// A task that uses as much as it can of one resource, and keeps retrying.
import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";

const kinds = {
  "busy loops": () => times(8, () => start("while :; do :; done")),
  // Use many small processes, because the OOM killer prefers large ones.
  memory: () => setInterval(() => start("(head -c 20000000 /dev/zero; sleep 1000) | tail -c 20000001"), 50),
  forks: () => setInterval(() => times(20, () => start("exec sleep 1000")), 10),
  files: () => {
    let count = 0;
    const data = Buffer.alloc(2 ** 22, 1);
    setInterval(() => attempt(() => writeFileSync(`file-${count++}`, data)), 40);
  },
};

kinds[process.argv[2]]();

function times(count, act) {
  for (let i = 0; i < count; i++) act();
}

function start(command) {
  attempt(() => spawn("/bin/sh", ["-c", command], { stdio: "ignore" }).on("error", () => {}));
}

function attempt(act) {
  try {
    act();
  } catch {
    // The resource is exhausted; the next interval retries.
  }
}
