import type { Containerizer } from "../../containerizer.ts";
import type { LinkShares } from "./link-shares.ts";
import { releaseLink } from "./acquire-link.ts";

/**
 * Starts bandwidth sharing once all containers have been recovered. On close, restores the link's default qdisc if no container
 * is left.
 * @param containerizer all containerizers of the agent, composed
 */
export function shareLink(containerizer: Containerizer, shares: LinkShares): Containerizer {
  return {
    ...containerizer,
    async recover(specs) {
      const recovered = await containerizer.recover(specs);
      await shares.start();
      return recovered;
    },
    async close() {
      await containerizer.close();
      await shares.close();
      if (shares.isUnused) await releaseLink(shares.options);
    },
  };
}
