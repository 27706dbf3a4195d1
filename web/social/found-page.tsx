import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { FoundPeopleDocument, FoundStatusesDocument } from '../generated/later/graphql.ts';
import { EmptyPanel } from '../parts/states.tsx';
import { useTitle } from '../parts/window.ts';
import { PagedList } from './lists/paged-list.tsx';
import { statusCard } from './lists/status-card.tsx';
import { PersonLine } from './people/person-line.tsx';

export interface FoundPageProps {
  readonly text: string;
  /** Whether statuses are searched, and not people. */
  readonly isOfStatuses: boolean;
}

/** Everybody, or every status, that a search finds, the best matches first. */
export function FoundPage({ text, isOfStatuses }: FoundPageProps): ReactNode {
  const isEmpty = text.trim() === '';
  const isHashtag = /^[#＃]/.test(text);
  useTitle(isEmpty ? 'Search' : `Search: ${text}`);
  return (
    <div className="page">
      <header className="page-head">
        <h1>
          {isEmpty ? (
            'Search'
          ) : (
            <>
              {isOfStatuses ? 'Statuses with' : 'People found for'} <bdi>{text}</bdi>
            </>
          )}
        </h1>
      </header>
      {isEmpty || isHashtag ? null : (
        <nav className="views" aria-label="What is searched">
          {(['people', 'statuses'] as const).map((each) => (
            <Link
              key={each}
              to="/search"
              search={each === 'people' ? { q: text } : { q: text, in: each }}
              className="view-link"
              activeOptions={{ exact: true }}
              replace
            >
              {each === 'people' ? 'People' : 'Statuses'}
            </Link>
          ))}
        </nav>
      )}
      {isEmpty ? (
        <EmptyPanel>Write a name, a handle or a word into the search box above.</EmptyPanel>
      ) : (
        <Found text={text} isOfStatuses={isOfStatuses} />
      )}
    </div>
  );
}

function Found({ text, isOfStatuses }: FoundPageProps): ReactNode {
  const common = { variables: { text }, empty: 'No matches.', isSearch: true, news: ['match', 'matches'] } as const;
  return isOfStatuses ? (
    <PagedList
      {...common}
      document={FoundStatusesDocument}
      pick={(data) => data.searchStatuses}
      render={statusCard}
      skeleton="card"
    />
  ) : (
    <PagedList
      {...common}
      document={FoundPeopleDocument}
      pick={(data) => data.searchUsers}
      render={(person) => <PersonLine person={person} />}
      skeleton="line"
    />
  );
}
