import { type Draft, fieldsOf, type Form } from "./form-fields.ts";

/**
 * What the user has typed into a form. The definition is derived from it again after each keystroke, so a text that the field only
 * passes through leaves no trace. For example, emptying a schedule in order to retype it does not drop its time zone.
 */
export interface FormInput {
  /** The definition before the first keystroke. */
  readonly origin: Draft;
  /** The text of each edited field, by its path. The field that was edited last comes last. */
  readonly texts: readonly (readonly [path: string, text: string])[];
}

export function withText({ origin, texts }: FormInput, path: string, text: string): FormInput {
  return { origin, texts: [...texts.filter(([other]) => other !== path), [path, text]] };
}

export function definitionOf(form: Form, { origin, texts }: FormInput): Draft {
  return texts.reduce((definition, [path, text]) => {
    const field = fieldsOf(form.partsOf(definition)).find((one) => one.path === path);
    return !field || field.read(definition) === text ? definition : field.write(definition, text);
  }, origin);
}
