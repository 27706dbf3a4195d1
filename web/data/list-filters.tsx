import { ListFilter, X } from 'lucide-react';
import { useState, type FormEvent, type ReactNode } from 'react';
import { IconButton } from '../parts/icon-button.tsx';
import { Problem } from '../parts/states.tsx';
import { EntityPicker } from './entity-picker.tsx';
import { readReference, type EntityType } from './entity-types.ts';
import { FieldInput } from './field-input.tsx';
import { readField } from './field-values.ts';
import { comparedBy, conditionFields, isComplete, operatorTexts } from './list-conditions.ts';
import type { Condition, ConditionField, Operator } from './list-conditions.ts';

interface ListFiltersProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
  readonly where: readonly Condition[];
  readonly onChange: (where: readonly Condition[]) => void;
}

/** The conditions of a list, with a form for another one. */
export function ListFilters({ type, types, where, onChange }: ListFiltersProps): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const fields = conditionFields(type);
  return (
    <div className="tools filters">
      {where.map((condition, index) => (
        <span key={condition.join(' ')} className="filter">
          {conditionLabel(condition, fields)}
          <IconButton
            icon={X}
            size={13}
            label={`Remove the condition ${conditionLabel(condition, fields)}`}
            onClick={() => onChange(where.toSpliced(index, 1))}
          />
        </span>
      ))}
      {isOpen ? (
        <ConditionForm
          fields={fields}
          types={types}
          onAdd={(condition) => {
            setIsOpen(false);
            onChange([...where, condition]);
          }}
          onCancel={() => setIsOpen(false)}
        />
      ) : (
        <button type="button" className="button" onClick={() => setIsOpen(true)}>
          <ListFilter size={15} aria-hidden />
          Filter
        </button>
      )}
    </div>
  );
}

function conditionLabel([name, operator, written]: Condition, fields: readonly ConditionField[]): string {
  const isEntity = fields.find((field) => field.name === name)?.association !== null;
  const value = isEntity ? (readReference(written)?.label ?? '') : written.replaceAll('\n', ', ');
  return `${name} ${operatorTexts[operator as Operator]} ${value}`.trim();
}

function ConditionForm(props: {
  readonly fields: readonly ConditionField[];
  readonly types: readonly EntityType[];
  readonly onAdd: (condition: Condition) => void;
  readonly onCancel: () => void;
}): ReactNode {
  const { fields } = props;
  const [name, setName] = useState(fields[0]?.name ?? '');
  const field = fields.find((each) => each.name === name);
  const [wanted, setWanted] = useState<string | null>(null);
  const [written, setWritten] = useState('');
  const [isChecked, setIsChecked] = useState(false);
  if (field === undefined) return null;
  const operator = field.operators.find((each) => each === wanted) ?? field.operators[0] ?? 'eq';
  const problem = problemOf(field, operator, written);
  const add = (event: FormEvent): void => {
    event.preventDefault();
    setIsChecked(true);
    if (problem === null) props.onAdd([name, operator, isComplete(operator) ? '' : written]);
  };
  return (
    <form className="tools filter-form" onSubmit={add} noValidate>
      <select
        autoFocus
        aria-label="Field"
        value={name}
        onChange={(event) => {
          setName(event.target.value);
          setWritten('');
          setIsChecked(false);
        }}
      >
        {fields.map((each) => (
          <option key={each.name}>{each.name}</option>
        ))}
      </select>
      <select aria-label="Condition" value={operator} onChange={(event) => setWanted(event.target.value)}>
        {field.operators.map((each) => (
          <option key={each} value={each}>
            {operatorTexts[each]}
          </option>
        ))}
      </select>
      {isComplete(operator) ? null : (
        <ValueInput {...{ field, operator, written, types: props.types, onWrite: setWritten }} />
      )}
      <button type="submit" className="button button-primary">
        Add
      </button>
      <button type="button" className="button" onClick={props.onCancel}>
        Cancel
      </button>
      <Problem text={isChecked ? problem : null} />
    </form>
  );
}

function problemOf({ property }: ConditionField, operator: Operator, written: string): string | null {
  if (isComplete(operator)) return null;
  if (property === null) return written === '' ? 'Choose an entity.' : null;
  const read = readField(comparedBy(property, operator), written);
  return 'problem' in read ? read.problem : null;
}

function ValueInput(props: {
  readonly field: ConditionField;
  readonly operator: Operator;
  readonly types: readonly EntityType[];
  readonly written: string;
  readonly onWrite: (written: string) => void;
}): ReactNode {
  const { field, operator, written, onWrite } = props;
  if (field.association !== null)
    return <EntityPicker label="Value" among={field.association.to} {...{ types: props.types, written, onWrite }} />;
  if (field.property === null) return null;
  // Conditions have one line, unless there are several values.
  const property = { ...comparedBy(field.property, operator), isUnique: true };
  return <FieldInput label="Value" {...{ property, written, onWrite }} />;
}
