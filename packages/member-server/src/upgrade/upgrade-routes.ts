import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { maxPackageBytes, type UpgradePackage, type UpgradePlan, upgradeRequestSchema } from "@mesolite/api";
import {
  cancelUpgrade,
  checkDowngrade,
  checkNoRollout,
  planUpgrade,
  refuse,
  startUpgrade,
  upgradeOf,
  upgradeVersion,
} from "@mesolite/membership";
import { allowEndlessBody, jsonResponse, pipeStreams, taken } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { booleanParameter, readJsonBody, type Routes } from "../http/route.ts";
import { clusterStatus } from "../http/status-routes.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";
import type { PackageStore } from "./package-store.ts";

/** An upload over a slow link may take any time, but must not stall. */
const maxStallMs = 60_000;

export const upgradeRoutes = {
  async uploadPackage({ raw, headers, params: { sha256 = "" } }, _caller, { packages, audit }) {
    if (Number(headers["content-length"]) > maxPackageBytes)
      throw new ClusterError("payloadTooLarge", "A package has at most 512 MiB");
    allowEndlessBody(raw);
    const stall = setTimeout(() => (raw.complete ? undefined : raw.destroy()), maxStallMs).unref();
    async function* body(): AsyncGenerator<Uint8Array> {
      try {
        for await (const chunk of raw.iterator({ destroyOnReturn: false })) {
          stall.refresh();
          yield chunk as Uint8Array;
        }
      } catch {
        throw new ClusterError("badRequest", "The upload was interrupted");
      }
    }
    const found = await packages.receive(sha256, body()).finally(() => raw.resume());
    audit.recordAction(raw, `upload ${found.kind} package ${found.version} sha256:${sha256}`);
    return jsonResponse(found);
  },
  async getPackage({ response, params: { sha256 = "" } }, { role }, { packages }): Promise<typeof taken> {
    if (role !== "admin" && role !== "machine")
      throw new ClusterError("forbidden", "Only administrators and machines may download a package");
    const path = packages.pathOf(sha256);
    const stats = await stat(path).catch(() => undefined);
    if (!stats) throw new ClusterError("notFound", "This master does not have the package");
    response.writeHead(200, { "Content-Type": "application/octet-stream", "Content-Length": stats.size });
    pipeStreams([createReadStream(path), response]);
    return taken;
  },
  async startUpgrade(request, { principal: by }, context) {
    const { store, audit, log } = context;
    const isDryRun = booleanParameter(request, "dryRun");
    const body = await readJsonBody(request, upgradeRequestSchema);
    const packages: UpgradePackage[] = [];
    for (const sha256 of new Set(body.packages)) packages.push(await context.packages.obtain(sha256));
    const goal = { ...body, packages };
    const before = await store.read();
    const version = orThrow(upgradeVersion(before, goal));
    const hashes = packages.map(({ sha256 }) => `sha256:${sha256}`).join(" ");
    const action = goal.isRollback ? `rollback from ${version}` : `upgrade to ${version} ${hashes}`;
    audit.recordAction(request.raw, isDryRun ? `plan ${action}` : action);
    // A request may be repeated after a lost response or Ctrl-C.
    const running = before.upgrade?.state === "running" ? before.upgrade : undefined;
    if (running?.packages.length === packages.length && running.packages.every(({ sha256 }) => body.packages.includes(sha256)))
      return jsonResponse({ version, steps: [], notes: [], upgrade: upgradeOf(before) } satisfies UpgradePlan);
    orThrow(checkNoRollout(before));
    const plan = orThrow(checkDowngrade(before, goal, orThrow(planUpgrade(await clusterStatus(context), goal, version))));
    if (isDryRun) return jsonResponse(plan);
    const state = await store.change((latest) =>
      latest.upgrade?.id === before.upgrade?.id
        ? startUpgrade(latest, goal, plan, { by, atMs: Date.now() })
        : refuse("conflict", "An upgrade has started during the checks. See `mesolite cluster upgrade`"),
    );
    log.info(`${by} has started the ${action}`);
    return jsonResponse({ ...plan, upgrade: upgradeOf(state) });
  },
  getUpgrade: async (_request, _caller, { store }) => jsonResponse({ upgrade: upgradeOf(await store.read()) }),
  async cancelUpgrade({ raw }, _caller, { store, audit }) {
    const upgrade = upgradeOf(await store.change(cancelUpgrade));
    audit.recordAction(raw, `cancel ${upgrade?.isRollback ? "rollback from" : "upgrade to"} ${upgrade?.version}`);
    return jsonResponse(upgrade);
  },
} satisfies Routes<SettingsContext & { readonly audit: AuditLog; readonly packages: PackageStore }>;
