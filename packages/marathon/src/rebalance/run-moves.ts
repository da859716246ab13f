export { advanceMoves } from "./move-queue.ts";
