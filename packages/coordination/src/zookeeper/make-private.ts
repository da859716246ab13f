import { type Acl, creatorAcl, permission, type ZooKeeper } from "@mesolite/zookeeper";
import { type FencedWriter, isCausedBy } from "./fenced-writer.ts";
import { pooled } from "./pooled.ts";
import { writesPath, zkStoreNames } from "./store-layout.ts";

/**
 * Removes `world:anyone` from the ACLs of a store's nodes, which earlier releases and leaders without a password created.
 * ZooKeeper's ACLs are not inherited, so every node is visited, unless the last writer recorded that all of them are private.
 * The original Marathon may have its nodes below the same root. Those nodes, and in that case the root, are left unchanged so
 * that it can run again.
 * @returns the nodes that stay public because this user lacks the admin permission on them
 */
export async function makePrivate(writer: FencedWriter, client: ZooKeeper, root: string): Promise<readonly string[]> {
  const denied: string[] = [];

  /** @returns the number of children to visit */
  const restrict = async (path: string): Promise<number> => {
    try {
      const { acl, stat } = await writer.retry(() => client.getAcl(path));
      if (acl.some(isPublic)) await writer.retry(() => client.setAcl(path, withoutPublic(acl)));
      return stat.numChildren;
    } catch (error) {
      if (!isCausedBy(error, "NoAuth")) throw error;
      denied.push(path);
      return (await writer.retry(() => client.exists(path)))?.numChildren ?? 0;
    }
  };

  const names = await writer.retry(() => client.getChildren(root));
  if (names.every((name) => zkStoreNames.has(name))) await restrict(root);
  // A public `writes` node contradicts the record in it. Revoke the record first, in case this pass is interrupted.
  if (writer.isPrivate) {
    const { acl } = await writer.retry(() => client.getAcl(writesPath(root)));
    if (!acl.some(isPublic)) return denied;
    await writer.recordPrivate(false);
  }
  const deniedBefore = denied.length;
  for (let level = [...zkStoreNames].map((name) => `${root}/${name}`); level.length > 0;) {
    const below = await pooled(level, client, async (path) => {
      if ((await restrict(path)) === 0) return [];
      return (await writer.retry(() => client.getChildren(path))).map((name) => `${path}/${name}`);
    });
    level = below.flat();
  }
  if (denied.length === deniedBefore) await writer.recordPrivate(true);
  return denied;
}

function isPublic({ scheme }: Acl): boolean {
  return scheme === "world";
}

/** Keeps the entries for named users. If this user may have relied on the public entry, adds one for this user. */
function withoutPublic(acl: readonly Acl[]): readonly Acl[] {
  const named = acl.filter((entry) => !isPublic(entry));
  const wasOnlyReadable = acl.filter(isPublic).every(({ permissions }) => permissions === permission.read);
  return wasOnlyReadable && named.some(({ permissions }) => permissions === permission.all) ? named : [...creatorAcl, ...named];
}
