/** The client side of Marathon's service watch stream, which the DNS server and the proxy share (ADR 25). */
export { marathonClientFlags } from "../flags/common-flags.ts";
export { CacheFile } from "./cache-file.ts";
export { type FollowOptions, followServices, type ServiceFollower } from "./follow-services.ts";
export type { FollowedService } from "./followed-service.ts";
export { marathonClientFromFlags } from "./marathon-client-from-flags.ts";
export { sharedJson, sharedText, SharedValues } from "./shared-values.ts";
