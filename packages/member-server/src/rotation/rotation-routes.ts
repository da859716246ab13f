import { keyOperations } from "@mesolite/api";
import { checkNoRollout, isRotating, isUpToDate, refuse, rotationNotes, rotationOf, startRotation } from "@mesolite/membership";
import { jsonResponse } from "@mesolite/net";
import type { AuditLog } from "@mesolite/service";
import { ClusterError, orThrow } from "../cluster-error.ts";
import { booleanParameter, readJsonBody, type Routes } from "../http/route.ts";
import { keySha256, parsePublicKey } from "../machine/certificates.ts";
import { accessOf, positionOf } from "../machine/key-generations.ts";
import { encryptMachineKeys } from "../machine/machine-keys.ts";
import type { MasterContext } from "../masters/open-master.ts";
import { otherFrameworks } from "./rotation-driver.ts";

export const rotationRoutes = {
  async rotateKeys(request, { principal: by }, context) {
    const { store, keys, audit } = context;
    const [isDryRun, ignoresFrameworks] = [booleanParameter(request, "dryRun"), booleanParameter(request, "ignoreFrameworks")];
    audit.recordAction(request.raw, isDryRun ? "plan key rotation" : "rotate keys");
    const before = await store.read();
    const isRunning = isRotating(before.rotation);
    const notes = isRunning ? [] : await plan(context, ignoresFrameworks);
    if (isDryRun) return jsonResponse({ notes, rotation: isRunning ? rotationOf(before) : undefined });
    const state = await store.change((latest) => {
      const position = positionOf(keys);
      if (latest.rotation?.step === "finished" && (isRunning || !isUpToDate(position, latest.rotation)))
        return refuse("conflict", "A rotation has just finished. See `mesolite cluster rotate-keys --status`");
      return startRotation(latest, position.stage, { by, atMs: Date.now(), ignoresFrameworks });
    });
    return jsonResponse({ notes, rotation: rotationOf(state) });
  },
  getKeyRotation: async (_request, _caller, { store }) => jsonResponse({ rotation: rotationOf(await store.read()) }),
  async getMachineKeys(request, _caller, { store, keys, audit }) {
    const publicKey = parsePublicKey((await readJsonBody(request, keyOperations.getMachineKeys.body, 4_096)).publicKey);
    const hash = keySha256(publicKey);
    // A master that has just fetched newer keys may not know yet which machines were removed before they were created.
    const isStale = positionOf(keys).stage > 3 * (store.current.rotation?.generation ?? 0);
    const machine = (isStale ? await store.read() : store.current).machines.find((one) => one.keySha256 === hash);
    if (!machine) throw new ClusterError("machineNotFound", "No machine of this cluster has joined with that key");
    audit.recordSubjects(request.raw, [machine.name]);
    const content = { access: accessOf(keys, machine.id), keys: machine.role === "master" ? keys : undefined };
    return jsonResponse(encryptMachineKeys(content, publicKey));
  },
} satisfies Routes<MasterContext & { readonly audit: AuditLog }>;

/** @throws ClusterError if a rotation cannot start */
async function plan(context: MasterContext, ignoresFrameworks: boolean): Promise<string[]> {
  const state = context.store.current;
  orThrow(checkNoRollout(state));
  const [observations, frameworks] = await Promise.all([
    context.machines.survey(state.machines),
    ignoresFrameworks ? [] : otherFrameworks(context).catch(() => []),
  ]);
  const missingIds = new Set(state.machines.flatMap(({ id }) => (observations.has(id) ? [] : [id])));
  return rotationNotes(state, {
    missingIds,
    frameworks,
    hasOwnZooKeeperLogin: context.keys.externalZooKeeperLogin !== undefined,
  });
}
