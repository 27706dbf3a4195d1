import { Link } from '@tanstack/react-router';
import { type ReactNode } from 'react';
import { OWN_EDGE_TYPES } from '../social/actions/own-edges.ts';
import { EmptyPanel, Pending } from '../parts/states.tsx';
import { AssociationList, ListCount } from './association-lists.tsx';
import type { EntityType } from './entity-types.ts';
import { useEntityTypes } from './use-entity-types.ts';
import { useEntity } from './use-entity.ts';
import '../styles/data.css';

/** The lists of a person that the page of the person shows by itself. */
const builtIn: ReadonlySet<string> = new Set([...OWN_EDGE_TYPES, 'posted']);

function listsOf({ associations }: EntityType): EntityType['associations'] {
  return associations.filter(({ type, isList }) => isList && !builtIn.has(type));
}

export interface PersonProps {
  readonly id: string;
}

/** Links to the lists that an app has given to people, such as their tools. They belong to the views of a person. */
export function PersonListLinks({ id }: PersonProps): ReactNode {
  const { types } = useEntityTypes();
  const type = types.find((each) => each.type === 'User');
  return type === undefined || listsOf(type).length === 0 ? null : <Links type={type} types={types} id={id} />;
}

interface KnownProps extends PersonProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
}

function Links(props: KnownProps): ReactNode {
  const { entity } = useEntity(props.type, props.types, props.id);
  return listsOf(props.type).map(({ field }) => (
    <Link
      key={field}
      to="/u/$id"
      params={{ id: props.id }}
      search={{ list: field }}
      className="view-link"
      activeOptions={{ exact: true }}
      replace
      resetScroll={false}
    >
      {titleOf(field)}
      {entity && <ListCount entity={entity} field={field} />}
    </Link>
  ));
}

/** A field as readers call it: `borrowedTools` becomes `Borrowed tools`. */
export function titleOf(field: string): string {
  const words = field.replaceAll(/(?<=[a-z\d])[A-Z]/g, (capital) => ` ${capital.toLowerCase()}`).replaceAll('_', ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** One of these lists. */
export function PersonList({ id, list }: PersonProps & { readonly list: string }): ReactNode {
  const { types, error } = useEntityTypes();
  const type = types.find((each) => each.type === 'User');
  if (type === undefined) return <Pending rows={8} error={error} />;
  return <KnownList key={list} type={type} types={types} id={id} list={list} />;
}

function KnownList({ list, type, types, id }: KnownProps & { readonly list: string }): ReactNode {
  const { entity, rights, error } = useEntity(type, types, id);
  const association = listsOf(type).find(({ field }) => field === list);
  if (association === undefined) return <EmptyPanel>People have no such list.</EmptyPanel>;
  if (error || !entity) return <Pending rows={8} error={error} />;
  return <AssociationList {...{ type, types, entity, rights, association }} />;
}
