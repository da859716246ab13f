import { masterFlags } from "../../packages/master-server/src/flags.ts";
import { masterOptionsFromFlags } from "../../packages/master-server/src/master-options-from-flags.ts";
import { adaptiveSettings } from "../../packages/member-server/src/components/adaptive-settings.ts";
import { failoverSettings } from "../../packages/member-server/src/components/failover-settings.ts";
import { type Logger, parseStoutFlags } from "../../packages/runtime/src/index.ts";

/** Returns the configuration of the cores in a cluster from `mesolite init`. */
export async function initFlags() {
  const master = { ...failoverSettings.master, adaptive_timeouts: adaptiveSettings("master", {}) };
  const settings = Object.entries(master).map(([name, value]) => `--${name}=${value}`);
  const argv = [...settings, "--registry=in_memory", "--ip=127.0.0.1", "--no-hostname_lookup"];
  const parsed = parseStoutFlags({ program: "master", specs: masterFlags, argv, env: {}, readFile: () => "", version: "" });
  if (parsed.kind !== "flags") throw new Error(JSON.stringify(parsed));
  const { core } = await masterOptionsFromFlags(parsed.flags, { warn: () => {} } as unknown as Logger);
  const { marathon } = failoverSettings;
  return {
    core,
    marathonConfig: {
      reconciliationInitialDelayMs: marathon.reconciliation_initial_delay,
      minReviveOffersIntervalMs: marathon.min_revive_offers_interval,
      taskLostExpungeInitialDelayMs: marathon.task_lost_expunge_initial_delay,
      taskLostExpungeIntervalMs: marathon.task_lost_expunge_interval,
    },
  };
}
