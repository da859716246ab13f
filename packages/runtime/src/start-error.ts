/** A daemon could not start. The message names the flag involved and the remedy, and nothing is left half started. */
export class StartError extends Error {
  override readonly name = "StartError";
  readonly exitStatus: number;

  constructor(message: string, exitStatus = 1) {
    super(message);
    this.exitStatus = exitStatus;
  }
}
