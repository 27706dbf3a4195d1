import { Link } from '@tanstack/react-router';
import { useState, type ReactNode } from 'react';
import { ownRole } from '../../connection/token.ts';
import { useObservable } from '../../parts/observable.ts';
import { EmptyPanel, ErrorPanel, Pending } from '../../parts/states.tsx';
import { isOwnType, useIsSocial } from '../../social/use-declared.ts';
import { Description, withCode } from '../description.tsx';
import { Total } from '../entity-table.tsx';
import type { EntityType, Mutation } from '../entity-types.ts';
import { useEntityTypes } from '../use-entity-types.ts';
import { FailedJobs, FunctionLog } from './function-reports.tsx';
import { MutationDialog } from './mutation-dialog.tsx';
import { useApp } from './use-app.ts';
import '../../styles/data.css';

/** Each count is a live query, of which a connection may have 100. */
const COUNTED_MAX = 60;

/** The types and the functions of the schema. The console of an app begins with it. */
export function AppPage(): ReactNode {
  const { types, isReady, error } = useEntityTypes();
  const { jobType, mutations } = useApp();
  const isOperator = useObservable(ownRole) === 'operate';
  const jobs = isOperator ? types.find(({ type }) => type === jobType) : undefined;
  const shown = types.filter(({ type }) => isOperator || type !== jobType);
  return (
    <div className="page">
      <header className="page-head">
        <h1>Data</h1>
        <div className="tools">
          {useIsSocial() === true && types.some(isOwnType) ? (
            <Link to="/" search={{ feed: 'all' }} className="button">
              Recent statuses
            </Link>
          ) : null}
          <Link to="/playground" className="button">
            Query it
          </Link>
        </div>
      </header>
      {isReady ? <ErrorPanel error={error} /> : <Pending rows={6} error={error} />}
      {isReady && types.length === 0 ? <EmptyPanel>The schema declares no entity types.</EmptyPanel> : null}
      <div className="app-parts">
        <ul className="type-list">
          {[...shown.filter(isOwnType), ...shown.filter((type) => !isOwnType(type))].map((type, index) => (
            <li key={type.type}>
              <Link to="/data/$type" params={{ type: type.type }}>
                <span>{type.type}</span>
                {index < COUNTED_MAX ? <Total type={type} /> : null}
              </Link>
              <Description text={type.description} />
            </li>
          ))}
        </ul>
        <div className="data-main">
          {mutations.length > 0 && jobType !== null ? <Mutations mutations={mutations} types={types} /> : null}
          {jobs && <FailedJobs type={jobs} />}
          {jobs && <FunctionLog />}
        </div>
      </div>
    </div>
  );
}

function Mutations(props: { readonly mutations: readonly Mutation[]; readonly types: readonly EntityType[] }) {
  const [open, setOpen] = useState<Mutation | null>(null);
  return (
    <section aria-label="Mutations">
      <h2>Mutations</h2>
      <ul className="mutations">
        {props.mutations.map((mutation) => (
          <li key={mutation.name} className="listed">
            <button type="button" className="button" onClick={() => setOpen(mutation)}>
              {mutation.name}
            </button>
            {mutation.description === null ? null : <span className="faint">{withCode(mutation.description)}</span>}
          </li>
        ))}
      </ul>
      {open && <MutationDialog mutation={open} types={props.types} onClose={() => setOpen(null)} />}
    </section>
  );
}
