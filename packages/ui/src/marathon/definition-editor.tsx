import { useNavigate } from "@tanstack/react-router";
import { type ReactNode, useId, useState } from "react";
import { Button } from "../shared/button.tsx";
import type { Change } from "./change.ts";
import { saveDraft, saveEditorInput, loadEditorInput } from "./draft.ts";
import { type Draft, type Form, type FormField, type FormPart, errorsByField, fieldsOf } from "./form-fields.ts";
import { definitionOf, type FormInput, withText } from "./form-input.ts";
import { parseDefinition } from "./parse-definition.ts";
import { useCheck } from "./use-check.ts";
import { messages } from "./messages.ts";

interface Props {
  readonly heading?: string;
  readonly first: Draft;
  /** The title of the plan. For a new app, it defaults to the id that the user entered. */
  readonly title?: string;
  readonly isNew: boolean;
  /** @param base the definition that the user started from */
  readonly changeOf: (body: Draft, base: Draft) => Change;
  readonly hint: string;
  readonly form: Form;
}

/**
 * Edits a definition as a form and as JSON. The JSON is the source of truth, and edits in either view appear in the other
 * immediately.
 */
export function DefinitionEditor({ heading, first, title, isNew, changeOf, hint, form }: Props): ReactNode {
  const [saved] = useState(() => loadEditorInput(changeOf(first, first)));
  const [base, setBase] = useState(() => saved?.base ?? textOf(first));
  const [text, setText] = useState(saved?.text ?? base);
  const [last, setLast] = useState<Draft>(first);
  // It applies as long as the JSON is the one that it has produced.
  const [input, setInput] = useState<FormInput & { readonly json: string }>();
  const now = textOf(first);
  if (now !== base && text === base) {
    // Another client changed the definition and there are no local edits, so adopt the new definition.
    setBase(now);
    setText(now);
    setLast(first);
  }
  const parsed = parseDefinition(text);
  const app = parsed.ok ? parsed.value : last;
  const isSame = text === base;
  const planned = parsed.ok ? changeOf(parsed.value, JSON.parse(base) as Draft) : undefined;
  const check = useCheck(isSame ? undefined : planned);
  const parts = form.partsOf(app);
  const errors = errorsByField(fieldsOf(parts), check.details);
  const navigate = useNavigate();
  const type = (typed: string): void => {
    setText(typed);
    saveEditorInput(changeOf(first, first), { base, text: typed });
    const next = parseDefinition(typed);
    if (next.ok) setLast(next.value);
  };
  const change = (next: Draft): void => type(textOf(next));
  const edit = (field: FormField, typed: string): string => {
    const next = withText(input?.json === text ? input : { origin: app, texts: [] }, field.path, typed);
    const definition = definitionOf(form, next);
    setInput({ ...next, json: textOf(definition) });
    change(definition);
    return field.read(definition);
  };
  const startOver = (): void => {
    setBase(now);
    setText(now);
    setLast(first);
    saveEditorInput(changeOf(first, first), { base: now, text: now });
  };
  const plan = (): void => {
    if (!planned) return;
    saveDraft({ title: title ?? String(app["id"]), change: planned, isTyped: true });
    void navigate({ to: "/plan" });
  };
  const fieldProps = { app, change, edit, errors: errors.fields, isDisabled: !parsed.ok };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        plan();
      }}
    >
      <div className="bar editor-bar">
        {heading !== undefined && <h1>{heading}</h1>}
        <span className="muted opt">{hint}</span>
        <span className="push" />
        {!isSame && (
          <Button look="quiet" onClick={startOver}>
            {messages.startOver}
          </Button>
        )}
        <Button className="writes" look="main" type="submit" disabled={!parsed.ok || (isSame && !isNew)}>
          {messages.seePlan}
        </Button>
      </div>
      <div className="split editor">
        <div className="parts">
          {parts.map((part, i) => (
            <Part key={i} part={part} isNew={isNew} {...fieldProps} />
          ))}
          {form.add && (
            <Button disabled={!parsed.ok} onClick={() => form.add && change(form.add.to(app))}>
              {form.add.text}
            </Button>
          )}
        </div>
        <div className="json">
          <textarea
            className="mono"
            aria-label={messages.json}
            spellCheck={false}
            value={text}
            onChange={({ currentTarget }) => type(currentTarget.value)}
          />
          <ValidationMessages
            errors={parsed.ok ? [...errors.others, ...check.problems] : [parsed.error]}
            warnings={now === base ? check.warnings : [messages.changedMeanwhile, ...check.warnings]}
          />
        </div>
      </div>
    </form>
  );
}

function ValidationMessages({ errors, warnings }: { errors: readonly string[]; warnings: readonly string[] }): ReactNode {
  return (
    <div role="status">
      {errors.map((error) => (
        <p key={error} className="bad">
          {error}
        </p>
      ))}
      {warnings.map((warning) => (
        <p key={warning} className="wait">
          {warning}
        </p>
      ))}
    </div>
  );
}

interface PartProps {
  readonly app: Draft;
  readonly change: (next: Draft) => void;
  /** Returns what the field then reads from the definition. */
  readonly edit: (field: FormField, typed: string) => string;
  readonly errors: ReadonlyMap<string, string>;
  readonly isDisabled: boolean;
}

function Part({ part, isNew, ...props }: PartProps & { readonly part: FormPart; readonly isNew: boolean }): ReactNode {
  const { title, basics, amounts, rest, remove } = part;
  const { app, change, isDisabled } = props;
  return (
    <section className="card pad form" aria-label={title}>
      {title !== undefined && (
        <div className="bar">
          <h2>{title}</h2>
          <span className="push" />
          {remove && (
            <Button isSmall disabled={isDisabled} onClick={() => change(remove(app))}>
              {messages.remove}
            </Button>
          )}
        </div>
      )}
      <Fields fields={isNew ? basics : basics.filter(({ key }) => key !== "id")} {...props} />
      <div className="amounts">
        <Fields fields={amounts} {...props} />
      </div>
      <Fields fields={rest} {...props} />
    </section>
  );
}

function Fields({ fields, app, edit, errors, isDisabled }: PartProps & { readonly fields: readonly FormField[] }): ReactNode {
  return fields.map((field) => (
    <Field
      key={field.path}
      field={field}
      value={field.read(app)}
      error={errors.get(field.path)}
      isDisabled={isDisabled}
      change={(typed) => edit(field, typed)}
    />
  ));
}

interface FieldProps {
  readonly field: FormField;
  readonly value: string;
  readonly error: string | undefined;
  readonly isDisabled: boolean;
  readonly change: (typed: string) => string;
}

/**
 * A form field that keeps the text exactly as the user typed it, until the field's value is changed elsewhere, such as in the
 * JSON view.
 */
function Field({ field, value, error, isDisabled, change }: FieldProps): ReactNode {
  const id = useId();
  const [typed, setTyped] = useState({ text: value, value });
  const shown = typed.value === value ? typed.text : value;
  const { label, hint } = messages.form[field.key] ?? { label: field.key };
  const props = {
    id,
    value: shown,
    disabled: isDisabled,
    placeholder: field.hint ?? hint,
    "aria-invalid": error !== undefined,
    "aria-describedby": error === undefined ? undefined : `${id}-error`,
    onChange: ({ currentTarget }: { currentTarget: { value: string } }) => {
      const text = currentTarget.value;
      setTyped({ text, value: change(text) });
    },
  };
  if (field.kind === "flag") {
    const flip = (isSet: boolean): void => void change(isSet ? "set" : "");
    return (
      <div className="field flag">
        <label>
          <input
            type="checkbox"
            checked={value !== ""}
            disabled={isDisabled}
            onChange={(event) => flip(event.currentTarget.checked)}
          />
          {label}
        </label>
        {error !== undefined && <p className="bad">{error}</p>}
      </div>
    );
  }
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {field.kind === "lines" ? (
        <textarea {...props} className="mono" rows={Math.min(6, Math.max(2, shown.split("\n").length))} spellCheck={false} />
      ) : field.key === "cmd" ? (
        <textarea {...props} className="mono" rows={Math.min(6, Math.max(1, Math.ceil(shown.length / 60)))} spellCheck={false} />
      ) : (
        <input {...props} inputMode={field.kind === "number" ? "decimal" : "text"} spellCheck={false} />
      )}
      {error !== undefined && (
        <p id={`${id}-error`} className="bad">
          {error}
        </p>
      )}
    </div>
  );
}

function textOf(value: Draft): string {
  return JSON.stringify(value, undefined, 2);
}
