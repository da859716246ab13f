import { StoreError } from "@mesolite/coordination";
import { type Acls, appPolicyOf } from "@mesolite/http-api";
import type { TermStart } from "@mesolite/service";
import { inSlices } from "../in-slices.ts";
import type { MarathonOptions } from "../marathon-options.ts";
import { ArtifactProblem } from "./artifact-problem.ts";
import { ArtifactStore } from "./artifact-store.ts";
import { Catalog } from "./catalog.ts";
import type { Replicas } from "./open-replicas.ts";

/** Opens the artifact store for a new leader. */
export async function openArtifactStore(
  { store, mayAct, onBroken, options }: TermStart & { readonly options: Pick<MarathonOptions, "artifacts" | "log"> },
  replicas: Replicas,
  recovered: ReadonlyMap<string, Uint8Array>,
  acls: () => Acls | undefined,
): Promise<ArtifactStore> {
  const catalog = new Catalog(async (puts) => {
    const interrupted = (): Error => new ArtifactProblem(503, "Marathon's leader is changing. Retry later");
    if (artifacts.isStopped || !mayAct()) throw interrupted();
    await store.commit(puts).catch((error: Error) => {
      if (error instanceof StoreError && error.fault === "full")
        throw new ArtifactProblem(507, `No space to save state: ${error.message}`);
      // The commit may have been applied, so this catalog must not decide about deletions any more.
      if (!artifacts.isStopped) onBroken(error);
      artifacts.stop();
      throw interrupted();
    });
  });
  await inSlices(catalog.load(recovered));
  const limits = { ...options.artifacts, belongsToTeam: (path: string) => appPolicyOf(acls(), path) !== undefined };
  const artifacts: ArtifactStore = new ArtifactStore({ catalog, replicas, limits, mayAct, log: options.log });
  return artifacts;
}
