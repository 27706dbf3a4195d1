import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { OWN_EDGE_TYPES } from '../social/actions/own-edges.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { AssociationList, ListCount } from './association-lists.tsx';
import { entityDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';
import { useEntityTypes } from './use-entity-types.ts';
import { useRights } from './own-rights.ts';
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

function usePersonEntity({ type, types, id }: KnownProps) {
  const query = useMemo(() => entityDocument(type, types), [type, types]);
  return useSteadyQuery({ query, variables: { id }, requestPolicy: 'cache-and-network' });
}

function Links(props: KnownProps): ReactNode {
  const person = usePersonEntity(props)[0].data?.entity ?? null;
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
      {person === null ? null : <ListCount entity={person} field={field} />}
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
  const { types, isReady, error, readAgain } = useEntityTypes();
  const type = types.find((each) => each.type === 'User');
  if (!isReady && error !== undefined) return <ErrorPanel error={error} onRetry={readAgain} />;
  if (type === undefined) return <Skeleton rows={8} kind="line" />;
  return <KnownList key={list} type={type} types={types} id={id} list={list} />;
}

function KnownList({ list, ...props }: KnownProps & { readonly list: string }): ReactNode {
  const { type, types, id } = props;
  const rights = useRights(id);
  const [{ data, error }, readAgain] = usePersonEntity(props);
  const association = listsOf(type).find(({ field }) => field === list);
  if (association === undefined) return <EmptyPanel>People have no such list.</EmptyPanel>;
  const entity = data?.entity ?? null;
  if (entity !== null) return <AssociationList {...{ type, types, entity, rights, association, readAgain }} />;
  return error === undefined ? <Skeleton rows={8} kind="line" /> : <ErrorPanel error={error} onRetry={readAgain} />;
}
