import type { Plugin } from "rolldown";

export function thirdPartyLicenses(file?: string): Pick<Plugin, "name">;
