/** A failure that the CA has reported, as opposed to a failure to reach the CA. */
export class AcmeError extends Error {
  /** Whether the order cannot succeed any more, so that the next attempt needs a new one. */
  readonly isFinal: boolean;
  readonly retryAfterMs: number | undefined;

  constructor(message: string, isFinal: boolean, retryAfterMs?: number) {
    super(message);
    this.isFinal = isFinal;
    this.retryAfterMs = retryAfterMs;
  }
}
