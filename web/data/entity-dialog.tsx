import { useRef, useState, type FormEvent, type ReactNode } from 'react';
import { ChangeEntitiesDocument } from '../generated/later/graphql.ts';
import { FormEnd } from '../parts/form-parts.tsx';
import { useSending } from '../social/actions/attempts.ts';
import { perform, type Outcome } from '../social/actions/perform.ts';
import { Modal } from '../parts/modal.tsx';
import { UnsavedNote, useUnsaved } from '../parts/unsaved.tsx';
import type { Entity } from './entity-documents.ts';
import { entityInput, propertyField, type Written } from './entity-input.ts';
import { edgeValuesOf, writeReference, labelOf, type EntityType, type Labelled } from './entity-types.ts';
import { AssociationField, PropertyField } from './form-fields.tsx';
import { writeField } from './field-values.ts';

/** Sends an operation of `batch`, such as `{ createTool: { … } }`, or a list of them. Returns the id of the first entity. */
export function useOperation() {
  const { isSending, problem, setProblem, send } = useSending<{ readonly operation: object }>();
  const change = async (operation: object, done: string): Promise<Outcome<string>> => {
    const outcome = await send({ operation }, ({ key }) =>
      perform({
        document: ChangeEntitiesDocument,
        input: { operations: [operation].flat() },
        done,
        key,
        mistakes: null,
      }),
    );
    return 'failure' in outcome ? outcome : { data: outcome.data.batch?.ids[0] ?? '' };
  };
  return { isSending, problem, setProblem, change };
}

interface EntityDialogProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
  /** The entity to edit, or null for a new one. */
  readonly entity: Entity | null;
  /** What a new entity begins with. */
  readonly given?: Written;
  /** The fields that the reader may not change. */
  readonly closed?: readonly string[];
  /** Somebody else has changed the entity, or has the same key: it is to be read again. */
  readonly onConflict?: () => void;
  readonly onDone: (id: string) => void;
  readonly onClose: () => void;
}

/** The form that creates or changes an entity. */
export function EntityDialog(props: EntityDialogProps): ReactNode {
  const { type, entity, onConflict } = props;
  // A version that was refused because somebody else has changed the entity. The form begins again with the newer one.
  const [refused, setRefused] = useState<string | null>(null);
  const version = entity?.version ?? null;
  const key = refused === null || refused === version ? 'first' : version;
  return (
    <Modal
      title={entity === null ? `New ${type.type}` : `Change ${labelOf(entity)}`}
      isWrittenIn
      onClose={props.onClose}
    >
      <EntityForm
        key={key}
        {...props}
        onConflict={() => {
          setRefused(version);
          onConflict?.();
        }}
      />
    </Modal>
  );
}

/** The texts of a form about an entity as it is. */
function textsOf(type: EntityType, entity: Entity | null, given: Written): Written {
  if (entity === null) return given;
  const ofProperties = type.properties.map((property) => [property.name, writeField(property, entity[property.name])]);
  const ofAssociations = type.associations
    .filter(({ isList }) => !isList)
    .flatMap((association) => [
      [association.field, writeReference((entity[association.field] as Labelled | null | undefined) ?? null)],
      ...association.properties.map((property) => [
        propertyField(association.field, property),
        writeField(property, edgeValuesOf(entity, association)[property.name]),
      ]),
    ]);
  return Object.fromEntries([...ofProperties, ...ofAssociations]) as Written;
}

function EntityForm(props: EntityDialogProps): ReactNode {
  const { type, types, given = {}, closed = [], onConflict, onDone, onClose } = props;
  // The entity as it was when the reader began: a change by somebody else in the meantime must not be overwritten.
  const [entity] = useState(props.entity);
  const [saved] = useState(() => textsOf(type, entity, given));
  const unsaved = useUnsaved(`entity ${entity?.id ?? `${type.type} ${JSON.stringify(given)}`}`, saved);
  const { isSending, problem, setProblem, change } = useOperation();
  const [problems, setProblems] = useState<Written>({});
  const form = useRef<HTMLFormElement>(null);
  const done = (id: string): void => {
    unsaved.forget();
    onDone(id);
  };
  const save = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (isSending) return;
    const { input, problems: found } = entityInput(type, unsaved.fields, entity === null ? null : saved);
    setProblems(found);
    if (Object.keys(found).length > 0) {
      requestAnimationFrame(() => form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus());
      return;
    }
    if (entity !== null && Object.keys(input).length === 0) return done(entity.id);
    const operation =
      entity === null
        ? { [type.create]: input }
        : { [type.update]: { id: entity.id, ifVersion: entity.version, ...input } };
    const outcome = await change(operation, entity === null ? `${type.type} created` : `${type.type} changed`);
    if ('data' in outcome) done(entity?.id ?? outcome.data);
    else if (outcome.failure.code === 'CONFLICT' && entity !== null) onConflict?.();
  };
  const write = (written: Written): void => {
    unsaved.write(written);
    setProblem(null);
  };
  const common = { types, fields: unsaved.fields, problems, onWrite: write };
  const lists = entity === null ? type.associations.filter(({ isList }) => isList) : [];
  const isOpen = (name: string): boolean => !closed.includes(name);
  return (
    <form ref={form} className="edit entity-form" onSubmit={(event) => void save(event)} noValidate>
      <UnsavedNote of={unsaved} />
      {type.properties
        .filter(({ name, isComputed }) => !isComputed && isOpen(name))
        .map((property) => (
          <PropertyField key={property.name} {...common} property={property} name={property.name} />
        ))}
      {type.associations
        .filter(({ field, isList }) => !isList && isOpen(field))
        .map((association) => (
          <AssociationField key={association.field} {...common} association={association} />
        ))}
      {lists.length === 0 ? null : (
        <details open={lists.some(({ field }) => (unsaved.fields[field] ?? '') !== '')}>
          <summary>Lists</summary>
          {lists.map((association) => (
            <AssociationField key={association.field} {...common} association={association} />
          ))}
        </details>
      )}
      <FormEnd problem={problem} isSending={isSending} does={entity === null ? 'Create' : 'Save'} onCancel={onClose} />
    </form>
  );
}
