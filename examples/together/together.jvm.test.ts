import { afterAll, expect, test } from "vitest";
import { need } from "../../tests/support/needs.ts";
import { openPlayground, type Playground } from "../../tests/examples/playground.ts";
import { commandsOf, download } from "../../tests/examples/readme.ts";
import { installSpark } from "../../tests/jvm/spark.ts";

let playground: Playground | undefined;
afterAll(() => playground?.close());

test("five systems share a cluster, and greedy tasks do not starve an MPI job", async (context) => {
  need(context, "netns", "maven", "mpi", "jdk", "pip", "cgroupV1");
  await download("elasticsearch", "hadoop", "cassandra");
  installSpark();
  playground = await openPlayground("together");
  const output = await playground.type(commandsOf("together").join(""), 1_700_000);
  for (const holder of ["marathon /cassandra", "marathon /elasticsearch", "marathon /hadoop", "mpirun", "primes"])
    expect(output).toMatch(new RegExp(`^${holder} +\\d`, "m"));
  expect(output).toContain("148933 primes below 2000000");
  expect(output).toMatch(/greedy\/memory.*[Mm]emory limit exceeded/);
  const [, calm, disturbed] = /The MPI job took (\S+) s, and (\S+) s beside/.exec(output) ?? [];
  // Without isolation the job gets a fifth of the CPU time. The margin allows for other load on this machine.
  expect(Number(disturbed)).toBeLessThan(2.5 * Number(calm));
});
