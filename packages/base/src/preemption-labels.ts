// The task labels from which the master chooses victims. Agents of every version return labels to a new leading master.

/** Marks a task of a job. The value is an integer, and lower priorities give way first. */
export const jobPriorityLabel = "MESOLITE_JOB_PRIORITY";

/** The tasks of a framework and role that have the same value are preempted together. */
export const gangLabel = "MESOLITE_GANG";
