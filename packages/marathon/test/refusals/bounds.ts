/** The schema limits for numbers, strings and enums. A value at the limit is accepted, and one just beyond it is rejected. */

const amounts = "number";
const whole = "integer";
const port = [whole, 0, 65_535] as const;
const natural = [whole, 0] as const;
const seconds = natural;
const share = [amounts, 0, 1] as const;

export type Bounds = readonly [kind: "number" | "integer", min: number, max?: number];

export const numbersOfApps: Readonly<Record<string, Bounds>> = {
  "/instances": natural,
  "/cpus": [amounts, 0.001],
  "/mem": [amounts, 0],
  "/disk": [amounts, 0],
  "/gpus": natural,
  "/backoffSeconds": seconds,
  "/backoffFactor": [amounts, 1],
  "/maxLaunchDelaySeconds": seconds,
  "/taskKillGracePeriodSeconds": seconds,
  "/executorResources/cpus": [amounts, 0.1],
  "/executorResources/mem": [amounts, 32],
  "/executorResources/disk": [amounts, 10],
  "/upgradeStrategy/minimumHealthCapacity": share,
  "/upgradeStrategy/maximumOverCapacity": share,
  "/unreachableStrategy/inactiveAfterSeconds": seconds,
  "/unreachableStrategy/expungeAfterSeconds": seconds,
  "/residency/relaunchEscalationTimeoutSeconds": seconds,
  "/ports(0)": port,
  "/portDefinitions(0)/port": port,
  "/container/portMappings(0)/containerPort": port,
  "/container/portMappings(0)/hostPort": port,
  "/container/portMappings(0)/servicePort": port,
  "/container/volumes(0)/persistent/size": natural,
  "/container/volumes(0)/persistent/maxSize": natural,
  "/ipAddress/discovery/ports(0)/number": port,
  "/healthChecks(0)/port": port,
  "/healthChecks(0)/portIndex": port,
  "/healthChecks(0)/gracePeriodSeconds": seconds,
  "/healthChecks(0)/intervalSeconds": seconds,
  "/healthChecks(0)/delaySeconds": seconds,
  "/healthChecks(0)/maxConsecutiveFailures": natural,
  "/check/http/port": port,
  "/check/tcp/portIndex": port,
  "/check/intervalSeconds": seconds,
  "/check/timeoutSeconds": seconds,
  "/check/delaySeconds": seconds,
  "/readinessChecks(0)/intervalSeconds": seconds,
  "/readinessChecks(0)/timeoutSeconds": [whole, 1],
  "/readinessChecks(0)/httpStatusCodesForReady(0)": [whole, 100, 999],
};

export const numbersOfPods: Readonly<Record<string, Bounds>> = {
  "/scaling/instances": natural,
  "/scheduling/backoff/backoff": [amounts, 0],
  "/scheduling/backoff/backoffFactor": [amounts, 0],
  "/scheduling/backoff/maxLaunchDelay": [amounts, 0],
  "/scheduling/upgrade/minimumHealthCapacity": share,
  "/scheduling/upgrade/maximumOverCapacity": share,
  "/executorResources/cpus": [amounts, 0.1],
  "/containers(0)/resources/cpus": [amounts, 0.001],
  "/containers(0)/resources/mem": [amounts, 0.001],
  "/containers(0)/resources/disk": [amounts, 0],
  "/containers(0)/resources/gpus": natural,
  "/containers(0)/endpoints(0)/containerPort": [whole, 1, 65_535],
  "/containers(0)/endpoints(0)/hostPort": port,
  "/containers(0)/healthCheck/gracePeriodSeconds": seconds,
  "/containers(0)/healthCheck/maxConsecutiveFailures": natural,
  "/containers(0)/check/timeoutSeconds": seconds,
  "/containers(0)/lifecycle/killGracePeriodSeconds": [amounts, 0],
};

/** The minimum and maximum string lengths. */
export const lengths: Readonly<Record<string, readonly [number, number?]>> = {
  "/cmd": [1],
  "/role": [1],
  "/fetch(0)/uri": [1, 1024],
  "/fetch(0)/destPath": [1, 1024],
  "/container/docker/image": [1],
  "/container/docker/parameters(0)/key": [1],
  "/container/docker/pullConfig/secret": [1],
  "/container/volumes(0)/containerPath": [1],
  "/container/volumes(0)/hostPath": [1],
  "/container/volumes(0)/secret": [1],
  "/check/http/path": [1, 1024],
  "/readinessChecks(0)/name": [1],
  "/readinessChecks(0)/path": [1, 1024],
  "/networks(0)/name": [1, 63],
  "/secrets/key/source": [1],
};

/** Enum fields, which are case-insensitive. */
export const names: Readonly<Record<string, readonly string[]>> = {
  "/killSelection": ["YOUNGEST_FIRST", "OLDEST_FIRST"],
  "/container/type": ["MESOS", "DOCKER"],
  "/container/volumes(0)/mode": ["RO", "RW"],
  "/container/volumes(0)/persistent/type": ["root", "path", "mount"],
  "/container/docker/network": ["BRIDGE", "HOST", "NONE", "USER"],
  "/container/portMappings(0)/protocol": ["tcp", "udp", "udp,tcp"],
  "/networks(0)/mode": ["container", "container/bridge", "host"],
  "/healthChecks(0)/protocol": ["HTTP", "HTTPS", "TCP", "COMMAND", "MESOS_TCP", "MESOS_HTTP", "MESOS_HTTPS"],
  "/healthChecks(0)/ipProtocol": ["IPv4", "IPv6"],
  "/readinessChecks(0)/protocol": ["HTTP", "HTTPS"],
  "/residency/taskLostBehavior": ["WAIT_FOREVER", "RELAUNCH_AFTER_TIMEOUT"],
};
