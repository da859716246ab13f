// Measures the longest pause of the event loop. It samples on every loop iteration, because a timer's resolution would hide short
// pauses.

export class LoopPause {
  #longestMs = 0;
  #lastMs = 0;
  #watching = false;

  watch() {
    this.#watching = true;
    this.#lastMs = performance.now();
    this.#longestMs = 0;
    setImmediate(this.#sample);
  }

  /** @returns the longest pause since `watch` was called, in milliseconds */
  report() {
    this.#watching = false;
    return this.#longestMs;
  }

  #sample = () => {
    const nowMs = performance.now();
    this.#longestMs = Math.max(this.#longestMs, nowMs - this.#lastMs);
    this.#lastMs = nowMs;
    if (this.#watching) setImmediate(this.#sample);
  };
}
