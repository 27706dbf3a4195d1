import { useState, type ReactNode } from 'react';
import { ChangeEntitiesDocument } from '../generated/later/graphql.ts';
import { Attempts } from '../social/actions/attempts.ts';
import { perform } from '../social/actions/perform.ts';
import { Modal } from '../parts/modal.tsx';
import { UnsavedNote, useUnsaved } from '../parts/unsaved.tsx';
import type { Entity } from './entity-documents.ts';
import { entityInput, propertyField, type Written } from './entity-input.ts';
import { edgeValuesOf, writeReference, labelOf, type EntityType, type Labelled } from './entity-types.ts';
import { CheckedForm, FormFields } from './form-fields.tsx';
import { writeField } from './field-values.ts';

/**
 * Returns a function that sends an operation of `batch`, such as `{ createTool: { … } }`, or a list of them. It resolves to the id of the
 * first entity, or rejects with an error whose `cause` is the code.
 */
export function useOperation(): (operation: object, done: string) => Promise<string> {
  const [attempts] = useState(() => new Attempts<{ readonly operations: readonly object[] }>());
  return async (operation, done) => {
    const input = { operations: [operation].flat() };
    const outcome = await attempts.send(input, ({ key }) =>
      perform({ document: ChangeEntitiesDocument, input, done, key, mistakes: null }),
    );
    if ('failure' in outcome) throw new Error(outcome.failure.text, { cause: outcome.failure.code });
    return outcome.data.batch?.ids[0] ?? '';
  };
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
  readonly onDone: (id: string) => void;
  readonly onClose: () => void;
}

/** The form that creates or changes an entity. Fields that the reader has not changed follow the entity, and are not sent. */
export function EntityDialog(props: EntityDialogProps): ReactNode {
  const { type, types, entity, given = {}, closed = [], onDone, onClose } = props;
  const saved = textsOf(type, entity, given);
  const unsaved = useUnsaved(`entity ${entity?.id ?? `${type.type} ${JSON.stringify(given)}`}`, saved);
  const { input, problems } = entityInput(type, unsaved.fields, entity === null ? null : saved);
  const change = useOperation();
  const save = async (): Promise<void> => {
    const id = entity?.id ?? (await change({ [type.create]: input }, `${type.type} created`));
    // The version keeps a change that the form does not show yet from being overwritten.
    if (entity !== null && Object.keys(input).length > 0)
      await change({ [type.update]: { id, ifVersion: entity.version, ...input } }, `${type.type} changed`);
    unsaved.forget();
    onDone(id);
  };
  const common = { types, fields: unsaved.fields, onWrite: unsaved.write };
  const properties = type.properties.filter(({ name }) => !closed.includes(name));
  const singles = type.associations.filter(({ field, isList }) => !isList && !closed.includes(field));
  const lists = entity === null ? type.associations.filter(({ isList }) => isList) : [];
  return (
    <Modal title={entity === null ? `New ${type.type}` : `Change ${labelOf(entity)}`} isWrittenIn onClose={onClose}>
      <CheckedForm does={entity === null ? 'Create' : 'Save'} problems={problems} act={save} onCancel={onClose}>
        {(shown) => (
          <>
            <UnsavedNote of={unsaved} />
            <FormFields {...common} problems={shown} of={[...properties, ...singles]} />
            {lists.length === 0 ? null : (
              <details open={lists.some(({ field }) => (unsaved.fields[field] ?? '') !== '')}>
                <summary>Lists</summary>
                <FormFields {...common} problems={shown} of={lists} />
              </details>
            )}
          </>
        )}
      </CheckedForm>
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
