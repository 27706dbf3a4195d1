import { Link, useNavigate } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';
import { formatCount } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Pending } from '../parts/states.tsx';
import { useTitle } from '../parts/window.ts';
import { AccountSection } from './account/account-section.tsx';
import { AskWhy } from './app/ask-why.tsx';
import { useApp } from './app/use-app.ts';
import { AssociationLists, type EntityProps } from './association-lists.tsx';
import { Deletion } from './deletion.tsx';
import type { Entity } from './entity-documents.ts';
import { EntityDialog } from './entity-dialog.tsx';
import { edgeValuesOf, labelOf, type Association, type EntityType, type Labelled } from './entity-types.ts';
import { EntityLink, FieldValue } from './field-value.tsx';
import { OfType } from './of-type.tsx';
import { shownProperties } from './shown-fields.ts';
import { useEntity, type Rights } from './use-entity.ts';
import '../styles/data.css';

export interface EntityPageProps {
  readonly type: string;
  readonly id: string;
  /** The list that is shown. */
  readonly list: string | undefined;
}

/** An entity of any type: its properties, and the entities to which its associations lead. */
export function EntityPage({ type, id, list }: EntityPageProps): ReactNode {
  return (
    <OfType name={type}>
      {(known, types) => <KnownEntity key={id} type={known} types={types} id={id} list={list} />}
    </OfType>
  );
}

function KnownEntity(
  props: Omit<EntityPageProps, 'type'> & { readonly type: EntityType; readonly types: readonly EntityType[] },
) {
  const { type, types, id, list } = props;
  const { entity, rights, error } = useEntity(type, types, id);
  useTitle(entity ? labelOf(entity) : null);
  if (!entity) {
    // The URL may contain an invalid id.
    const isMissing = error === undefined ? entity === null : error.extensions.code === 'BAD_INPUT';
    if (!isMissing) return <Pending rows={8} error={error} />;
    return (
      <EmptyPanel>
        <h1>{type.type} not found</h1>
        <p>It was deleted, or you may not read it.</p>
        <Link to="/data/$type" params={{ type: type.type }}>
          All {type.plural}
        </Link>
      </EmptyPanel>
    );
  }
  return (
    <>
      <header className="page-head">
        <h1>
          <bdi>{labelOf(entity)}</bdi>
        </h1>
        <Acts {...{ type, types, entity, rights }} />
      </header>
      {/* Some fields may have failed, for example those from before a change of the schema. */}
      <ErrorPanel error={error} />
      <Fields type={type} entity={entity} rights={rights} />
      <AccountSection entity={entity} />
      <AssociationLists {...{ type, types, entity, rights, list }} />
    </>
  );
}

function Fields(props: { readonly type: EntityType; readonly entity: Entity; readonly rights: Rights }): ReactNode {
  const { type, entity, rights } = props;
  const { jobType } = useApp();
  const time = { type: 'DateTime', isList: false };
  const isLong = (value: unknown): boolean => typeof value === 'string' && value.length > 2_000;
  const row = (name: string, description: string | null, shown: ReactNode): ReactNode => (
    <div key={name}>
      <dt title={description ?? undefined}>{name}</dt>
      <dd {...(isLong(entity[name]) && { className: 'scroll-box', tabIndex: 0 })}>{shown}</dd>
    </div>
  );
  return (
    <dl className="properties">
      {type.associations
        .filter(({ isList }) => !isList)
        .map((association) => row(association.field, association.description, <Single {...{ entity, association }} />))}
      {shownProperties(type, jobType).map(({ property, isProblem }) =>
        row(
          property.name,
          property.description,
          rights.unreadable.includes(property.name) ? (
            <span className="faint">You may not read this.</span>
          ) : (
            <FieldValue
              isProblem={isProblem}
              property={{ ...property, isGuarded: false }}
              value={entity[property.name]}
            />
          ),
        ),
      )}
      {row('id', null, <span className="figure faint">{entity.id}</span>)}
      {row('created', null, <FieldValue property={time} value={entity.createdAt} />)}
      {row('changed', null, <FieldValue property={time} value={entity.updatedAt} />)}
      {row('version', null, <span className="figure faint">#{formatCount(entity.version)}</span>)}
    </dl>
  );
}

/** The entity to which a single association leads, with the properties of the association. */
function Single(props: { readonly entity: Entity; readonly association: Association }): ReactNode {
  const { entity, association } = props;
  const other = (entity[association.field] as Labelled | null | undefined) ?? null;
  const edgeValues = edgeValuesOf(entity, association);
  return (
    <>
      <EntityLink entity={other} />
      {other === null
        ? null
        : association.properties.map((property) => (
            <span key={property.name} className="edge-value">
              <span className="faint">{property.name}</span>{' '}
              <FieldValue property={property} value={edgeValues[property.name]} />
            </span>
          ))}
    </>
  );
}

/** The buttons for what the reader may do with the entity. */
function Acts({ type, types, entity, rights }: EntityProps): ReactNode {
  const [open, setOpen] = useState<'form' | 'deletion' | null>(null);
  const singles = type.associations.filter(({ isList }) => !isList).map(({ field }) => field);
  const close = (): void => setOpen(null);
  const navigate = useNavigate();
  const leave = (): void => void navigate({ to: '/data/$type', params: { type: type.type } });
  return (
    <div className="tools person-actions">
      <SocialLink entity={entity} />
      <AskWhy id={entity.id} type={type} types={types} />
      {rights.update ? (
        <button type="button" className="button" onClick={() => setOpen('form')}>
          Edit
        </button>
      ) : null}
      {rights.delete ? (
        <button type="button" className="act" onClick={() => setOpen('deletion')}>
          Delete
        </button>
      ) : null}
      {open === 'form' ? (
        <EntityDialog
          type={type}
          types={types}
          entity={entity}
          closed={[...rights.unreadable, ...singles.filter((field) => !rights.add.includes(field))]}
          onDone={close}
          onClose={close}
        />
      ) : null}
      {open === 'deletion' ? <Deletion type={type} entities={[entity]} onDone={leave} onClose={close} /> : null}
    </div>
  );
}

/** People and their statuses have pages of their own. */
function SocialLink({ entity: { __typename: type, id } }: { readonly entity: Labelled }): ReactNode {
  if (type !== 'User' && type !== 'Status') return null;
  return (
    <Link to={type === 'User' ? '/u/$id' : '/s/$id'} params={{ id }} className="button">
      {type === 'User' ? 'Profile' : 'Show status'}
    </Link>
  );
}
