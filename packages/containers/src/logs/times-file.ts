/** Records when the output of one stream was received. For the format, see log-times.ts in base. */
import { closeSync, constants, fstatSync, ftruncateSync, readSync, renameSync, writeSync } from "node:fs";
import { decodeLogTimes, encodeLogTime, type LogStream, type LogTime, logTimeBytes, logTimesNames } from "@mesolite/base";
import type { RotationLimits } from "./log-rotation.ts";
import { createFile, inSandbox, openRegular, removeIfPresent } from "./sandbox-files.ts";
import type { LogTarget } from "./writer-protocol.ts";

/** The size limit of each of the two files, as a share of the limit of the log. Times therefore add at most 10% to a log. */
const sharePerFile = 0.05;
/** The size limit of each file if the log is not rotated. It is about the same as with the default rotation. */
const unrotatedMaxBytes = 5 * 2 ** 20;
/** A smaller file would occupy the same disk block. */
const minBytes = 4096;

export class TimesFile {
  readonly #target: LogTarget;
  readonly #names: ReturnType<typeof logTimesNames>;
  readonly #maxBytes: number;
  /** Undefined until the first record, so that a launch creates no file, and after an error. */
  #fd: number | undefined;
  #last: LogTime | undefined;

  constructor(target: LogTarget, stream: LogStream, { maxBytes, rotatedFiles }: RotationLimits) {
    this.#target = target;
    this.#names = logTimesNames(stream);
    const logBytes = maxBytes * (rotatedFiles + 1);
    this.#maxBytes = Number.isFinite(logBytes) ? Math.max(minBytes, logBytes * sharePerFile) : unrotatedMaxBytes;
  }

  /**
   * Adds a record, at most one per millisecond. Call this before writing the output, so that a reader never finds output whose
   * record is still missing. Never throws: output without a record has the time of the output before it.
   */
  add(time: LogTime): void {
    try {
      let fd = this.#fd ?? this.#open();
      if (this.#last && time.offset < this.#last.offset) fd = this.#startFile("discard"); // The task has truncated its log.
      if (this.#last?.timeMs === time.timeMs) return;
      const { size, nlink } = fstatSync(fd);
      if (nlink === 0) fd = this.#startFile("discard");
      else if (size + logTimeBytes > this.#maxBytes) fd = this.#startFile("keep");
      if (writeSync(fd, encodeLogTime(time)) < logTimeBytes) this.close();
      this.#last = time;
    } catch {
      this.close();
    }
  }

  /** A later record opens the file again. */
  close(): void {
    const fd = this.#fd;
    this.#fd = undefined;
    if (fd !== undefined) closeSync(fd);
  }

  #open(): number {
    const fd = (this.#fd = inSandbox(this.#target, (directory) => {
      const path = `${directory}/${this.#names.current}`;
      return openRegular(path, constants.O_RDWR | constants.O_APPEND) ?? createFile(path, this.#target);
    }));
    const { size } = fstatSync(fd);
    // A full disk can leave an incomplete record, which would misalign all later ones.
    const end = size - (size % logTimeBytes);
    if (end < size) ftruncateSync(fd, end);
    const record = Buffer.alloc(logTimeBytes);
    [this.#last] = end > 0 ? decodeLogTimes(record.subarray(0, readSync(fd, record, 0, logTimeBytes, end - logTimeBytes))) : [];
    return fd;
  }

  #startFile(records: "keep" | "discard"): number {
    this.close();
    this.#last = undefined;
    return (this.#fd = inSandbox(this.#target, (directory) => {
      const [current, older] = [`${directory}/${this.#names.current}`, `${directory}/${this.#names.older}`];
      if (records === "keep") renameSync(current, older);
      else removeIfPresent(older);
      return createFile(current, this.#target);
    }));
  }
}
