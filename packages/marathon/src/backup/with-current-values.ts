import { isComposeService } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { earlierValueOf, type StoredEarlierValue, versionOf } from "../model/earlier-value.ts";
import type { StoredSecret } from "../model/stored-secret.ts";
import type { App } from "../runspec/app/app.ts";
import { parentId } from "../runspec/path-id.ts";
import { filledFieldsOf, type VariableHistory, variableHistoryOf, withDeployedVariables } from "../secrets/keep-variables.ts";
import type { StoredProject } from "../state/project-state.ts";
import type { ReleaseRecord } from "../state/release-state.ts";
import type { ServiceOrigin } from "../state/service-origins.ts";
import { storeKeys } from "../store-keys.ts";
import { type Contents, isSameStore, isUnchanged, keysWith, read, records } from "./stored-records.ts";

/**
 * Returns the backup with the current secrets and variables, because a value may have been replaced or deleted after it leaked. The
 * values of the backup become earlier values. They take effect only where the store has lost a record.
 */
export function withCurrentValues(current: Contents, backup: Contents, nowMs: number): Contents {
  const result = new Map(backup);
  const put = (key: string, record: unknown): void => void result.set(key, encodeUtf8(JSON.stringify(record)));
  const isSame = isSameStore(current, backup);
  if (isSame) for (const key of keysWith(backup, storeKeys.earlierValues)) result.delete(key);
  const earlier = records<StoredEarlierValue>(current, storeKeys.earlierValues);
  for (const value of earlier) put(storeKeys.earlierValue(value), value);
  const secrets = records<StoredSecret>(current, storeKeys.secret(""));
  const ended = new Set(earlier.map(({ name }) => name));
  for (const saved of records<StoredSecret>(backup, storeKeys.secret(""))) {
    const key = storeKeys.secret(saved.name);
    const stored = read<StoredSecret>(current, key);
    if (stored ? versionOf(stored) === versionOf(saved) : current.has(key) || !(isSame || ended.has(saved.name))) continue;
    result.delete(key);
    const value = earlierValueOf(saved, { reason: "backup", endedAtMs: nowMs });
    if (!result.has(storeKeys.earlierValue(value))) put(storeKeys.earlierValue(value), value);
  }
  for (const { name } of secrets) result.set(storeKeys.secret(name), current.get(storeKeys.secret(name))!);
  for (const { id, suppliers } of records<StoredProject>(current, storeKeys.project("/"))) {
    const saved = read<StoredProject>(backup, storeKeys.project(id));
    if (saved && suppliers) put(storeKeys.project(id), { ...saved, suppliers });
  }

  const releases = records<ReleaseRecord>(backup, "group-releases/").toSorted((a, b) => a.number - b.number);
  const histories = new Map<string, VariableHistory>();
  for (const { id, source } of records<ServiceOrigin>(current, storeKeys.serviceOrigin("/"))) {
    if (isUnchanged(current, backup, storeKeys.app(id))) continue;
    const [saved, deployed] = [backup, current].map((store) => read<App>(store, storeKeys.app(id)));
    if (!saved || !deployed || !isComposeService(saved)) continue;
    const project = parentId(id);
    if (!histories.has(project)) {
      const own = releases.filter(({ groupId }) => groupId === project);
      histories.set(project, variableHistoryOf(project, secrets, earlier, own));
    }
    const history = histories.get(project)!;
    const { app, kept } = withDeployedVariables(saved, history, { deployed, fields: filledFieldsOf(id, source, history) });
    if (kept.length > 0) for (const key of [storeKeys.app(id), storeKeys.version(id, app.version)]) put(key, app);
  }
  return result;
}
