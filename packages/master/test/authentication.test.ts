import type { MasterEffect, MasterFlags } from "@mesolite/master";
import { describe, expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import type { FakeDriver } from "./kit/fake-driver.ts";
import { World } from "./kit/world.ts";

type AuthenticateEffect = Extract<MasterEffect, { kind: "authenticate" }>;

const timeoutMs = 15_000;
const authRequired: Partial<MasterFlags> = {
  mustAuthenticate: { agents: true, frameworks: true },
  authenticationTimeoutMs: timeoutMs,
};

/** The pid that authenticates on a client's behalf: another actor at the same address. */
const authenticateeOf = (pid: string): string => pid.replace(/^.*@/, "crammd5-authenticatee(1)@");

/**
 * Starts an authentication.
 * @returns the effect for the shell, if any
 */
function begin(world: World, pid: string, from = authenticateeOf(pid)): AuthenticateEffect | undefined {
  const message = { name: "mesos.internal.AuthenticateMessage", body: { pid } } as const;
  const effects = world.step({ kind: "messageReceived", from, message });
  return effects.find((effect): effect is AuthenticateEffect => effect.kind === "authenticate");
}

function end(world: World, exchange: AuthenticateEffect | undefined, principal?: string): void {
  const outcome = principal === undefined ? { problem: "a wrong secret" } : { principal };
  world.step({ kind: "authenticationEnded", pid: exchange?.pid ?? "", number: exchange?.number ?? 0, ...outcome });
}

function authenticate(world: World, { pid }: FakeAgent | FakeDriver, principal = "p"): void {
  end(world, begin(world, pid), principal);
}

const errorsOf = (driver: FakeDriver): readonly string[] =>
  driver.messages("mesos.internal.FrameworkErrorMessage").map(({ message }) => message);

describe("with --authenticate_agents", () => {
  test("an unauthenticated agent is rejected with a reason and may retry after authenticating", () => {
    const world = new World(authRequired);
    const agent = world.newAgent().register();
    expect(agent.id).toBeUndefined();
    expect(world.log).toContain(`Refusing registration of agent at ${agent.pid} because it is not authenticated`);
    expect(agent.received).toEqual([
      { name: "mesos.internal.AuthenticationErrorMessage", body: { error: `Agent at ${agent.pid} is not authenticated` } },
    ]);
    end(world, begin(world, agent.pid));
    agent.register();
    expect(agent.id).toBeUndefined();
    authenticate(world, agent);
    agent.register();
    expect(agent.id).toBe("m0-S0");
    agent.register();
    expect(agent.messages("mesos.internal.SlaveRegisteredMessage")).toHaveLength(2);
  });

  test("an agent must authenticate again to reregister after its link broke", () => {
    const world = new World(authRequired);
    const agent = world.newAgent();
    authenticate(world, agent);
    agent.register();
    agent.disconnect();
    agent.reregister();
    expect(world.log).toContain(`Refusing re-registration of agent at ${agent.pid} because it is not authenticated`);
    authenticate(world, agent);
    agent.reregister();
    expect(world.state.agents.get(agent.id ?? "")?.connected).toBe(true);
  });

  test("an agent's successor stays authenticated when the old agent is removed", () => {
    const world = new World(authRequired);
    const agent = world.newAgent();
    authenticate(world, agent);
    agent.register();
    agent.disconnect();
    authenticate(world, agent);
    agent.register();
    expect(agent.id).toBe("m0-S1");
    agent.reregister();
    expect([...world.state.agents.keys()]).toEqual(["m0-S1"]);
    expect(world.state.authenticated.get(agent.pid)).toBe("p");
  });

  test("frameworks need not authenticate", () => {
    const world = new World({ ...authRequired, mustAuthenticate: { agents: true, frameworks: false } });
    expect(world.newDriver().subscribe().id).toBe("m0-0000");
  });
});

describe("with --authenticate_frameworks", () => {
  test("an unauthenticated driver is rejected with the Mesos message and may retry after authenticating", () => {
    const world = new World(authRequired);
    const driver = world.newDriver().subscribe();
    driver.register();
    const refusal = `Framework at ${driver.pid} is not authenticated`;
    expect(errorsOf(driver)).toEqual([refusal, refusal]);
    authenticate(world, driver);
    expect(driver.subscribe().id).toBe("m0-0000");
  });

  test("a framework's principal must be the authenticated one", () => {
    const world = new World(authRequired);
    const driver = world.newDriver({ principal: "q" });
    authenticate(world, driver);
    driver.subscribe();
    expect(errorsOf(driver)).toEqual(["Framework principal 'q' does not match authenticated principal 'p'"]);
    driver.info = { ...driver.info, principal: undefined };
    driver.subscribe();
    expect(world.state.frameworks.get("m0-0000")?.info.principal).toBe("p");
    driver.call({ type: "UPDATE_FRAMEWORK", update_framework: { framework_info: driver.infoWithId } });
    expect(errorsOf(driver)).toHaveLength(1);
  });

  test("a teardown clears the authentication", () => {
    const world = new World(authRequired);
    const driver = world.newDriver();
    authenticate(world, driver);
    driver.subscribe();
    driver.call({ type: "TEARDOWN" });
    expect(world.state.authenticated.size).toBe(0);
  });

  test("agents and v1 API schedulers need not authenticate", () => {
    const world = new World({ ...authRequired, mustAuthenticate: { agents: false, frameworks: true } });
    expect(world.newAgent().register().id).toBe("m0-S0");
    expect(world.newScheduler().subscribe().id).toBe("m0-0000");
  });
});

describe("a registration during an authentication", () => {
  test("waits for it to finish", () => {
    const world = new World(authRequired);
    const [agent, driver] = [world.newAgent(), world.newDriver()];
    const exchange = [begin(world, agent.pid), begin(world, driver.pid)] as const;
    agent.register();
    driver.subscribe();
    driver.subscribe();
    expect([agent.received, driver.received]).toEqual([[], []]);
    for (const one of exchange) end(world, one, "p");
    expect([agent.id, driver.receivedNames]).toEqual(["m0-S0", ["FrameworkRegistered"]]);
  });

  test("is rejected if the authentication fails or times out", () => {
    const world = new World(authRequired);
    const drivers = [world.newDriver(), world.newDriver()] as const;
    const [exchange] = drivers.map(({ pid }) => begin(world, pid));
    for (const driver of drivers) driver.subscribe();
    end(world, exchange);
    expect(drivers.map(({ receivedNames }) => receivedNames)).toEqual([["FrameworkError"], []]);
    world.advance(timeoutMs);
    expect(drivers.map(({ receivedNames }) => receivedNames)).toEqual([["FrameworkError"], ["FrameworkError"]]);
  });
});

describe("an authentication", () => {
  test("is rejected without --credentials", () => {
    const world = new World();
    const driver = world.newDriver();
    expect(begin(world, driver.pid, driver.pid)).toBeUndefined();
    const error = "No authenticator loaded";
    expect(driver.received).toEqual([{ name: "mesos.internal.AuthenticationErrorMessage", body: { error } }]);
    expect(driver.subscribe().id).toBe("m0-0000");
  });

  test("for another machine's pid is rejected", () => {
    const world = new World(authRequired);
    const [agent, otherAgent] = [world.newAgent(), world.newAgent()];
    authenticate(world, agent);
    expect(begin(world, agent.pid, otherAgent.pid)).toBeUndefined();
    expect(begin(world, "nonsense", otherAgent.pid)).toBeUndefined();
    expect(agent.register().id).toBe("m0-S0");
  });

  test("cancels an earlier one for the same pid and ignores its result", () => {
    const world = new World(authRequired);
    const agent = world.newAgent();
    authenticate(world, agent);
    const effects = world.collectEffects();
    const [first, second] = [begin(world, agent.pid), begin(world, agent.pid)];
    expect(effects).toContainEqual({ kind: "endAuthentication", number: first?.number });
    end(world, first, "p");
    expect(world.state.authenticated.size).toBe(0);
    end(world, second, "q");
    expect(world.state.authenticated.get(agent.pid)).toBe("q");
  });

  test("keeps a limited number of unfinished exchanges", () => {
    const world = new World(authRequired);
    const effects = world.collectEffects();
    world.inBulk(() => {
      for (let i = 0; i < 1_200; i++) begin(world, `slave(${i})@10.9.0.1:5051`);
    });
    expect(world.state.authenticating.size).toBe(1_000);
    expect(effects.filter(({ kind }) => kind === "endAuthentication")).toHaveLength(200);
    const agent = world.newAgent();
    authenticate(world, agent);
    expect(agent.register().id).toBe("m0-S0");
    world.inBulk(() => world.advance(timeoutMs));
    expect(world.state.authenticating.size).toBe(0);
    expect(effects.filter(({ kind }) => kind === "endAuthentication")).toHaveLength(1_200);
  });
});
