import type { ReactNode } from 'react';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { useMay } from '../connection/token.ts';
import { DependentsDocument } from '../generated/later/graphql.ts';
import { countOf } from '../parts/format.ts';
import { Modal } from '../parts/modal.tsx';
import { ErrorPanel, Problem, Skeleton } from '../parts/states.tsx';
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
  const { isSending, problem, setProblem, change } = useOperation();
  const what =
    entities.length === 1 ? entities.map(labelOf).join() : countOf(entities.length, type.singular, type.plural);
  const deleteAll = async (part: readonly Labelled[]): Promise<boolean> => {
    const operations = part.map(({ id }) => ({ [type.delete]: { id } }));
    const outcome = await change(operations, `${part.length === 1 ? type.type : what} deleted`);
    if ('data' in outcome) return true;
    const { code } = outcome.failure;
    if (code !== 'NOT_FOUND' && (code !== 'TOO_LARGE' || part.length === 1)) return false;
    // They do not fit into one commit, or one is gone already, perhaps with another one.
    setProblem(null);
    if (part.length > 1) for (const entity of part) if (!(await deleteAll([entity]))) return false;
    return true;
  };
  const remove = async (): Promise<void> => {
    if (isSending || !(await deleteAll(entities))) return;
    onClose();
    onDone?.();
  };
  return (
    <Modal title={`Delete ${what}?`} onClose={onClose}>
      <Dependents ids={entities.map(({ id }) => id)} />
      <p className="faint">
        {useMay('operate') ? '' : 'Entities that you may not read are not counted. '}
        Associations are removed too. This cannot be undone.
      </p>
      <Problem text={problem} />
      <div className="buttons">
        <button type="button" className="button button-danger" aria-disabled={isSending} onClick={() => void remove()}>
          Delete
        </button>
        <button type="button" className="button" onClick={onClose}>
          Cancel
        </button>
      </div>
    </Modal>
  );
}

function Dependents({ ids }: { readonly ids: string[] }): ReactNode {
  const { types } = useEntityTypes();
  const [{ data, error }, readAgain] = useSteadyQuery({
    query: DependentsDocument,
    variables: { ids },
    requestPolicy: 'network-only',
  });
  if (error !== undefined) return <ErrorPanel error={error} onRetry={readAgain} />;
  if (!data?.declared.deletion) return <Skeleton rows={1} kind="line" />;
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
