import { useState, type FormEvent, type ReactNode } from 'react';
import { failureOf } from '../../connection/failure.ts';
import { urqlClient } from '../../connection/page-client.ts';
import { FormEnd } from '../../parts/form-parts.tsx';
import { Modal } from '../../parts/modal.tsx';
import { useUnsaved } from '../../parts/unsaved.tsx';
import { Description } from '../description.tsx';
import { mutationDocument } from '../entity-documents.ts';
import { entityInput, type Written } from '../entity-input.ts';
import type { Association, EntityType, Labelled, Mutation, Property } from '../entity-types.ts';
import { EntityLink } from '../field-value.tsx';
import { AssociationField, PropertyField } from '../form-fields.tsx';

interface MutationProps {
  readonly mutation: Mutation;
  readonly types: readonly EntityType[];
  readonly onClose: () => void;
}

/** The form that runs a mutation of the app. */
export function MutationDialog({ mutation, types, onClose }: MutationProps): ReactNode {
  const { fields, write, forget } = useUnsaved<string>(`mutation ${mutation.name}`, {});
  const [problems, setProblems] = useState<Written>({});
  const [run, setRun] = useState<{ isSending?: true; problem?: string; result?: readonly Labelled[] }>({});
  const all = mutation.arguments.map(({ property }) => asReference(property, types) ?? property);
  const send = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (run.isSending) return;
    const form = { properties: all.filter((each) => 'name' in each), associations: all.filter((each) => 'to' in each) };
    const { input, problems: found } = entityInput(form, fields, null);
    setProblems(found);
    if (Object.keys(found).length > 0) return setRun({});
    setRun({ isSending: true });
    const { data, error } = await urqlClient.mutation(mutationDocument(mutation, types), input);
    const failure = error && failureOf(error);
    // Each run has a new idempotency key.
    if (failure)
      return setRun({
        problem: failure.mayHaveHappened ? 'No reply. It may have run: check before you run it again.' : failure.text,
      });
    forget();
    setRun({ result: [data?.result].flat().filter((each) => typeof each === 'object' && each !== null) });
  };
  const common = { types, fields, problems, onWrite: write };
  return (
    <Modal title={mutation.name} isWrittenIn onClose={onClose}>
      <Description text={mutation.description} />
      <form className="edit entity-form" onSubmit={(event) => void send(event)} noValidate>
        {all.map((each) =>
          'to' in each ? (
            <AssociationField key={each.input} {...common} association={each} />
          ) : (
            <PropertyField key={each.input} {...common} property={each} name={each.name} />
          ),
        )}
        <output className="tools">
          {run.result && 'Done.'}
          {run.result?.map((entity) => (
            <EntityLink key={entity.id} entity={entity} />
          ))}
        </output>
        <FormEnd problem={run.problem ?? null} isSending={run.isSending ?? false} does="Run" onCancel={onClose} />
      </form>
    </Modal>
  );
}

/** An id is chosen from a list if its name tells the type: `tool`, `toolIds`, or an association such as `owner`. */
function asReference(argument: Property, types: readonly EntityType[]): Association | null {
  const { name: field, ...rest } = argument;
  const name = field.replace(/Ids?$/, '');
  const named = types.find(({ singular, plural }) => singular === name || plural === name);
  const to = named
    ? [named.type]
    : types.flatMap((type) => type.associations.find((each) => each.field === name)?.to ?? []);
  if (argument.type !== 'ID' || to.length === 0) return null;
  return { ...rest, field, to: [...new Set(to)], inverse: null, properties: [], propertiesField: null };
}
