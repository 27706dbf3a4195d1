import type { ReactNode } from 'react';
import { useLive } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { useMay } from '../connection/token.ts';
import { DependentsDocument } from '../generated/later/graphql.ts';
import { countOf } from '../parts/format.ts';
import { ActionForm } from '../parts/form-parts.tsx';
import { Modal } from '../parts/modal.tsx';
import { Pending, Problem } from '../parts/states.tsx';
import { useOperation } from './entity-dialog.tsx';
import { labelOf, type EntityType, type Labelled } from './entity-types.ts';
import { useEntityTypes } from './use-entity-types.ts';

interface DeletionProps {
  readonly type: EntityType;
  readonly entities: readonly Labelled[];
  readonly onDone?: () => void;
  readonly onClose: () => void;
}

/** Says what goes with some entities, and deletes them. */
export function Deletion({ type, entities, onDone, onClose }: DeletionProps): ReactNode {
  const change = useOperation();
  const what =
    entities.length === 1 ? entities.map(labelOf).join() : countOf(entities.length, type.singular, type.plural);
  const deleteAll = async (part: readonly Labelled[]): Promise<void> => {
    const operations = part.map(({ id }) => ({ [type.delete]: { id } }));
    try {
      await change(operations, `${part.length === 1 ? type.type : what} deleted`);
    } catch (error) {
      const code = error instanceof Error && error.cause;
      if (code !== 'NOT_FOUND' && (code !== 'TOO_LARGE' || part.length === 1)) throw error;
      // They do not fit into one commit, or one is gone already, perhaps with another one.
      if (part.length > 1) for (const entity of part) await deleteAll([entity]);
    }
  };
  const remove = async (): Promise<void> => {
    await deleteAll(entities);
    onClose();
    onDone?.();
  };
  return (
    <Modal title={`Delete ${what}?`} onClose={onClose}>
      <ActionForm does="Delete" tone="danger" act={remove} onCancel={onClose}>
        <Dependents ids={entities.map(({ id }) => id)} />
        <p className="faint">
          {useMay('operate') ? '' : 'Entities that you may not read are not counted. '}
          Associations are removed too. This cannot be undone.
        </p>
      </ActionForm>
    </Modal>
  );
}

function Dependents({ ids }: { readonly ids: string[] }): ReactNode {
  const { types } = useEntityTypes();
  const { data, error } = useLive(graph, DependentsDocument, { ids });
  if (error || !data?.declared.deletion) return <Pending rows={1} error={error} />;
  const { deleted, restricting, isCut } = data.declared.deletion;
  const listed = (counts: typeof deleted): string => {
    const parts = counts.map(({ type, count }) => {
      const { singular = type, plural = type } = types.find((each) => each.type === type) ?? {};
      return countOf(count, singular, plural);
    });
    return `${isCut ? 'at least ' : ''}${new Intl.ListFormat('en').format(parts)}`;
  };
  if (restricting.length > 0) return <Problem text={`Still needed by ${listed(restricting)}.`} />;
  return <p>{deleted.length === 0 ? 'No other entity is deleted.' : `This also deletes ${listed(deleted)}.`}</p>;
}
