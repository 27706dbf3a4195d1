import { useNavigate } from '@tanstack/react-router';
import { Search, SquareTerminal } from 'lucide-react';
import { useEffect, useMemo, useState, type FormEvent, type ReactNode } from 'react';
import { stringifyDocument } from 'urql';
import { useLive, useLiveList } from '#server/client/react.ts';
import { graph } from '../connection/page-client.ts';
import { useMay } from '../connection/token.ts';
import { IconButton } from '../parts/icon-button.tsx';
import { ErrorPanel } from '../parts/states.tsx';
import { useTitle } from '../parts/window.ts';
import { urlOfOperation } from '../playground/operation-url.ts';
import { countOf } from '../parts/format.ts';
import { useSeesAccounts } from './account/sees-accounts.ts';
import { Description } from './description.tsx';
import { AskWhy } from './app/ask-why.tsx';
import { useApp } from './app/use-app.ts';
import { Deletion } from './deletion.tsx';
import { listDocument, type Entity } from './entity-documents.ts';
import { EntityTable, ListEnd, Total, type Row } from './entity-table.tsx';
import { labelOf, type EntityType } from './entity-types.ts';
import { useExactMatches } from './exact-matches.ts';
import { ListFilters } from './list-filters.tsx';
import { orderOf, searchedOf, whereOf, type ListSearch } from './list-conditions.ts';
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
  useTitle(type.type);
  const { q = '', where = [], sort } = search;
  const show = useChangedSearch(type, search);
  const isSearch = type.search !== null && q !== '';
  const query = useMemo(() => listDocument(type, types, isSearch), [type, types, isSearch]);
  const matching = { where: whereOf(type, where, q), ...(isSearch && { text: q }) };
  // Where the node cannot search, the page looks through many rows.
  const isScan = q !== '' && !isSearch && searchedOf(type).length === 0;
  const variables = { ...matching, first: isScan ? 500 : 20, ...(!isSearch && { orderBy: orderOf(type, sort) }) };
  const list = useLiveList(graph, query, variables, { list: (data) => data.list });
  const exact = useExactRows(type, types, search);
  const found = isScan
    ? list.edges.filter(({ node }) => textIn(node).toLowerCase().includes(q.toLowerCase()))
    : list.edges;
  const rows = [...exact.rows, ...without(found, exact.rows)];
  // The count of the node knows only what the words find.
  const isCounted = !isScan && without(exact.rows, found).length === 0;
  const selection = useSelection(type, rows);
  const accounts = useAccountColumn(type, rows);
  const openQuery = async (): Promise<void> => {
    const content = { query: stringifyDocument(query), variables: JSON.stringify(variables, null, 2) };
    await navigate({ to: '/playground', search: await urlOfOperation(content) });
  };
  return (
    <>
      <header className="page-head">
        <h1>
          {type.type} {isCounted ? <Total type={type} {...matching} /> : null}
        </h1>
        <Acts type={type} types={types} />
      </header>
      <Description text={type.description} />
      <div className="tools list-tools">
        <SearchBox text={q} onSearch={(text) => show({ q: text })} />
        <ListFilters type={type} types={types} where={where} onChange={(next) => show({ where: next })} />
        <IconButton
          icon={SquareTerminal}
          size={16}
          label="Open as a query"
          title="Open as a query"
          onClick={() => void openQuery()}
        />
        {selection.deletion}
      </div>
      <ErrorPanel error={exact.error ?? accounts.error} />
      <EntityTable
        type={type}
        sort={isSearch ? undefined : sort}
        {...(isSearch ? {} : { onSort: (next: string | undefined) => show({ sort: next }) })}
        rows={rows}
        added={accounts.column}
        control={mayWrite ? selection.checkbox : undefined}
      />
      {isScan && list.hasMore ? (
        <p className="faint">
          Only the first {countOf(list.edges.length, 'row was', 'rows were')} searched for these words.
        </p>
      ) : null}
      <ListEnd
        list={{ ...list, edges: rows, isLoading: list.isLoading || (exact.isLoading && rows.length === 0) }}
        empty={matching.where === undefined && q === '' ? 'None yet.' : 'No matches.'}
      />
    </>
  );
}

/** The buttons for what the reader may do with the type. */
function Acts({ type, types }: Omit<EntitiesProps, 'search'>): ReactNode {
  const navigate = useNavigate();
  const mayWrite = useMay('write');
  return (
    <div className="tools">
      <AskWhy type={type} types={types} />
      {type.mayCreate && mayWrite ? (
        <NewEntity
          type={type}
          types={types}
          isPrimary
          onDone={(id) => void navigate({ to: '/data/$type/$id', params: { type: type.type, id } })}
        />
      ) : null}
    </div>
  );
}

/** The rows that have the searched text as their id or as a unique value, and meet the conditions. */
function useExactRows(type: EntityType, types: readonly EntityType[], { q = '', where = [] }: ListSearch) {
  const among = useMemo(() => [type], [type]);
  const { entities, isSearching } = useExactMatches(q, among, types);
  const ids = entities.map(({ id }) => id);
  const query = useMemo(() => listDocument(type, types, false), [type, types]);
  const variables = { where: whereOf(type, where, '', ids), first: ids.length, after: null };
  const { data, error } = useLive(graph, ids.length === 0 ? null : query, variables);
  return { rows: data?.list?.edges ?? [], error, isLoading: isSearching || (ids.length > 0 && !data && !error) };
}

function without(rows: readonly Row[], others: readonly Row[]): readonly Row[] {
  return rows.filter(({ node }) => !others.some((other) => other.node?.id === node?.id));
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

/** The values of a row, with the labels of the entities in it. */
function textIn(value: unknown): string {
  if (typeof value !== 'object') return typeof value === 'string' ? value : JSON.stringify(value);
  const shown = Object.entries(value ?? {}).filter(([name]) => !/^(id|__typename|version|(cre|upd)atedAt)$/.test(name));
  return shown.map(([, part]) => textIn(part)).join(' ');
}

/** As many as a `batch`, or an argument with ids, may have. */
const IDS_MAX = 1_000;

/** Rows are selected to delete them. Only those that are still shown count. */
function useSelection(type: EntityType, rows: readonly Row[]) {
  const [ids, setIds] = useState<readonly string[]>([]);
  const [asked, setAsked] = useState<readonly Entity[] | null>(null);
  const shown = rows.flatMap(({ node }) => node ?? []);
  const chosen = shown.filter(({ id }) => ids.includes(id));
  const checkbox = (entity: Entity | null): ReactNode => {
    const own = entity === null ? shown.slice(0, IDS_MAX).map(({ id }) => id) : [entity.id];
    const checked = own.length > 0 && own.every((id) => ids.includes(id));
    const toggle = () => setIds([...(checked ? [] : own), ...ids.filter((id) => !own.includes(id))].slice(0, IDS_MAX));
    const label = `Select ${entity === null ? 'all shown' : labelOf(entity)}`;
    return <input type="checkbox" aria-label={label} checked={checked} onChange={toggle} />;
  };
  const deletion = (
    <>
      {chosen.length === 0 ? null : (
        <button type="button" className="button button-danger delete-selected" onClick={() => setAsked(chosen)}>
          Delete {chosen.length} selected
        </button>
      )}
      {asked && <Deletion type={type} entities={asked} onClose={() => setAsked(null)} />}
    </>
  );
  return { checkbox, deletion };
}

/** Operators see who has an account. */
function useAccountColumn({ type }: EntityType, rows: readonly Row[]) {
  const isShown = [useSeesAccounts(), useApp().subject?.type === type].every(Boolean);
  const people = rows.slice(-IDS_MAX).flatMap(({ node }) => node?.id ?? []);
  const query = isShown ? 'query ($people: [ID!]!) { roles: rolesOfAccounts(people: $people) }' : null;
  const { data, error } = useLive<{ readonly roles: readonly ('write' | 'operate' | null)[] | null }>(graph, query, {
    people,
  });
  const cell = ({ node }: Row): ReactNode => {
    const role = data?.roles?.[people.indexOf(node?.id ?? '')];
    return role === null ? <span className="faint">no</span> : role && { write: 'yes', operate: 'operator' }[role];
  };
  return { column: isShown ? [['account', cell] as const] : [], error };
}

function SearchBox(props: { readonly text: string; readonly onSearch: (text: string) => void }): ReactNode {
  const [text, setText] = useState(props.text);
  useEffect(() => setText(props.text), [props.text]);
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
