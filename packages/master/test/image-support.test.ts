import { hasMarker, imageAwareLabel, noImagesAttribute, platformAttributeName } from "@mesolite/resources";
import { expect, test } from "vitest";
import { World } from "./kit/world.ts";

function start(no_images: true | undefined, isAware: boolean) {
  const world = new World();
  const agent = world.newAgent().register({ no_images });
  const framework = world.newScheduler().subscribe();
  world.settle();
  // A framework gains the label when it is upgraded.
  if (isAware)
    framework.subscribe({
      framework_info: { ...framework.info, id: { value: framework.id ?? "" }, labels: { labels: [imageAwareLabel] } },
    });
  world.advance(2_000);
  return { world, agent, framework, isMarked: () => hasMarker(framework.lastOffer, noImagesAttribute) };
}

test("offers are marked only if the agent reports that it cannot run images, and the framework has the label", () => {
  expect([start(true, true), start(undefined, true), start(true, false)].map(({ isMarked }) => isMarked())).toEqual([
    true,
    false,
    false,
  ]);
});

test("offers have the agent's platform only if the framework has the label", () => {
  const platforms = [true, false].map((isAware) => {
    const { world, agent, framework } = start(undefined, isAware);
    framework.decline(framework.lastOffer, 0);
    agent.reregister({ image_platform: "linux/arm64" });
    world.advance(2_000);
    return framework.lastOffer.attributes?.find(({ name }) => name === platformAttributeName)?.text?.value;
  });
  expect(platforms).toEqual(["linux/arm64", undefined]);
});

test.each(["before", "after"])("an agent is offered again promptly if its offer was declined %s it got Docker", (when) => {
  const { world, agent, framework, isMarked } = start(true, true);
  const marked = framework.lastOffer;
  if (when === "before") framework.decline(marked, 3_600);
  agent.reregister();
  if (when === "after") framework.decline(marked, 3_600);
  world.advance(2_000);
  expect(isMarked()).toBe(false);
});
