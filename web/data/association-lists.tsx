import { Link } from '@tanstack/react-router';
import { X } from 'lucide-react';
import { useMemo, useState, type ReactNode } from 'react';
import { useLiveList } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { IconButton } from '../parts/icon-button.tsx';
import { formatKnown } from '../parts/format.ts';
import { Modal } from '../parts/modal.tsx';
import { Problem } from '../parts/states.tsx';
import { useAction } from '../parts/use-action.ts';
import { Description } from './description.tsx';
import { associatedDocument, type Entity } from './entity-documents.ts';
import { useOperation } from './entity-dialog.tsx';
import { associationInput, referencesIn, type Written } from './entity-input.ts';
import { EntityTable, ListEnd } from './entity-table.tsx';
import { labelOf, writeReference, type Association, type EntityType, type Labelled } from './entity-types.ts';
import { EntityLink, FieldValue } from './field-value.tsx';
import { CheckedForm, FormFields } from './form-fields.tsx';
import { NewEntity } from './new-entity.tsx';
import type { Rights } from './use-entity.ts';

interface ListsProps extends EntityProps {
  /** The field of the list that is shown; undefined: the first one. */
  readonly list: string | undefined;
}

/** The lists of an entity, of which one is shown. */
export function AssociationLists({ list, ...props }: ListsProps): ReactNode {
  const { type, entity } = props;
  const lists = type.associations.filter(({ isList }) => isList);
  const shown = lists.find(({ field }) => field === list) ?? lists[0];
  if (shown === undefined) return null;
  return (
    <>
      <nav className="views" aria-label={`Lists of ${labelOf(entity)}`}>
        {lists.map(({ field }) => (
          <Link
            key={field}
            to="/data/$type/$id"
            params={{ type: type.type, id: entity.id }}
            search={{ list: field }}
            className="view-link"
            aria-current={field === shown.field ? 'page' : undefined}
            replace
            resetScroll={false}
          >
            {field}
            <ListCount entity={entity} field={field} />
          </Link>
        ))}
      </nav>
      <AssociationList key={shown.field} {...props} association={shown} />
    </>
  );
}

/** The length of one of its lists. */
export function ListCount({ entity, field }: { readonly entity: Entity; readonly field: string }): ReactNode {
  const list = entity[field] as { readonly totalCount: number | null } | null | undefined;
  return <span className="figure faint">{formatKnown(list?.totalCount)}</span>;
}

export interface EntityProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
  readonly entity: Entity;
  readonly rights: Rights;
}

interface ListProps extends EntityProps {
  readonly association: Association;
}

/** The entities to which an association leads. */
export function AssociationList(props: ListProps): ReactNode {
  const { type, types, entity, rights, association } = props;
  const { field, to, properties } = association;
  const query = useMemo(() => associatedDocument(type, association, types), [type, association, types]);
  const [target = null, other = null] = types.filter((each) => to.includes(each.type));
  const only = other === null ? target : null;
  const back = only?.associations.find((each) => each.type === association.inverse) ?? null;
  const mayRemove = rights.remove.includes(field) && back?.isRequired !== true;
  const list = useLiveList(graph, query, { id: entity.id, first: 20 }, { list: (data) => data.entity?.list });
  const removal = (listed: Labelled | null): ReactNode =>
    mayRemove && listed && <Removal {...{ type, entity, association, listed }} />;
  return (
    <section aria-label={field} className="data-main">
      <Additions {...props} only={only} back={back} />
      {only === null ? (
        list.edges.map(({ cursor, node }) => (
          <p key={cursor} className="listed">
            {removal(node)} <EntityLink entity={node} /> <span className="faint">{node?.__typename}</span>
          </p>
        ))
      ) : (
        <EntityTable
          type={only}
          rows={list.edges}
          known={back?.field}
          control={removal}
          added={properties.map((each) => [
            each.name,
            (row) => <FieldValue property={each} value={row.properties?.[each.name]} />,
          ])}
        />
      )}
      <ListEnd list={list} empty="None yet." />
    </section>
  );
}

interface RemovalProps extends Pick<ListProps, 'type' | 'entity' | 'association'> {
  readonly listed: Labelled;
}

/** Removes an entity from the list. The entity itself stays. */
function Removal({ type, entity, association, listed }: RemovalProps): ReactNode {
  const [change, { problem, run }] = [useOperation(), useAction()];
  const operation = { [type.update]: { id: entity.id, [association.input]: { disconnect: [listed.id] } } };
  return (
    <>
      <IconButton
        icon={X}
        size={14}
        label={`Remove ${labelOf(listed)} from ${association.field}`}
        onClick={() => run(() => change(operation, `${labelOf(listed)} removed`))}
      />
      <Problem text={problem} />
    </>
  );
}

interface AdditionsProps extends ListProps {
  /** The type of the listed entities; null: there are several. */
  readonly only: EntityType | null;
  /** The field that leads back. */
  readonly back: Association | null;
}

/** Buttons for a new entity in the list, and for one that there is already. */
function Additions({ type, types, entity, rights, association, only, back }: AdditionsProps): ReactNode {
  const [isOpen, setIsOpen] = useState(false);
  const close = (): void => setIsOpen(false);
  const mayAdd = rights.add.includes(association.field);
  return (
    <div className="tools list-tools">
      <Description text={association.description} />
      {mayAdd && back !== null && only?.mayCreate === true ? (
        <NewEntity type={only} types={types} given={{ [back.field]: writeReference(entity) }} />
      ) : null}
      {mayAdd && back?.isRequired !== true ? (
        <button type="button" className="button" onClick={() => setIsOpen(true)}>
          Add …
        </button>
      ) : null}
      {isOpen ? (
        <Modal title={`Add to ${association.field}`} isWrittenIn onClose={close}>
          <AdditionForm {...{ type, types, entity, association }} onClose={close} />
        </Modal>
      ) : null}
    </div>
  );
}

interface AdditionFormProps extends Omit<ListProps, 'rights'> {
  readonly onClose: () => void;
}

function AdditionForm({ type, types, entity, association, onClose }: AdditionFormProps): ReactNode {
  const { field } = association;
  const [fields, setFields] = useState<Written>({});
  const change = useOperation();
  const ends = referencesIn(fields[field] ?? '').map((id) => associationInput(association, id, fields));
  const problems: Written =
    ends.length === 0 ? { [field]: 'Choose at least one.' } : Object.assign({}, ...ends.map((end) => end.problems));
  const add = async (): Promise<void> => {
    const connect = ends.map(({ value }) => value);
    await change({ [type.update]: { id: entity.id, [association.input]: { connect } } }, `Added to ${field}`);
    onClose();
  };
  const common = { types, fields, onWrite: (written: Written) => setFields({ ...fields, ...written }) };
  return (
    <CheckedForm does="Add" problems={problems} act={add} onCancel={onClose}>
      {(shown) => <FormFields {...common} problems={shown} of={[{ ...association, isRequired: true }]} />}
    </CheckedForm>
  );
}
