import { Plus } from 'lucide-react';
import { useRef, useState, useId, type ReactNode, type FormEvent, type KeyboardEvent } from 'react';
import { isKept, roundedNumber } from '#schema/exact-numbers.ts';
import { graph } from '../../connection/page-client.ts';
import { showToast } from '../../parts/toasts.ts';
import { isComposing } from '../../parts/keyboard.ts';
import { UnsavedNote, useUnsaved } from '../../parts/unsaved.tsx';
import { Attempts } from './attempts.ts';
import type { EntityChange } from './own-updates.ts';
import type { Outcome } from './perform.ts';
import { Properties, type PropertiesProps } from './properties.tsx';

export interface OwnPropertiesProps {
  readonly entity: PropertiesProps['entity'];
  /** Properties that the type declares. Their values are always text. */
  readonly texts: ReadonlySet<string>;
  /** Required properties, which cannot be removed. */
  readonly needed: ReadonlySet<string>;
  /** `what` names the property that is changed. */
  readonly update: (what: string, change: EntityChange) => Promise<Outcome<unknown>>;
}

type Change = Omit<EntityChange, 'key'>;

/**
 * `ifVersion` is not compared: a retry is sent with the version of the first attempt, because that attempt may itself have changed the
 * version.
 */
function isSameChange(left: Change, right: Change): boolean {
  return JSON.stringify(left.change) === JSON.stringify(right.change);
}

/** The property in the editor. `name: null`: a new one. */
type Edited = Pick<PropertyEditorProps, 'name' | 'value' | 'problem'>;

/**
 * The properties of an entity, with an editor. A change is shown at once. If it is refused, it is put back into the editor with the reason.
 */
export function OwnProperties({ entity, texts, needed, update }: OwnPropertiesProps): ReactNode {
  const [edited, setEdited] = useState<Edited | null>(null);
  const [attempts] = useState(() => new Attempts(isSameChange));
  const [sent, setSent] = useState<readonly Change[]>([]);
  const box = useRef<HTMLDivElement>(null);
  const leave = (name: string | null): void => {
    setEdited(null);
    // The button that opened the editor is rendered again in the next frame.
    const selector = name === null ? '[data-add]' : `[data-edit="${CSS.escape(name)}"]`;
    requestAnimationFrame(() => box.current?.querySelector<HTMLElement>(selector)?.focus());
  };
  const save = async (was: Edited, { name, value, forget }: EditedProperty): Promise<void> => {
    if (was.name === null && Object.hasOwn(entity.properties, name)) {
      setEdited({ ...was, problem: `${name} already exists. Edit it above.` });
      return;
    }
    leave(was.name);
    const wanted = { change: { [name]: value }, ifVersion: entity.version };
    setSent((others) => [...others, wanted]);
    const outcome = await attempts.send(wanted, (attempt) => update(name, attempt));
    const end = (): void => setSent((all) => all.filter((other) => other !== wanted));
    if ('data' in outcome) void graph.untilShown().then(end);
    else end();
    if (!('failure' in outcome)) return forget();
    const { text, code } = outcome.failure;
    // Does not replace an editor that the reader has opened since, and cannot come back to a page that they have left.
    if (box.current !== null && box.current.querySelector('form') === null) setEdited({ ...was, problem: text });
    else showToast({ tone: 'bad', text: `${name} is not changed. ${text}`, note: code, retry: null });
  };
  const foreseen = [entity.properties, ...sent.map(({ change }) => change)].flatMap((each) => Object.entries(each));
  // Null removes a property.
  const properties = Object.fromEntries([...new Map(foreseen)].filter(([, value]) => value !== null));
  const editor =
    edited === null ? null : (
      <PropertyEditor
        {...edited}
        key={`${edited.name} ${edited.problem}`}
        entity={entity.id}
        isTyped={edited.name === null || !texts.has(edited.name)}
        mayRemove={edited.name !== null && !needed.has(edited.name)}
        onSave={(next) => void save(edited, next)}
        onCancel={() => leave(edited.name)}
      />
    );
  return (
    <div ref={box}>
      <Properties
        entity={{ ...entity, properties }}
        editing={edited === null || edited.name === null ? null : { name: edited.name, editor }}
        onEdit={(name, value) => setEdited({ name, value, problem: null })}
      />
      {edited !== null && edited.name === null ? (
        editor
      ) : (
        <button
          type="button"
          className="button property-add"
          data-add
          onClick={() => setEdited({ name: null, value: '', problem: null })}
        >
          <Plus size={15} aria-hidden />
          Add a property
        </button>
      )}
    </div>
  );
}

/** A property with the value that the reader entered. */
export interface EditedProperty {
  readonly name: string;
  /** Null removes the property. */
  readonly value: unknown;
  /** Call it when the property is saved. Until then, the editor opens again with what the reader typed. */
  readonly forget: () => void;
}

export interface PropertyEditorProps {
  /** Id of the entity that has the property. */
  readonly entity: string;
  /** The name of the property. Null for a new one, whose name can be edited too. */
  readonly name: string | null;
  readonly value: unknown;
  /** Why the value was refused; null if it was not. */
  readonly problem: string | null;
  /** Whether the reader chooses the kind of value. If not, it is always text. */
  readonly isTyped: boolean;
  readonly mayRemove: boolean;
  readonly onSave: (edited: EditedProperty) => void;
  readonly onCancel: () => void;
}

export function PropertyEditor(props: PropertyEditorProps): ReactNode {
  const { isTyped, mayRemove, onSave, onCancel } = props;
  const isNew = props.name === null;
  const unsaved = useUnsaved(`property ${props.entity} ${props.name ?? ''}`, {
    name: props.name ?? '',
    kind: kindOf(props.value),
    written: writeValue(props.value),
  });
  const { name, written } = unsaved.fields;
  const kind = VALUE_KINDS.find((one) => one === unsaved.fields.kind) ?? 'text';
  const [problem, setProblem] = useState(props.problem);
  const problemId = useId();
  const save = (event: FormEvent): void => {
    event.preventDefault();
    const read = readValue(kind, written);
    if ('problem' in read) setProblem(read.problem);
    else onSave({ name: name.trim(), value: read.value, forget: unsaved.forget });
  };
  const write = (change: Parameters<typeof unsaved.write>[0]): void => {
    unsaved.write(change);
    setProblem(null);
  };
  const onKey = (event: KeyboardEvent): void => {
    if (event.key !== 'Escape' || isComposing(event)) return;
    event.stopPropagation();
    onCancel();
  };
  return (
    <form className="property-editor" onSubmit={save} onKeyDown={onKey} aria-label={isNew ? 'New property' : name}>
      {props.problem === null ? <UnsavedNote of={unsaved} /> : null}
      <div className="property-fields">
        {isNew ? (
          <input
            aria-label="Name of the property"
            placeholder="Name"
            required
            autoFocus
            className="figure"
            value={name}
            onChange={(event) => unsaved.write({ name: event.target.value })}
          />
        ) : (
          <span className="faint">{name}</span>
        )}
        {isTyped ? (
          <KindField
            kind={kind}
            onChange={(next) => write({ kind: next, ...(next === 'yes or no' ? { written: 'true' } : {}) })}
          />
        ) : null}
      </div>
      <ValueField
        kind={kind}
        written={written}
        isRefused={problem !== null}
        takesFocus={!isNew}
        describedBy={problemId}
        onWrite={(text) => write({ written: text })}
      />
      <p id={problemId} className="problem" role="alert">
        {problem}
      </p>
      <Buttons
        onCancel={onCancel}
        onRemove={mayRemove ? () => onSave({ name, value: null, forget: unsaved.forget }) : null}
      />
    </form>
  );
}

function KindField(props: { readonly kind: ValueKind; readonly onChange: (kind: string) => void }): ReactNode {
  return (
    <select aria-label="Kind of value" value={props.kind} onChange={(event) => props.onChange(event.target.value)}>
      {VALUE_KINDS.map((kind) => (
        <option key={kind}>{kind}</option>
      ))}
    </select>
  );
}

function Buttons(props: { readonly onCancel: () => void; readonly onRemove: (() => void) | null }): ReactNode {
  return (
    <div className="buttons">
      <button type="submit" className="button button-primary">
        Save
      </button>
      <button type="button" className="button" onClick={props.onCancel}>
        Cancel
      </button>
      {props.onRemove === null ? null : (
        <button type="button" className="button property-remove" onClick={props.onRemove}>
          Remove
        </button>
      )}
    </div>
  );
}

interface ValueFieldProps {
  readonly kind: ValueKind;
  readonly written: string;
  readonly isRefused: boolean;
  readonly takesFocus: boolean;
  readonly describedBy: string;
  readonly onWrite: (written: string) => void;
}

function ValueField({ kind, written, isRefused, takesFocus, describedBy, onWrite }: ValueFieldProps): ReactNode {
  const common = {
    'aria-label': 'Value',
    'aria-invalid': isRefused,
    'aria-describedby': describedBy,
    autoFocus: takesFocus,
    className: 'figure',
    value: written,
  };
  if (kind === 'yes or no') {
    return (
      <select {...common} onChange={(event) => onWrite(event.target.value)}>
        <option value="true">yes</option>
        <option value="false">no</option>
      </select>
    );
  }
  if (kind === 'number')
    return <input {...common} inputMode="decimal" onChange={(event) => onWrite(event.target.value)} />;
  const rows = Math.min(Math.max(Math.ceil(written.length / 30), 1), 6);
  return (
    <textarea
      {...common}
      rows={rows}
      onChange={(event) => onWrite(event.target.value)}
      onKeyDown={(event) => {
        if (event.key === 'Enter' && !event.shiftKey && !isComposing(event)) {
          event.preventDefault();
          event.currentTarget.form?.requestSubmit();
        }
      }}
    />
  );
}

/** The kinds of values that a property can have, as the editor names them. */
export const VALUE_KINDS = ['text', 'number', 'yes or no', 'JSON'] as const;
export type ValueKind = (typeof VALUE_KINDS)[number];

export function kindOf(value: unknown): ValueKind {
  if (typeof value === 'string') return 'text';
  if (typeof value === 'number') return 'number';
  return typeof value === 'boolean' ? 'yes or no' : 'JSON';
}

/** A value as it is written in the editor; `readValue` of it gives the same value again. */
export function writeValue(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Parses the text of the editor as a value of the chosen kind, or returns what is wrong with it. */
export function readValue(
  kind: ValueKind,
  written: string,
): { readonly value: unknown } | { readonly problem: string } {
  switch (kind) {
    case 'text':
      return { value: written };
    case 'number':
      if (/^-?\d+$/.test(written.trim()) && !isKept(written.trim())) return { problem: tooManyDigits };
      return /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(written.trim()) && Number.isFinite(Number(written))
        ? { value: Number(written) }
        : { problem: 'Enter a number, such as 42 or -0.5.' };
    case 'yes or no':
      return { value: written === 'true' };
    case 'JSON':
      return readJson(written);
  }
}

const tooManyDigits = 'This number has more digits than are kept. Write it as a text.';

function readJson(written: string): { readonly value: unknown } | { readonly problem: string } {
  if (roundedNumber(written) !== null) return { problem: tooManyDigits };
  try {
    const value: unknown = JSON.parse(written);
    // In an update, null removes the property.
    return value === null ? { problem: 'Null is not allowed. Remove the property instead.' } : { value };
  } catch {
    return { problem: 'Enter valid JSON, such as [1, 2] or {"a": true}.' };
  }
}
