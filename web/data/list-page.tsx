import { useNavigate } from '@tanstack/react-router';
import { RefreshCw, Search } from 'lucide-react';
import { useMemo, useState, type FormEvent, type ReactNode } from 'react';
import { useSteadyQuery } from '../connection/steady-query.ts';
import { useMay } from '../connection/token.ts';
import { IconButton } from '../parts/icon-button.tsx';
import { useGeneration, useLiveList, type LiveList } from '../social/lists/live-list.tsx';
import { PagedList } from '../social/lists/paged-list.tsx';
import { formatKnown } from '../parts/format.ts';
import { useTitle } from '../parts/window.ts';
import { countDocument, listDocument } from './entity-documents.ts';
import { EntityTable, cellsOf } from './entity-table.tsx';
import { readReference, type EntityType } from './entity-types.ts';
import { ListFilters } from './list-filters.tsx';
import { conditionFields, orderOf, whereOf, type Condition, type ListSearch } from './list-conditions.ts';
import { NewEntity } from './new-entity.tsx';
import { OfType } from './of-type.tsx';
import '../styles/data.css';

/** The entities of a type, with the conditions and the order that the schema offers. */
export function EntitiesPage({ type, search }: { readonly type: string; readonly search: ListSearch }): ReactNode {
  return <OfType name={type}>{(known, types) => <Entities type={known} types={types} search={search} />}</OfType>;
}

interface EntitiesProps {
  readonly type: EntityType;
  readonly types: readonly EntityType[];
  readonly search: ListSearch;
}

function Entities({ type, types, search }: EntitiesProps): ReactNode {
  const navigate = useNavigate();
  const mayWrite = useMay('write');
  const list = useLiveList(type.type);
  useTitle(type.type);
  const { q = '', where = [], sort } = search;
  const show = useChangedSearch(type, search);
  const isSearch = type.search !== null && q !== '';
  const query = useMemo(() => listDocument(type, types, isSearch), [type, types, isSearch]);
  const filter = whereOf(type, idsOnly(type, where));
  const variables = isSearch ? { text: q, where: filter } : { where: filter, orderBy: orderOf(type, sort) };
  return (
    <>
      <header className="page-head">
        <h1>
          {type.type}{' '}
          <Total type={type} variables={isSearch ? { text: q, where: filter } : { where: filter }} list={list} />
        </h1>
        {type.mayCreate && mayWrite ? (
          <NewEntity
            type={type}
            types={types}
            isPrimary
            onDone={(id) => void navigate({ to: '/data/$type/$id', params: { type: type.type, id } })}
          />
        ) : null}
      </header>
      {type.description === null ? null : <p className="faint">{type.description}</p>}
      <div className="tools list-tools">
        {type.search === null ? null : <SearchBox key={q} text={q} onSearch={(text) => show({ q: text })} />}
        <ListFilters type={type} types={types} where={where} onChange={(next) => show({ where: next })} />
        <RefreshButton list={list} />
      </div>
      <EntityTable
        type={type}
        sort={isSearch ? undefined : sort}
        {...(isSearch ? {} : { onSort: (next: string | undefined) => show({ sort: next }) })}
      >
        {(columns) => (
          <PagedList
            key={JSON.stringify(variables)}
            document={query}
            variables={variables}
            pick={(data) => data.list}
            render={(entity) => cellsOf(type, entity)}
            empty={filter === undefined && !isSearch ? 'None yet.' : 'No matches.'}
            more="Show more"
            skeleton="line"
            columns={columns}
            list={list}
          />
        )}
      </EntityTable>
    </>
  );
}

type SearchChange = { readonly [Name in keyof ListSearch]: ListSearch[Name] | undefined };

/** Returns a function that shows the list with another search, filter or order. */
function useChangedSearch({ type }: EntityType, search: ListSearch): (change: SearchChange) => void {
  const navigate = useNavigate();
  return (change) => {
    const { q = '', where = [], sort } = { ...search, ...change };
    void navigate({
      to: '/data/$type',
      params: { type },
      search: {
        ...(q === '' ? {} : { q }),
        ...(where.length === 0 ? {} : { where }),
        ...(sort === undefined ? {} : { sort }),
      },
      resetScroll: false,
    });
  };
}

function RefreshButton({ list }: { readonly list: LiveList }): ReactNode {
  return (
    <IconButton
      icon={RefreshCw}
      size={15}
      label="Read the list again"
      title="Read the list again (n)"
      data-show-new
      onClick={list.showNew}
    />
  );
}

/** Conditions about an entity have its label, too, for readers. */
function idsOnly(type: EntityType, where: readonly Condition[]): readonly Condition[] {
  const ofEntities = new Set(conditionFields(type).flatMap(({ name, association }) => (association ? [name] : [])));
  return where.map(([name, operator, written]) => [
    name,
    operator,
    ofEntities.has(name) ? (readReference(written)?.id ?? '') : written,
  ]);
}

function Total(props: {
  readonly type: EntityType;
  readonly variables: { text?: string; where?: object | undefined };
  readonly list: LiveList;
}) {
  const { type, variables, list } = props;
  const isSearch = variables.text !== undefined;
  const query = useMemo(() => countDocument(type, isSearch), [type, isSearch]);
  const [{ data }, readAgain] = useSteadyQuery({ query, variables, requestPolicy: 'cache-and-network' });
  useGeneration(list.generation, readAgain);
  return <span className="figure faint">{formatKnown(data?.list?.count)}</span>;
}

function SearchBox(props: { readonly text: string; readonly onSearch: (text: string) => void }): ReactNode {
  const [text, setText] = useState(props.text);
  const search = (event: FormEvent): void => {
    event.preventDefault();
    props.onSearch(text.trim());
  };
  return (
    <form className="picker" onSubmit={search}>
      <Search size={16} aria-hidden />
      <input
        type="search"
        aria-label="Search by words"
        placeholder="Search"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
    </form>
  );
}
