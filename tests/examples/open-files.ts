// OpenSearch refuses to start on a network with fewer than 65,535 open files, and a host that is a container may forbid that many.
// On such a host, a preloaded library reports the limit that the agent's systemd unit would set.
import { execFileSync } from "node:child_process";
import type { TestMachine } from "../support/machines/cluster-machines.ts";
import { has } from "../support/needs.ts";

const library = "/etc/open-files.so";
const source = `#include <sys/syscall.h>
#include <unistd.h>
int getrlimit(int resource, unsigned long *limits) {
  int result = syscall(SYS_prlimit64, 0, resource, 0, limits);
  if (resource == 7) limits[0] = limits[1] = 65536;
  return result;
}
int getrlimit64(int resource, unsigned long *limits) { return getrlimit(resource, limits); }`;

/** Changes the Elasticsearch example in the laptop's home directory, if it is there. */
export async function provideOpenFiles(laptop: TestMachine, servers: readonly TestMachine[]): Promise<void> {
  if (has("openFiles") || (await laptop.attempt("test -d elasticsearch -o -d together")).status !== 0) return;
  for (const machine of servers)
    execFileSync("cc", ["-shared", "-fPIC", "-xc", "-o", machine.pathOf(library), "-"], { input: source });
  await laptop.run(`sed -i 's|"JAVA_OPTS"|"LD_PRELOAD": "${library}", &|' $(find . -name elasticsearch.json)`);
}
