import { Link, Navigate } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { EmptyPanel, Skeleton } from '../../parts/states.tsx';
import { personSearchOf } from '../../shell/page-search.ts';
import { PersonLine } from './person-line.tsx';
import { usePersonSearch } from './person-picker.tsx';

/** Shown for an unknown id. `/u/ada` leads to the person with the handle `ada`. Other texts may be names, so people are suggested. */
export function NobodyHere({ id }: { readonly id: string }): ReactNode {
  const { exact, people, isSearching } = usePersonSearch(id);
  if (isSearching) return <Skeleton rows={1} kind="head" />;
  if (exact !== null) return <Navigate to="/u/$id" params={{ id: exact.id }} search={personSearchOf} replace />;
  return (
    <EmptyPanel>
      <h1>User not found</h1>
      <p>
        No person has the id or the handle <span className="figure">{id}</span>.
        {people.length === 0 ? '' : ' Did you mean:'}
      </p>
      {people.map((person) => (
        <PersonLine key={person.id} person={person} />
      ))}
      <Link to="/">Back to home</Link>
    </EmptyPanel>
  );
}
