import { useId, useState, type FormEvent, type ReactNode } from 'react';
import { FormEnd } from '../parts/form-parts.tsx';
import { useAction } from '../parts/use-action.ts';
import { withCode } from './description.tsx';
import { EntityPicker } from './entity-picker.tsx';
import { propertyField, type Written } from './entity-input.ts';
import { readReference, type Association, type EntityType, type Property } from './entity-types.ts';
import { FieldInput } from './field-input.tsx';
import { constraintText } from './field-values.ts';

interface CheckedFormProps {
  /** The text of the button that sends the form. */
  readonly does: string;
  /** What is wrong with the fields as they are now. */
  readonly problems: Written;
  /** Rejects with what the form shows as its problem. */
  readonly act: () => Promise<unknown>;
  readonly onCancel: () => void;
  readonly children: (problems: Written) => ReactNode;
}

/** A form that is sent only if its fields are right. After a failed check, each field shows its problem until it is mended. */
export function CheckedForm({ act, children, problems, ...end }: CheckedFormProps): ReactNode {
  const { run, setProblem, ...state } = useAction();
  const [hasFailed, setHasFailed] = useState(false);
  const send = (event: FormEvent): void => {
    event.preventDefault();
    const [form, isWrong] = [event.currentTarget, Object.keys(problems).length > 0];
    setHasFailed(isWrong);
    if (!isWrong) return run(act);
    requestAnimationFrame(() => form.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus());
  };
  return (
    <form className="edit entity-form" onSubmit={send} onChange={() => setProblem(null)} noValidate>
      {children(hasFailed ? problems : {})}
      <FormEnd {...state} {...end} />
    </form>
  );
}

interface FormFieldProps {
  readonly types: readonly EntityType[];
  readonly fields: Written;
  readonly problems: Written;
  readonly onWrite: (written: Written) => void;
}

/** A field for each of some properties and associations. Computed properties have none. */
export function FormFields({
  of,
  ...common
}: FormFieldProps & { readonly of: readonly (Property | Association)[] }): ReactNode {
  return of.map((each) =>
    'to' in each ? (
      <AssociationField key={each.input} {...common} association={each} />
    ) : (
      !each.isComputed && <PropertyField key={each.input} {...common} property={each} name={each.name} />
    ),
  );
}

/** A property in a form: its name, what it is, its constraint, and what is wrong with the value. */
function PropertyField(
  props: Pick<FormFieldProps, 'fields' | 'problems' | 'onWrite'> & {
    readonly property: Property;
    /** The name of the field in the form. */
    readonly name: string;
  },
): ReactNode {
  const { property, name, fields, problems } = props;
  const { isRequired, isUnique, defaultValue } = property;
  const id = useId();
  const constraint = constraintText(property);
  const notes = [
    property.description,
    constraint && `${constraint}.`,
    isUnique ? 'No other has the same.' : null,
    defaultValue === null ? null : `Without a value it is ${JSON.stringify(defaultValue)}.`,
  ].filter((note) => note !== null);
  const isNeeded = isRequired && defaultValue === null;
  return (
    <FormRow id={id} name={property.name} isNeeded={isNeeded} note={notes.join(' ')} problem={problems[name]}>
      <FieldInput
        id={id}
        property={property}
        written={fields[name] ?? ''}
        isInvalid={problems[name] !== undefined}
        describedBy={`${id}-note`}
        onWrite={(written) => props.onWrite({ [name]: written })}
      />
    </FormRow>
  );
}

/** An association in a form: the entity at its other end, or several for a list, and the properties of the association. */
function AssociationField({
  association,
  types,
  fields,
  problems,
  onWrite,
}: FormFieldProps & { readonly association: Association }): ReactNode {
  const { field, to, isList, isRequired, description, properties } = association;
  const id = useId();
  const written = fields[field] ?? '';
  const chosen = written === '' ? [] : written.split('\n');
  const shown = isList ? [...chosen, ''] : [written];
  const write = (index: number, next: string): void => {
    const all = isList ? shown.with(index, next).filter((each) => each !== '') : [next];
    onWrite({ [field]: [...new Set(all)].join('\n') });
  };
  return (
    <>
      <FormRow id={id} name={field} isNeeded={isRequired} note={description ?? ''} problem={problems[field]}>
        {shown.map((reference, index) => (
          <EntityPicker
            key={readReference(reference)?.id ?? ''}
            {...(index === shown.length - 1 ? { id } : {})}
            label={field}
            among={to}
            types={types}
            written={reference}
            isInvalid={problems[field] !== undefined}
            describedBy={`${id}-note`}
            onWrite={(next) => write(index, next)}
          />
        ))}
      </FormRow>
      {chosen.length === 0
        ? null
        : properties.map((property) => {
            const name = propertyField(field, property);
            return <PropertyField key={name} property={property} name={name} {...{ fields, problems, onWrite }} />;
          })}
    </>
  );
}

function FormRow(props: {
  readonly id: string;
  readonly name: string;
  readonly isNeeded: boolean;
  readonly note: string;
  readonly problem: string | undefined;
  readonly children: ReactNode;
}): ReactNode {
  const { id, problem } = props;
  return (
    <div className="form-row">
      <label htmlFor={id}>
        {props.name}
        {props.isNeeded ? null : <span className="faint"> optional</span>}
      </label>
      {props.children}
      <p id={`${id}-note`} className={problem === undefined ? 'faint' : 'problem'}>
        {problem ?? withCode(props.note)}
      </p>
    </div>
  );
}
