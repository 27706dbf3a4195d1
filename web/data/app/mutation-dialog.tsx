import { useState, type ReactNode } from 'react';
import { graph } from '../../connection/page-client.ts';
import { useMay } from '../../connection/token.ts';
import { Modal } from '../../parts/modal.tsx';
import { useUnsaved } from '../../parts/unsaved.tsx';
import { Description } from '../description.tsx';
import { mutationDocument } from '../entity-documents.ts';
import { entityInput } from '../entity-input.ts';
import type { Association, EntityType, Labelled, Mutation, Property } from '../entity-types.ts';
import { EntityLink } from '../field-value.tsx';
import { CheckedForm, FormFields } from '../form-fields.tsx';
import { useApp } from './use-app.ts';

interface MutationProps {
  readonly mutation: Mutation;
  readonly types: readonly EntityType[];
  readonly onClose: () => void;
}

/** The form that runs a mutation of the app. */
export function MutationDialog({ mutation, types, onClose }: MutationProps): ReactNode {
  const { fields, write, forget } = useUnsaved<string>(`mutation ${mutation.name}`, {});
  const [result, setResult] = useState<readonly Labelled[] | null>(null);
  const all = mutation.arguments.map(({ property }) => asReference(property, types) ?? property);
  const form = { properties: all.filter((each) => 'name' in each), associations: all.filter((each) => 'to' in each) };
  const { input, problems } = entityInput(form, fields, null);
  const isNobody = [useMay('operate'), useApp().subject !== null, !graph.session?.person].every(Boolean);
  const run = async (): Promise<void> => {
    setResult(null);
    const data = await graph.mutate(mutationDocument(mutation, types), input);
    forget();
    setResult([data.result].flat().filter((each) => typeof each === 'object' && each !== null));
  };
  return (
    <Modal title={mutation.name} isWrittenIn onClose={onClose}>
      <Description text={mutation.description} />
      {isNobody && (
        <p className="faint">
          An operator is no person, so <code>graph.me</code> is null. If the function needs one, view as a person in the
          top bar.
        </p>
      )}
      <CheckedForm does="Run" problems={problems} act={run} onCancel={onClose}>
        {(shown) => (
          <>
            <FormFields {...{ types, fields }} problems={shown} of={all} onWrite={write} />
            <output className="tools">
              {result && 'Done.'}
              {result?.map((entity) => (
                <EntityLink key={entity.id} entity={entity} />
              ))}
            </output>
          </>
        )}
      </CheckedForm>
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
