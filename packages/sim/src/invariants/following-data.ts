import type { ContainerSpec } from "@mesolite/base";
import { Violation } from "../violation.ts";
import { type CompleteCopies, volumesOf } from "./complete-copies.ts";

/** The apps below this group have one instance and one volume, and nothing gives up their data. */
export const namingGroup = "naming";

/** Checks that each task of such an app starts on the volume of its predecessor, or on a complete copy of it. */
export class FollowingData {
  readonly #last = new Map<string, string>();
  readonly #copies: CompleteCopies;

  constructor(copies: CompleteCopies) {
    this.#copies = copies;
  }

  launched(spec: ContainerSpec): void {
    const [app = ""] = spec.taskId.split(".");
    if (!app.startsWith(`${namingGroup}_`)) return;
    const [uuid = ""] = volumesOf(spec);
    const last = this.#last.get(app) ?? uuid;
    if (uuid !== last && !this.#copies.hasMoved(last, uuid))
      throw new Violation("copies", `${spec.taskId} starts on ${uuid}, but its data is in ${last}`);
    this.#last.set(app, uuid);
  }
}
