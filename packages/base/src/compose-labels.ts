/** What the Compose reader, Marathon and the agent agree on. The labels of an app are also those of its tasks. */

/**
 * The label of an app that was converted from a Compose service. Its containers resolve the other apps of their group by their bare
 * names, get no `HOST` and `PORT` variables from Marathon, and need no shell for a simple health check.
 */
export const composeServiceLabel = "MESOLITE_COMPOSE_SERVICE";

/**
 * The disk that is reserved for a Compose volume without a size. In a Compose service, this size is not a limit, unless
 * `composeLimitedVolumesLabel` lists the volume. The label marks the exception, because deployed projects have no label for either
 * kind of volume, and must not need a new deployment to lose the limit.
 */
export const composeDefaultVolumeMiB = 1024;

/** Lists the volumes for which the user chose exactly the default size. The separator is "/", which no volume name contains. */
export const composeLimitedVolumesLabel = "MESOLITE_COMPOSE_LIMITED_VOLUMES";

/** Changes with the content of an app's configs, so that `apply` restarts the app when one of them has changed. */
export const composeConfigsLabel = "MESOLITE_COMPOSE_CONFIGS";

/** The number of an app's `args` that belong to its entrypoint. A command that replaces the app's own comes after them. */
export const entrypointArgsLabel = "MESOLITE_ENTRYPOINT_ARGS";
