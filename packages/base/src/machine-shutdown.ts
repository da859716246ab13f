/** An agent begins the message of each status that a shutdown of its machine causes with this text. Marathon looks for it. */
export const machineShutdownText = "The machine is shutting down";
