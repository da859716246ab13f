import { executorEvents, executorStates } from "./executor-cell.ts";
import { agentEvents, marathonEvents, masterEvents } from "./event-names.ts";

/**
 * A state machine whose coverage is measured in cells. A cell is a pair of a state and an event. The rules list the cells that a
 * batch of seeds is not required to reach, with the reasons.
 */
export interface Machine {
  readonly states: readonly string[];
  readonly events: readonly string[];
  /** The state and event pairs that are unreachable in the simulation. */
  readonly never: readonly Rule[];
  /**
   * Rules for rare state and event pairs. These pairs require two events within milliseconds of each other, so they occur at most
   * once in hundreds of seeds.
   */
  readonly seldom?: readonly Rule[];
}

/** A rule that exempts every combination of these states and events from the coverage requirement. */
interface Rule {
  readonly states: readonly string[];
  readonly events: readonly string[];
  readonly because: string;
}

const words = (text: string): readonly string[] => text.split(" ");
const rule = (states: string, events: string, because: string): Rule => ({
  states: states.split("|"),
  events: words(events),
  because,
});

const taskEnds = "TASK_DROPPED TASK_FAILED TASK_FINISHED TASK_GONE TASK_KILLED";

export const machines: Readonly<Record<string, Machine>> = {
  // Two agent states are omitted. `terminating` is omitted because the agent then only waits for its containers to stop and
  // ignores most events. `cleaning` is omitted because it requires a flag that no simulated agent has.
  agent: {
    states: words("recovering disconnected registering running"),
    events: agentEvents,
    never: [
      rule(
        "recovering",
        "checkDue checkFinished containerGpusSet containerLaunchFailed containerStarted diskWatchDue executorSilent machineShutdownDue operationRetryDue pingTimedOut registrationDue updateRetryDue usageDue usageMeasured",
        "timers, checks and launches begin after recovery",
      ),
      rule(
        "recovering|disconnected|registering|running",
        "clusterRangeChanged containerAddressed",
        "randomly drawn clusters have no cluster network",
      ),
      rule("recovering|disconnected|registering|running", "launchProgressed", "simulated containers download nothing"),
      rule("recovering|disconnected|registering|running", "dockerChanged", "simulated Docker Engines always start"),
      rule("recovering", "executorSpoke executorUpdated", "executor calls are rejected until the agent has recovered"),
      rule("disconnected|registering|running", "containersRecovered", "occurs once, at the end of recovery"),
      rule(
        "recovering|disconnected|registering|running",
        "agentDirectoriesFound completionTimeReached containerHeldBack layerDataFound shutdownGraceExpired unregisterRequested",
        "the simulation never limits a task's run time or processes, has no writable layers, and never unregisters an agent",
      ),
      rule(
        "recovering|disconnected|registering|running",
        "CheckpointResources",
        "all simulated agents receive individual operations instead",
      ),
      rule(
        "recovering|disconnected|registering|running",
        "AuthenticationError authenticationEnded",
        "randomly drawn clusters do not require authentication",
      ),
    ],
    seldom: [
      rule(
        "recovering",
        "killGraceExpired linkBroken",
        "only executors that reconnect during recovery have a link or a pending kill",
      ),
      rule("disconnected|registering", "containerGpusSet", "few seeds run custom executors with GPUs"),
      rule("recovering|disconnected|registering", "machineStopping", "most machines shut down while their agent is registered"),
      rule("disconnected|registering", "machineShutdownDue", "most machines shut down while their agent is registered"),
      rule(
        "recovering|disconnected|registering",
        "memoryShortage storageMeasured",
        "most measurements change while their agent is registered",
      ),
      rule("recovering", "diskUsage", "the disk becomes full, or has space again, during recovery"),
    ],
  },
  container: {
    states: ["unknown", "launching", "launching, killed", "running", "running, killed", "ended", "ended, killed"],
    events: words(
      "KillTask RunTask StatusUpdateAcknowledgement checkFinished containerExited containerLaunchFailed containerStarted killGraceExpired updateRetryDue",
    ),
    never: [
      rule("ended|ended, killed", "containerExited", "a container exits only once"),
      rule("running|running, killed", "containerStarted containerLaunchFailed", "a launch has only one result"),
      rule("launching|launching, killed", "checkFinished", "checks begin after the container has started"),
      rule("launching, killed", "RunTask", "a duplicate launch arrives before any kill"),
      rule("launching|running|ended", "killGraceExpired", "the timer belongs to a kill"),
      rule("launching|launching, killed", "StatusUpdateAcknowledgement updateRetryDue", "the first update follows the launch"),
      rule("running, killed|ended, killed", "RunTask", "a duplicate immediately follows the first message, long before a kill"),
    ],
    seldom: [
      rule(
        "ended|ended, killed",
        "containerLaunchFailed containerStarted",
        "the exit is reported before the result of the launch",
      ),
      rule("unknown", "containerLaunchFailed", "the exit is reported first, and the task is already forgotten"),
    ],
  },
  executor: {
    states: executorStates,
    events: executorEvents,
    never: [
      rule(
        "alone|connected",
        "containerLaunchFailed containerStarted",
        "a launch has one result, before the process sends anything",
      ),
      rule("launching", "executorSilent executorSpoke executorUpdated", "nothing runs yet"),
      rule("alone|launching|ended", "executorDisconnected", "only a connected executor can disconnect"),
      rule("alone|connected|launching", "killGraceExpired", "the timer belongs to a kill"),
      rule(
        "unknown",
        "containerExited containerLaunchFailed containerStarted killGraceExpired",
        "these are recorded as container events",
      ),
    ],
    seldom: [
      rule("launching", "containerExited", "the process exits before the result of the launch is reported"),
      rule("ended", "containerLaunchFailed containerStarted", "the exit is reported before the result of the launch"),
      rule("alone", "executorSpoke", "a driver's message was in flight when its connection closed"),
      rule("ended|unknown", "executorSpoke executorSubscribed", "a driver's message was in flight when its process exited"),
    ],
  },
  "master's agent": {
    states: words("unknown recovered unreachable disconnected connected"),
    events: words("PongSlave RegisterSlave ReregisterSlave StatusUpdate UpdateSlave agentReregisterTimedOut linkBroken pingDue"),
    never: [
      rule(
        "recovered|unreachable",
        "PongSlave RegisterSlave StatusUpdate UpdateSlave linkBroken",
        "the PID of an unregistered agent is not known, so the sender counts as unknown",
      ),
      rule("recovered", "agentReregisterTimedOut", "the timer runs while the agent is disconnected"),
      rule("recovered", "pingDue", "only registered agents are pinged"),
    ],
  },
  // The master is modeled with a single state, so coverage only checks that every kind of master event occurs.
  master: {
    states: ["leading"],
    events: masterEvents,
    never: [
      rule("leading", "UnregisterSlave", "no simulated agent unregisters"),
      rule("leading", "aclsChanged", "the ACLs of a simulated master never change"),
      rule("leading", "restartsAnnounced", "only restarting-agents.test.ts announces restarts"),
      rule("leading", "stopping", "simulated masters only crash"),
      rule("leading", "throttleDue", "no simulated framework has a rate limit"),
      rule("leading", "authenticationEnded authenticationTimedOut", "randomly drawn clusters do not require authentication"),
    ],
    seldom: [rule("leading", "takeDown", "a machine goes down in one step, unless several agents were on it")],
  },
  "master's framework": {
    states: words("unknown recovered disconnected active"),
    events: words(
      "schedulerSubscribed schedulerStreamClosed ACCEPT ACKNOWLEDGE DECLINE KILL RECONCILE REVIVE SUPPRESS TEARDOWN failoverTimedOut removeFramework",
    ),
    never: [
      rule(
        "recovered|disconnected",
        "ACCEPT ACKNOWLEDGE DECLINE KILL RECONCILE REVIVE SUPPRESS TEARDOWN",
        "the HTTP layer rejects calls without a stream before they reach the core",
      ),
      rule("unknown", "SUPPRESS", "only Marathon makes this call, and its framework is never removed"),
      rule("recovered|disconnected|active", "removeFramework", "a removed framework is immediately unknown"),
      rule("recovered|disconnected", "schedulerStreamClosed", "the stream of a closed subscription is unknown"),
    ],
  },
  "master's task": {
    states: [...words("forgotten TASK_STAGING TASK_STARTING TASK_RUNNING TASK_KILLING TASK_UNREACHABLE"), "ended"],
    events: words(`KILL RECONCILE ACKNOWLEDGE TASK_STARTING TASK_RUNNING TASK_KILLING ${taskEnds}`),
    never: [
      rule("TASK_STAGING", "TASK_KILLING TASK_FINISHED", "TASK_STARTING comes first, and carries the latest state"),
      rule("TASK_STARTING", "TASK_GONE", "agents send TASK_RUNNING in the same step, along with the latest state"),
      rule("TASK_KILLING", "TASK_FINISHED", "a killed task is reported as killed, however it exited"),
      rule("TASK_KILLING", "TASK_DROPPED", "the agent has the task"),
    ],
    seldom: [
      rule("TASK_UNREACHABLE", "TASK_GONE", "agents send it after a reboot, and almost always reregister first"),
      rule("TASK_KILLING", "TASK_GONE", "the agent has usually recorded the kill, and sends TASK_KILLED"),
      rule("TASK_STARTING", "TASK_DROPPED", "a restored Marathon can reuse the id of a task whose updates are still in transit"),
    ],
  },
  instance: {
    states: words("forgotten Provisioned Staging Starting Running Killing Unreachable UnreachableInactive ended"),
    events: words(`TASK_STAGING TASK_STARTING TASK_RUNNING TASK_KILLING TASK_UNREACHABLE ${taskEnds}`),
    never: [
      rule(
        "Running|Killing|Starting",
        "TASK_STAGING TASK_DROPPED",
        "the agent has the task, so the launch is no longer in flight and cannot be lost",
      ),
      rule("Killing", "TASK_FINISHED", "a task that is being killed is reported as killed"),
    ],
    seldom: [rule("Killing", "TASK_GONE", "a restored backup can contain a task that the master no longer knows")],
  },
  deployment: {
    states: words("ScaleApplication RestartApplication StopApplication"),
    events: marathonEvents,
    never: [
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "ERROR MESSAGE UPDATE_OPERATION_STATUS",
        "Marathon's framework is never removed, and Marathon does not use the other events",
      ),
      rule("ScaleApplication|RestartApplication|StopApplication", "moveCheck", "only the seeds of moves.test.ts move instances"),
      rule("ScaleApplication|RestartApplication|StopApplication", "isolationDue", "see networks.test.ts"),
      rule("ScaleApplication|RestartApplication|StopApplication", "expiryDue", "see releases.test.ts"),
      rule("ScaleApplication|RestartApplication|StopApplication", "earlierValuesDue", "only some clusters change a secret"),
      rule("ScaleApplication|RestartApplication|StopApplication", "backupsChecked", "the simulator has no backup repository"),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "transferReported volumeOperationCheck",
        "see transfers.test.ts",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "unsettledApps publishServices",
        "requires a change to more than 50 apps, which Marathon's own tests cover",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "aclsChanged acmeRecordChanged certificatesChecked clockSet eventStreamAttached eventStreamDetached readinessCheck secretKeysChanged recordsReencrypted",
        "the simulation has no ACL changes, certificates, clock changes, key rotations, event streams or readiness checks",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "networkChanged imagesChanged postgresInspected",
        "randomly drawn clusters have no cluster network and no artifact store",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "missingAgentsListed",
        "only the few clusters with --reconcile_on_connect poll for this list",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "autoscaleDecisions autoscaleRound usageMeasured",
        "only the variant `autoscales` has an autoscaled app",
      ),
    ],
  },
};

/** Returns all state and event pairs that a batch of seeds should reach, as `machine: state x event`. */
export function reachableCells(): readonly string[] {
  return cellsWhere((cell, { never, seldom = [] }) => !isIn([...never, ...seldom], cell));
}

interface Cell {
  readonly state: string;
  readonly event: string;
}

function isIn(rules: readonly Rule[], { state, event }: Cell): boolean {
  return rules.some(({ states, events }) => states.includes(state) && events.includes(event));
}

function cellsWhere(isWanted: (cell: Cell, machine: Machine) => boolean): readonly string[] {
  return Object.entries(machines).flatMap(([name, machine]) =>
    machine.states.flatMap((state) =>
      machine.events.filter((event) => isWanted({ state, event }, machine)).map((event) => `${name}: ${state} x ${event}`),
    ),
  );
}

/**
 * Compares the state and event pairs that were reached with those that are required. Returns the share of required pairs that
 * were reached, the missing pairs, and the pairs that were reached although a rule marks them unreachable. Unknown pairs are
 * ignored.
 */
export function shareOfCells(cells: readonly string[]): {
  readonly share: number;
  readonly missing: readonly string[];
  readonly impossible: readonly string[];
} {
  const reached = new Set(cells);
  const all = reachableCells();
  const missing = all.filter((cell) => !reached.has(cell));
  const impossible = cellsWhere((cell, { never }) => isIn(never, cell)).filter((cell) => reached.has(cell));
  return { share: 1 - missing.length / all.length, missing, impossible };
}
