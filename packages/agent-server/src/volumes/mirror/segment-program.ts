/** A thread of `KeptFile`. */
import { parentPort } from "node:worker_threads";
import { copySegment, type Segment } from "./copy-segment.ts";

parentPort?.on("message", (segment: Segment) => parentPort?.postMessage(copySegment(segment), []));
