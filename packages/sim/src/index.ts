export { type Batch, mergeBatches, rareCells, runSeeds, summarise } from "./batch.ts";
export { runBacklog } from "./run-backlog.ts";
export { runMigrations } from "./run-migrations.ts";
export { runNetworks } from "./run-networks.ts";
export { runSeed, SeedFailure, type SeedReport } from "./run-seed.ts";
export { runTransfers } from "./run-transfers.ts";
export { type Shape, World } from "./world.ts";
// Building blocks for the SDK's test clusters.
export { AgentNode } from "./nodes/agent-node.ts";
export { EventQueue } from "./platform/event-queue.ts";
export type { ScriptOf } from "./containers/scripted-host.ts";
export { addressOf, SimulatedNetwork } from "./platform/simulated-network.ts";
export { SimulatedProcess } from "./platform/simulated-process.ts";
