import { settingsOf } from "@mesolite/membership";
import { decodeValue } from "../settings/encrypted-values.ts";
import type { loginFlags } from "../settings/login-flags.ts";
import type { SettingsContext } from "../settings/survey-settings.ts";

export type LoginSetting = (name: (typeof loginFlags)[number]["name"]) => string | undefined;

export function loginSettings({ store, keys, catalog }: SettingsContext): LoginSetting {
  return (name) => {
    const stored = settingsOf(store.current).values[`login.${name}`];
    return stored ? decodeValue(keys, stored) : catalog.specs.get(`login.${name}`)?.default;
  };
}
