import { type Acl, creatorAcl, permission, type ZooKeeper } from "@mesolite/zookeeper";
import { type FencedWriter, isCausedBy } from "./fenced-writer.ts";
import { pooled } from "./pooled.ts";
import { pausePath, writesPath, zkStoreNames } from "./store-layout.ts";

/**
 * Removes `world:anyone` from the ACLs of a store's nodes. Earlier releases, and leaders without a password, created nodes with
 * that entry. ZooKeeper ACLs are not inherited, so every node is visited, unless the last writer recorded that all nodes are
 * private. If the original Marathon has nodes below the same root, those nodes and the root are left unchanged, so that the
 * original Marathon can still be started.
 * @returns the nodes that stay public because this user lacks the admin permission on them
 */
export async function makePrivate(writer: FencedWriter, client: ZooKeeper, root: string): Promise<readonly string[]> {
  const denied: string[] = [];

  /** Removes public access from one node, and returns the number of its children. */
  const restrict = async (path: string): Promise<number> => {
    try {
      const { acl, stat } = await writer.retry(() => client.getAcl(path));
      if (acl.some(isPublic)) await writer.retry(() => client.setAcl(path, withoutPublic(acl)));
      return stat.numChildren;
    } catch (error) {
      if (path === pausePath(root)) return 0; // It is empty, and vanishes with its reader.
      if (!isCausedBy(error, "NoAuth")) throw error;
      denied.push(path);
      return (await writer.retry(() => client.exists(path)))?.numChildren ?? 0;
    }
  };

  const names = await writer.retry(() => client.getChildren(root));
  if (names.every((name) => zkStoreNames.has(name))) await restrict(root);
  // The `writes` node claims that all nodes are private. If that node is itself public, the claim is wrong. In that case clear
  // the flag before changing any other ACL, so that the next leader repeats the work if it is interrupted.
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

/**
 * Removes the public entry from an ACL and keeps the entries for named users. If this daemon might lose access without the public
 * entry, an entry for its own user is added.
 */
function withoutPublic(acl: readonly Acl[]): readonly Acl[] {
  const named = acl.filter((entry) => !isPublic(entry));
  const wasOnlyReadable = acl.filter(isPublic).every(({ permissions }) => permissions === permission.read);
  return wasOnlyReadable && named.some(({ permissions }) => permissions === permission.all) ? named : [...creatorAcl, ...named];
}
