import { Link } from '@tanstack/react-router';
import { useMemo, type ReactNode } from 'react';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { formatKnown } from '../parts/format.ts';
import { EmptyPanel, ErrorPanel, Skeleton } from '../parts/states.tsx';
import { countDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';
import { useEntityTypes } from './use-entity-types.ts';
import '../styles/data.css';

/** The entity types of the schema, each with its number of entities. The start page of a cluster without users and statuses. */
export function TypesPage(): ReactNode {
  const { types, isReady, error, readAgain } = useEntityTypes();
  return (
    <div className="page">
      <header className="page-head">
        <h1>Data</h1>
        <Link to="/playground" className="button">
          Query it
        </Link>
      </header>
      {isReady || error !== undefined ? null : <Skeleton rows={6} kind="line" />}
      {!isReady && error !== undefined ? <ErrorPanel error={error} onRetry={readAgain} /> : null}
      {isReady && types.length === 0 ? <EmptyPanel>The schema declares no entity types.</EmptyPanel> : null}
      <TypeList types={types} />
    </div>
  );
}

function TypeList({ types }: { readonly types: readonly EntityType[] }): ReactNode {
  return (
    <ul className="type-list">
      {types.map((type) => (
        <li key={type.type}>
          <Link to="/data/$type" params={{ type: type.type }}>
            <span>{type.type}</span>
            <Count type={type} />
          </Link>
          {type.description === null ? null : <p className="faint">{type.description}</p>}
        </li>
      ))}
    </ul>
  );
}

const social: ReadonlySet<string> = new Set(['User', 'Status']);

/** The types that an app has declared beside users and statuses, for the start page. */
export function AppTypes(): ReactNode {
  const types = useEntityTypes().types.filter(({ type }) => !social.has(type));
  if (types.length === 0) return null;
  return (
    <>
      <h2>Data</h2>
      <TypeList types={types.slice(0, SHOWN_MAX)} />
      {types.length > SHOWN_MAX ? <Link to="/data">All types</Link> : null}
    </>
  );
}

const SHOWN_MAX = 10;

function Count({ type }: { readonly type: EntityType }): ReactNode {
  const query = useMemo(() => countDocument(type, false), [type]);
  const [{ data }] = useSteadyQuery({ query, variables: {}, requestPolicy: 'cache-and-network' });
  return <span className="figure faint">{formatKnown(data?.list?.count)}</span>;
}
