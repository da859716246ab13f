import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import type { Vite } from "vitest/node";

// Tests, and the commands that they start, must not use the developer's contexts.
process.env["XDG_CONFIG_HOME"] = join(tmpdir(), `mesolite-test-config-${process.pid}`);
delete process.env["MESOLITE_CONTEXT"];
process.once("exit", () => rmSync(join(tmpdir(), `mesolite-test-config-${process.pid}`), { recursive: true, force: true }));

// Package imports resolve to the sources, so tests need no build after an edit.
const resolve = { conditions: ["source"] };
const ssr = { resolve: { conditions: ["source"], externalConditions: ["source"] } };

/** Simulated clusters and long random histories. They take minutes, so they are not part of the unit project. */
const simulations = ["packages/sim/test/*.test.ts", "tests/scripts/sim.test.ts", "packages/master/test/conservation.test.ts"];

/**
 * Transformed sources are cached between runs by content (`npx vitest --clearCache` clears the cache). They contain resolved
 * imports, so the package manifests are part of the cache key.
 */
const manifests = readdirSync("packages")
  .map((name) => `packages/${name}/package.json`)
  .filter((path) => existsSync(path))
  .map((path) => readFileSync(path, "utf8"))
  .join();
const keyOfManifests = () => manifests;

/**
 * Vitest reads every import through a getter, and through one more for each re-export. Once a module has loaded, this replaces its
 * getters with their values. In an import cycle, a re-export can still be undefined, and keeps its getter.
 */
const plainExports = `
for (const [name, value] of globalThis.Object.entries(__vite_ssr_exports__))
  if (value !== undefined) globalThis.Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
for (const name in { __proto__: __vite_ssr_exports__ }); // V8 optimizes the properties of a prototype that is in use.
`;

const plugins: Vite.Plugin[] = [
  {
    name: "plain-exports",
    enforce: "post",
    transform: (code, path) =>
      /\/packages\/(?!ui\/)[^/]+\/src\/.*\.ts$/.test(path) && !/^export let /m.test(code)
        ? { code: code + plainExports, map: null }
        : null,
  },
  // Vitest loads `globalSetup` files in an environment of its own, to which `resolve` and `ssr` do not apply.
  { name: "sources-in-global-setup", configEnvironment: (name) => (name === "__vitest__" ? ssr : undefined) },
  {
    name: "key-of-manifests",
    configureVitest: ({ defineCacheKeyGenerator }) => defineCacheKeyGenerator(keyOfManifests),
  },
];

const suffixes = "{docker,zk,browser,cluster,cgroup,jvm}";

/**
 * Tests that run alone: they measure resource shares, use the whole machine, or depend on timing that a busy machine would miss.
 */
const needTheMachine = [
  "tests/bench/smoke.cluster.test.ts",
  "tests/chaos/chaos.cluster.test.ts",
  "tests/{cluster/busy-machine,docs/manual,released/upgrades,tutorial/adoption}.docker.test.ts",
  "tests/{cluster/postgres-example.docker,examples/elasticsearch.jvm,examples/mpi.cluster}.test.ts", // Three masters each.
  "tests/cluster/{fairness.cluster,isolation.cgroup,neighbours.cgroup,revocable-job.cluster}.test.ts",
  "tests/network/{bandwidth.cgroup,docker-bandwidth.docker}.test.ts",
  "packages/containers/test/{limits.cgroup,process-survival.cgroup,docker-limits.docker,docker-engine-crash.docker}.test.ts",
];

const tags = [{ name: "slow", description: "Run only by `npm run test:slow`." }];

/** With the fast unit tests, these make up `npm test`: a few seeds, and a real `up` with an app and the proxy. */
const smokeTests = ["packages/sim/test/few-seeds.test.ts", "tests/install/ordinary-user.cluster.test.ts"];

const longUnitTests = readFileSync("tests/long-unit-tests.txt", "utf8").match(/^[^#\s].*/gm) ?? [];

/** The unit tests share a module cache, which `vi.mock` would change, and the CAs of their process. So these run with the smoke tests. */
const mockingTests = [
  "packages/host-network/src/network/{host-firewall,local-subnet}.test.ts",
  "packages/containers/src/download/proxies.test.ts",
];

/** Most code under test runs only briefly, and no core is idle. These options save a fifth of a simulation's CPU time. */
const execArgv = ["--max-semi-space-size=32", "--no-turbo-inlining", "--single-threaded-gc"];

const unit = {
  tags,
  execArgv,
  // Test files share one process per core and its module cache, because loading the modules takes longer than most tests.
  isolate: false,
  maxWorkers: availableParallelism(),
  // Unit tests use no external server, and with this variable every Node process that they start parses all certificates.
  env: { NODE_EXTRA_CA_CERTS: "" },
  // The timeouts are generous, so that a busy machine does not fail tests.
  testTimeout: 60_000,
  hookTimeout: 60_000,
  expect: { poll: { timeout: 20_000 } },
  setupFiles: ["tests/support/wait-timeout.ts", "tests/support/seed.ts"],
};

const realServers = {
  tags,
  execArgv,
  globalSetup: ["tests/support/cgroup-cleanup.ts", "tests/support/network-cleanup.ts"],
  // The machine may be shared, so a failed test is retried once. The summary lists every test that needed the retry.
  retry: 1,
  testTimeout: 120_000,
  hookTimeout: 120_000,
  expect: { poll: { timeout: 60_000 } },
  // The summary shows only the assertion message, so it must be long enough to include a browser's error.
  chaiConfig: { truncateThreshold: 500 },
};

/** Each file has its own cluster. A step changes that cluster, so it cannot be retried. */
const acceptance = { ...realServers, retry: 0, testTimeout: 500_000 };
/** Two clusters with one master each need about as much CPU time as one with three masters. */
const smallClusters = "changes|small-cluster";

export default defineConfig({
  resolve,
  ssr,
  test: {
    fsModuleCache: true,
    projects: [
      {
        resolve,
        ssr,
        plugins,
        test: {
          ...unit,
          name: "unit",
          include: [
            "packages/*/src/**/*.test.ts",
            "packages/*/test/**/*.test.ts",
            "tests/{chaos,docs,released,scripts,soak,stored,support}/*.test.ts",
          ],
          exclude: [`**/*.${suffixes}.test.ts`, ...simulations, ...longUnitTests, ...mockingTests],
        },
      },
      {
        resolve,
        ssr,
        plugins,
        // These tests often wait. Projects with different numbers of workers cannot share a group.
        test: {
          ...unit,
          name: "unit-long",
          include: longUnitTests,
          maxWorkers: unit.maxWorkers + 1,
          sequence: { groupOrder: 4 },
        },
      },
      {
        resolve,
        ssr,
        plugins,
        test: { name: "smoke", tags, include: [...smokeTests, ...mockingTests], maxWorkers: availableParallelism() },
      },
      {
        resolve,
        ssr,
        plugins,
        test: {
          name: "sim",
          tags,
          include: simulations,
          exclude: smokeTests,
          // Each file can use all cores, so files run one at a time, with one concurrent test per core.
          fileParallelism: false,
          // The files share one process, so that the simulator is loaded and optimized only once.
          isolate: false,
          maxConcurrency: availableParallelism(),
          execArgv,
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
          exclude: [...needTheMachine, ...smokeTests],
          // These tests mostly wait, and each has its own servers, engines and namespaces.
          maxWorkers: 3,
          isolate: false, // Loading the modules again would take each file several seconds.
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
      {
        resolve,
        ssr,
        plugins,
        test: {
          ...acceptance,
          name: "acceptance",
          include: [`tests/acceptance/!(${smallClusters}).test.ts`], // `exclude` would override that of the command line.
          fileParallelism: false,
          sequence: { groupOrder: 3 },
        },
      },
      {
        resolve,
        ssr,
        plugins,
        test: {
          ...acceptance,
          name: "acceptance-small",
          include: [`tests/acceptance/@(${smallClusters}).test.ts`],
          maxWorkers: 2,
          sequence: { groupOrder: 5 },
        },
      },
    ],
  },
});
