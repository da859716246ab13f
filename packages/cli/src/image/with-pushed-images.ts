import { posix } from "node:path";
import { PushedImages } from "./stored-images.ts";

type Fields = Record<string, unknown>;

/**
 * Replaces the short names of pushed images in an app, pod, group or job with their pinned references.
 * @param text JSON that has not been validated. It is returned as it is if it uses no pushed image.
 * @throws CommandError
 */
export async function withPushedImages(text: string, marathon: string): Promise<string> {
  const definition: unknown = JSON.parse(text);
  const pushed = new PushedImages(marathon);
  let isChanged = false;
  for (const [group, holder, key] of imageFields(definition, "/")) {
    const image = holder[key];
    const reference = typeof image === "string" ? await pushed.find(group, image) : undefined;
    if (reference !== undefined) [holder[key], isChanged] = [reference, true];
  }
  return isChanged ? JSON.stringify(definition) : text;
}

function imageFields(definition: unknown, parent: string): (readonly [group: string, holder: Fields, key: string])[] {
  if (Array.isArray(definition)) return definition.flatMap((one) => imageFields(one, parent));
  if (typeof definition !== "object" || definition === null) return [];
  const { id, run, container, containers, apps, pods, groups } = at(definition);
  const path = typeof id === "string" ? posix.resolve(parent, run ? id.replaceAll(".", "/") : id) : parent;
  const group = posix.dirname(path);
  return [
    ...[container, run].map((one) => [group, at(one, "docker"), "image"] as const),
    ...[at(run, "ucr"), containers].flat().map((one) => [group, at(one, "image"), "id"] as const),
    ...imageFields([apps, pods, groups], path),
  ];
}

function at(value: unknown, key?: string): Fields {
  const fields = typeof value === "object" && value !== null ? (value as Fields) : {};
  return key === undefined ? fields : at(fields[key]);
}
