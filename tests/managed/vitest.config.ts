// The configuration of `npm run test:managed`, which needs the whole machine for about ten minutes.
import { defineConfig } from "vitest/config";

export default defineConfig({
  resolve: { conditions: ["source"] },
  ssr: { resolve: { conditions: ["source"], externalConditions: ["source"] } },
  test: {
    root: import.meta.dirname,
    globalSetup: ["../support/cgroup-cleanup.ts", "../support/network-cleanup.ts"],
    fileParallelism: false,
    hookTimeout: 300_000,
    reporters: ["verbose"],
  },
});
