/** The task labels with which Marathon and the master pass the decisions of a policy to the agent. */

/**
 * The name of a task label that a policy adds. It counts only without a value, which the labels of an app always have. It enables
 * `containerUserLabel`, and extends `noNewPrivilegesLabel` to tasks without an image.
 */
export const confinedLabel = "MESOLITE_CONFINED";

/** The name of a task label that sets the user inside the container. An empty value selects the image's own user. */
export const containerUserLabel = "MESOLITE_CONTAINER_USER";
