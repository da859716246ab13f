import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { ok } from "@mesolite/base";
import { withTokenUses } from "@mesolite/membership";
import { readTokenUses, tokenUsesSuffix } from "@mesolite/service";
import type { MasterContext } from "../masters/open-master.ts";

/** Stores when the daemons of this master have last seen each named token. */
export async function collectTokenUses({ store, layout }: MasterContext): Promise<void> {
  if (!store.hasQuorum || !store.current.users.some(({ token }) => token)) return;
  const files = (await readdir(layout.logs)).filter((name) => name.endsWith(tokenUsesSuffix));
  const uses = (await Promise.all(files.map((name) => readTokenUses(join(layout.logs, name))))).flat();
  if (withTokenUses(store.current, uses, Date.now()) !== store.current)
    await store.change((state) => ok(withTokenUses(state, uses, Date.now())));
}
