export { tuneHeap } from "./heap-tuning.ts";
export { startProxy } from "./start-proxy.ts";
