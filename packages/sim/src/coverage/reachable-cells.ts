import { executorEvents, executorStates } from "./executor-cell.ts";
import { agentEvents, marathonEvents, masterEvents } from "./event-names.ts";

/**
 * A state machine for coverage, with the cells (state, event) that a batch of seeds is not required to reach, and the reasons.
 */
export interface Machine {
  readonly states: readonly string[];
  readonly events: readonly string[];
  /** Cells that are unreachable in the simulation. */
  readonly never: readonly Rule[];
  /** Cells that are reached at most once in hundreds of seeds, because two events must coincide within milliseconds. */
  readonly seldom?: readonly Rule[];
}

/** Covers every combination of these states and events. */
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
  // Two states are omitted: terminating (the agent is shutting down, waits for its containers and ignores most events) and
  // cleaning (it requires a flag that no simulated agent has).
  agent: {
    states: words("recovering disconnected registering running"),
    events: agentEvents,
    never: [
      rule(
        "recovering",
        "checkDue checkFinished containerLaunchFailed containerStarted diskWatchDue executorSilent operationRetryDue pingTimedOut registrationDue updateRetryDue",
        "timers, checks and launches begin after recovery",
      ),
      rule("recovering", "executorSpoke executorUpdated", "what executors say is refused until the agent has recovered"),
      rule("disconnected|registering|running", "containersRecovered", "comes once, at the end of recovery"),
      rule(
        "recovering|disconnected|registering|running",
        "agentDirectoriesFound completionTimeReached containerHeldBack shutdownGraceExpired unregisterRequested",
        "nobody here bounds a task's time, limits its processes, or makes an agent leave",
      ),
      rule(
        "recovering|disconnected|registering|running",
        "CheckpointResources",
        "masters tell agents that take operations one after the other, as all do here",
      ),
      rule(
        "recovering|disconnected|registering|running",
        "AuthenticationError authenticationEnded",
        "nobody has to prove a secret in clusters that are drawn",
      ),
    ],
    seldom: [
      rule("recovering", "killGraceExpired linkBroken", "only executors that come back during recovery have a link, and kills"),
      rule("recovering", "diskUsage", "the disk becomes full, or has space again, during recovery"),
    ],
  },
  container: {
    states: ["unknown", "launching", "launching, killed", "running", "running, killed", "ended", "ended, killed"],
    events: words(
      "KillTask RunTask StatusUpdateAcknowledgement checkFinished containerExited containerLaunchFailed containerStarted killGraceExpired updateRetryDue",
    ),
    never: [
      rule("ended|ended, killed", "containerExited", "a container ends once"),
      rule("running|running, killed", "containerStarted containerLaunchFailed", "a launch is answered once"),
      rule("launching|launching, killed", "checkFinished", "what has not started is not checked"),
      rule("launching, killed", "RunTask", "a kill takes away the duplicate's chance"),
      rule("launching|running|ended", "killGraceExpired", "the timer belongs to a kill"),
      rule("launching|launching, killed", "StatusUpdateAcknowledgement updateRetryDue", "the first update follows the launch"),
      rule("running, killed|ended, killed", "RunTask", "a duplicate comes right behind its original, long before a kill"),
    ],
    seldom: [
      rule(
        "ended|ended, killed",
        "containerLaunchFailed containerStarted",
        "its end was heard of before its launch was answered",
      ),
      rule("unknown", "containerLaunchFailed", "the same, and its task is forgotten"),
    ],
  },
  executor: {
    states: executorStates,
    events: executorEvents,
    never: [
      rule(
        "alone|connected",
        "containerLaunchFailed containerStarted",
        "a launch is answered once, before the process says anything",
      ),
      rule("launching", "executorSilent executorSpoke executorUpdated", "nothing runs yet"),
      rule("alone|launching|ended", "executorDisconnected", "what ends is the connection of one that has one"),
      rule("alone|connected|launching", "killGraceExpired", "the timer belongs to a kill"),
      rule("unknown", "containerExited containerLaunchFailed containerStarted killGraceExpired", "these count as a container's"),
    ],
    seldom: [
      rule("launching", "containerExited", "its process ended before its launch was answered"),
      rule("ended", "containerLaunchFailed containerStarted", "the same"),
      rule("alone", "executorSpoke", "a driver's message was on its way when its connection ended"),
      rule("ended|unknown", "executorSpoke executorSubscribed", "the same, when its process ended"),
    ],
  },
  "master's agent": {
    states: words("unknown recovered unreachable disconnected connected"),
    events: words("PongSlave RegisterSlave ReregisterSlave StatusUpdate UpdateSlave agentReregisterTimedOut linkBroken pingDue"),
    never: [
      rule(
        "recovered|unreachable",
        "PongSlave RegisterSlave StatusUpdate UpdateSlave linkBroken",
        "the pid of one that has not registered is unknown: the sender counts as unknown",
      ),
      rule("recovered", "agentReregisterTimedOut", "the timer runs while the agent is disconnected"),
      rule("recovered", "pingDue", "only registered agents are pinged"),
    ],
  },
  // A single state, so that every kind of master event is covered.
  master: {
    states: ["leading"],
    events: masterEvents,
    never: [
      rule("leading", "REQUEST", "no framework here makes this call: the master ignores it"),
      rule("leading", "UnregisterSlave", "no agent here leaves"),
      rule("leading", "throttleDue", "no framework here has a rate limit"),
      rule("leading", "authenticationEnded authenticationTimedOut", "nobody has to prove a secret in clusters that are drawn"),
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
        "HTTP refuses calls without a stream before the core",
      ),
      rule("unknown", "SUPPRESS", "only Marathon makes this call, and nobody removes its framework"),
      rule("recovered|disconnected|active", "removeFramework", "a removed framework is unknown at once"),
      rule("recovered|disconnected", "schedulerStreamClosed", "the stream of a subscription that is over is unknown"),
    ],
  },
  "master's task": {
    states: [...words("forgotten TASK_STAGING TASK_STARTING TASK_RUNNING TASK_KILLING TASK_UNREACHABLE"), "ended"],
    events: words(`KILL RECONCILE ACKNOWLEDGE TASK_STARTING TASK_RUNNING TASK_KILLING ${taskEnds}`),
    never: [
      rule("TASK_UNREACHABLE", "TASK_GONE", "agents say it when they have come back from a reboot, and register before"),
      rule("TASK_STAGING", "TASK_KILLING TASK_FINISHED", "TASK_STARTING comes first, and carries the latest state"),
      rule("TASK_STARTING", "TASK_GONE", "agents tell TASK_RUNNING in the same step, and the latest state with it"),
      rule("TASK_KILLING", "TASK_FINISHED", "what was killed is told to be killed, however it ended"),
      rule("TASK_KILLING", "TASK_DROPPED", "the agent has the task"),
    ],
    seldom: [
      rule("TASK_KILLING", "TASK_GONE", "mostly the agent has the kill on record, and tells TASK_KILLED"),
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
        "the agent has the task: it is not on its way any more, and was not lost there",
      ),
      rule("Killing", "TASK_FINISHED", "what is being killed is told to be killed"),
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
        "nobody ends Marathon's framework, and the others are not for it",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "unsettledApps",
        "for changes of more than 50 apps: tests of Marathon have them",
      ),
      rule(
        "ScaleApplication|RestartApplication|StopApplication",
        "clockSet eventStreamAttached eventStreamDetached matchOffers readinessCheck",
        "nobody here sets clocks, listens to events, sends more offers than one step takes, or asks for readiness",
      ),
    ],
  },
};

/** Returns all cells that a batch of seeds should reach, as `machine: state x event`. */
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
 * Returns the share of required cells that were reached, the missing cells, and the cells that were reached although a rule marks
 * them unreachable. Unknown cells are ignored.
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
