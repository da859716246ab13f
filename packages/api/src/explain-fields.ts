/** Fields that the explanations of the master and of Marathon have in common. */
import { type Infer, number, record, string } from "./schema.ts";

/**
 * The placeholder for the name of a role that the caller may not view. No real role has this name, because role names cannot
 * contain spaces.
 */
export type HiddenRole = "that is hidden from you";

export const amountsSchema = record(number(), "A map from resource names to amounts. Each amount uses the unit of its resource.");
export type Amounts = Infer<typeof amountsSchema>;

export const textSchema = string("A human-readable description in English. The wording may change between releases.");

export const frameworkFields = {
  frameworkId: string("The framework ID. Empty if the caller may not view the framework."),
  frameworkName: string("The framework name."),
  role: string("The role."),
};
