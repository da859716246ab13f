import { expect, test } from "vitest";
import { agentContainerFlags } from "./agent-container-flags.ts";

test("only the help of --docker_config describes docker login", () => {
  const names = agentContainerFlags.filter(({ help }) => help.includes("docker login")).map(({ name }) => name);
  expect(names).toEqual(["docker_config"]);
});
