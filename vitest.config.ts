import { existsSync, readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import type { Vite } from "vitest/node";

// Tests import packages by name and get their sources, so no build stands between an edit and its test.
const resolve = { conditions: ["source"] };
const ssr = { resolve: { conditions: ["source"], externalConditions: ["source"] } };

/** Whole clusters, and long random histories: minutes, where the other unit tests take seconds. */
const simulations = ["packages/sim/test/*.test.ts", "tests/scripts/sim.test.ts", "packages/master/test/conservation.test.ts"];

/**
 * Transformed sources are kept between runs (`npx vitest --clearCache` forgets them), each under a key of its text. Their imports are resolved
 * in them, so where the names of packages lead to is a part of the key.
 */
const manifests = readdirSync("packages")
  .map((name) => `packages/${name}/package.json`)
  .filter((path) => existsSync(path))
  .map((path) => readFileSync(path, "utf8"))
  .join();
const keyOfManifests = () => manifests;
const plugins: Vite.Plugin[] = [
  {
    name: "key-of-manifests",
    configureVitest: ({ experimental_defineCacheKeyGenerator }) => experimental_defineCacheKeyGenerator(keyOfManifests),
  },
];

const suffixes = "{docker,zk,browser,cluster,cgroup,jvm}";

/** They measure what they get of the machine, take all of it, or must meet a moment that a busy one misses. */
const needTheMachine = [
  "tests/bench/smoke.cluster.test.ts",
  "tests/chaos/chaos.cluster.test.ts",
  "tests/cluster/{fairness.cluster,isolation.cgroup,neighbours.cgroup}.test.ts",
  "tests/network/{bandwidth.cgroup,docker-bandwidth.docker}.test.ts",
  "packages/containers/test/{walls.cgroup,process-survival.cgroup,docker-walls.docker,docker-engine-crash.docker}.test.ts",
];

const tags = [{ name: "slow", description: "Run by `npm run test:slow` instead of `npm test`." }];

const realServers = {
  tags,
  globalSetup: ["tests/support/leave-nothing.ts"],
  // On a machine that others use too: a test may be tried once more, and the run says which ones were.
  retry: 1,
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
  // The summary of a run has no more than this to say what a browser complained of.
  chaiConfig: { truncateThreshold: 500 },
};

export default defineConfig({
  resolve,
  ssr,
  test: {
    experimental: { fsModuleCache: true },
    projects: [
      {
        resolve,
        ssr,
        plugins,
        test: {
          name: "unit",
          tags,
          include: [
            "packages/*/src/**/*.test.ts",
            "packages/*/test/**/*.test.ts",
            "tests/{chaos,docs,scripts,stored,support}/*.test.ts",
          ],
          exclude: [`**/*.${suffixes}.test.ts`, ...simulations],
          // Files share processes, one for each core, and so what they import: loading it for each file took most of the time.
          isolate: false,
          maxWorkers: availableParallelism(),
          // A busy machine is slow, not wrong.
          testTimeout: 60_000,
          hookTimeout: 60_000,
          expect: { poll: { timeout: 20_000 } },
          setupFiles: ["tests/support/patience.ts", "tests/support/seed.ts"],
        },
      },
      {
        resolve,
        ssr,
        plugins,
        test: {
          name: "sim",
          tags,
          include: simulations,
          // Each file has work for all cores: one after the other, and in each as many tests at a time as there are cores.
          fileParallelism: false,
          maxConcurrency: availableParallelism(),
          testTimeout: 2_400_000,
          setupFiles: ["tests/support/seed.ts"],
        },
      },
      {
        resolve,
        ssr,
        plugins,
        test: {
          ...realServers,
          name: "system",
          include: ["tests", "packages/*/{src,test}"].map((folder) => `${folder}/**/*.${suffixes}.test.ts`),
          exclude: needTheMachine,
          // They wait more than they work, and each has servers, engines and namespaces of its own.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
        },
      },
      {
        resolve,
        ssr,
        plugins,
        test: {
          ...realServers,
          name: "system-alone",
          include: needTheMachine,
          fileParallelism: false,
          sequence: { groupOrder: 2 },
        },
      },
    ],
  },
});
