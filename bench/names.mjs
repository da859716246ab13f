/** The benchmarks, in the order of bench/README.md. */
export const names = [
  "allocation",
  "processes",
  "neighbours",
  "footprint",
  "idle",
  "quota",
  "failover",
  "state",
  "responsiveness",
  "locks",
  "pipeline",
  "zookeeper",
  "registry",
  "marathon",
  "proxy",
  "ui",
];
